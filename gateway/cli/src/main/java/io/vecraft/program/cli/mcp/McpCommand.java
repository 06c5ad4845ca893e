package io.vecraft.program.cli.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.mcp.EndpointOptions;
import io.vecraft.program.cli.arguments.FileOptions;
import io.vecraft.program.cli.arguments.ModelArgument;
import io.vecraft.program.cli.arguments.TypedText;
import io.vecraft.program.cli.connection.Connection;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.python.SyncPython;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Offers the tools of a server to a program that starts its MCP servers itself. */
@Command(
    name = "mcp",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Serve a database to an agent: MCP over standard input and output.")
public final class McpCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "FOLDER|URL",
      description =
          "A data directory, whose server is started or shared as by vecraft.connect, or the"
              + " address of a server. Default: --endpoint.")
  Optional<String> database = Optional.empty();

  @Option(
      names = "--files",
      paramLabel = "FOLDER",
      description = "A folder of documents to search. It is followed, and never written.")
  Optional<String> files = Optional.empty();

  @Option(
      names = "--embedding",
      paramLabel = "MODEL",
      converter = ModelArgument.class,
      description = "With --files: a local model, such as english, to search by meaning too.")
  Optional<ModelSource> embedding = Optional.empty();

  @Mixin FileOptions fileOptions = new FileOptions();

  @Option(names = "--read-only", description = "Offer only the tools that read.")
  boolean readOnly;

  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "Keep the agent to this tenant, in collections with tenancy.")
  Optional<String> tenant = Optional.empty();

  @Option(
      names = "--max-chars",
      paramLabel = "N",
      defaultValue = "" + EndpointOptions.CHARS_DEFAULT,
      description = "Characters of a tool's answer, at most. Default: ${DEFAULT-VALUE}.")
  int charsMax = EndpointOptions.CHARS_DEFAULT;

  @Mixin Connection connection = new Connection();

  @Override
  public Integer call() throws IOException, InterruptedException {
    check();
    if (files.isPresent()) {
      SyncPython python = SyncPython.find(spec.commandLine().getErr());
      var place = new FollowedFolder.Place(path(files.get()).toRealPath(), fileOptions, home());
      try (var served =
          new ServedFiles(
              embedding,
              model -> FollowedFolder.open(place, model, python, connection, this::send))) {
        serve(served);
      }
    } else if (database.isEmpty() || database.get().contains("://")) {
      try (RestClient api = database.map(this::openAddress).orElseGet(connection::open)) {
        serve(request -> send(api, request));
      }
    } else {
      try (var server = new SharedServer(folder(database.get()), connection, (_, _) -> {})) {
        var unused = server.client();
        serve(request -> send(server.client(), request));
      }
    }
    return ExitCodes.OK;
  }

  private void check() {
    if (embedding.isPresent() && files.isEmpty()) {
      throw new UsageException("--embedding needs --files");
    }
    if (fileOptions.areGiven() && files.isEmpty()) {
      throw new UsageException("--exclude, --include, --reader and --encoding need --files");
    }
    if (files.isPresent()
        && (database.isPresent() || tenant.isPresent() || connection.isTyped("--endpoint"))) {
      throw new UsageException(
          "--files has a database of its own; to fill another one, use vecraft sync");
    }
    if (files.filter(name -> name.isBlank() || !Files.isDirectory(path(name))).isPresent()) {
      throw new UsageException("'" + files.get() + "' is not a folder");
    }
    if (charsMax < EndpointOptions.CHARS_MIN || charsMax > EndpointOptions.CHARS_MAX) {
      throw new UsageException(
          "--max-chars %d is not in %d..%d"
              .formatted(charsMax, EndpointOptions.CHARS_MIN, EndpointOptions.CHARS_MAX));
    }
    if (tenant.isPresent() && !Tenants.isName(tenant.get())) {
      throw new UsageException("--tenant: " + Tenants.RULE);
    }
    if (database.filter(String::isBlank).isPresent()) {
      throw new UsageException("the name of the folder is empty");
    }
    if (database.isPresent() && connection.isTyped("--endpoint")) {
      throw new UsageException(database.get() + " and --endpoint exclude each other");
    }
  }

  private RestClient openAddress(String address) {
    try {
      // Programs that connect by themselves are given the address with its path.
      return connection.at(new URI(address.replaceFirst("/mcp/?$", ""))).open();
    } catch (URISyntaxException e) {
      throw new UsageException(address + " is not a URL: " + e.getReason());
    }
  }

  /** A desktop program starts its servers without a shell, which would expand the tilde. */
  private static Path path(String name) {
    return TypedText.path(name.startsWith("~/") ? home() + name.substring(1) : name);
  }

  private static String home() {
    return Optional.ofNullable(System.getenv("HOME")).orElse(System.getProperty("user.home"));
  }

  /** Whether it has files of others, and no database. */
  private static boolean hasDocuments(Path folder) {
    List<String> names = List.of(Objects.requireNonNullElse(folder.toFile().list(), new String[0]));
    boolean isDatabase =
        names.contains("endpoint.lock")
            || ClusterIdentity.read(folder.resolve("journal")).isPresent();
    return !isDatabase
        && names.stream().anyMatch(name -> !name.matches("\\..*|lost\\+found|models\\.txt.*"));
  }

  private Path folder(String name) {
    Path folder = path(name);
    if (hasDocuments(folder)) {
      throw new UsageException(
          "%s has files, and no database. To search them, run: vecraft mcp --files %s"
              .formatted(folder, name));
    }
    if (readOnly && !Files.isDirectory(folder.resolve("journal"))) {
      throw new UsageException(
          folder.toAbsolutePath() + " has no database, and --read-only creates none");
    }
    return folder.toAbsolutePath();
  }

  private void serve(StdioBridge.Server server) throws IOException, InterruptedException {
    CommandLine line = spec.commandLine();
    new StdioBridge(server, line.getOut(), line.getErr()).run(System.in);
  }

  private JsonNode send(RestClient api, byte[] request) throws IOException {
    String path = new EndpointOptions(readOnly || files.isPresent(), charsMax, true).path();
    try {
      return api.ofTenant(tenant).send(RestClient.Call.of("POST", path).bytes(request)).body();
    } catch (ApiException e) {
      if (e.status() == 404) {
        throw new IOException(api.endpoint() + " has no endpoint /mcp; update the server", e);
      }
      throw e;
    }
  }
}
