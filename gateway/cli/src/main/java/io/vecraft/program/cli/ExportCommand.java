package io.vecraft.program.cli;

import static io.vecraft.program.failure.ShellWords.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.ConsistencyOptions;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.failure.AdvisedException;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.ExportCount;
import io.vecraft.program.imports.ExportWriter;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.rest.ScrollPage;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes every record of one instant to a file that can be imported again. */
@Command(
    name = "export",
    description = {
      "Write the records of a collection, all of one instant, as Parquet or JSON lines.",
      "Without --level it reads at level strong: every acknowledged write is included."
    })
final class ExportCommand extends RecordsCommand {
  private static final String SINCE = "embedding_since";
  private static final byte[] END = "}\n".getBytes(StandardCharsets.UTF_8);
  private static final byte[] END_WITHOUT_VECTORS =
      ",\"vectors\":{}}\n".getBytes(StandardCharsets.UTF_8);

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "What to export.")
  String collection = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "Where to: .parquet, .jsonl, .jsonl.gz or .jsonl.zst. It appears when it is complete, with"
              + " the definition of the collection in FILE.collection.json and the number of records in"
              + " FILE.count.json. Default: standard output.")
  Optional<Path> file = Optional.empty();

  @Option(names = "--filter", paramLabel = "FILTER", description = "Only what matches.")
  Optional<String> filter = Optional.empty();

  @Option(names = "--no-vectors", description = "Leave the vectors out.")
  boolean noVectors;

  @Option(
      names = "--page",
      defaultValue = "1000",
      paramLabel = "N",
      description = "Records of one call. Default: ${DEFAULT-VALUE}.")
  int page = 1000;

  @Mixin ConsistencyOptions read = new ConsistencyOptions();

  /** Whether a record without any vector says so, so that an import makes none of its text. */
  private boolean marksMissing;

  /** The last switch of the embedding whose vectors are exported. */
  private OptionalLong embeddingSince = OptionalLong.empty();

  @Override
  protected RestClient open() {
    return connection.open(Duration.ofMinutes(1));
  }

  @Override
  protected int run(RestClient api, Output out) throws IOException {
    file.ifPresent(ExportCommand::requireWritable);
    // As bytes: its warnings are about its number of records, not about the export.
    byte[] described = api.bytes(RestClient.Call.of("GET", RestClient.path(collection)));
    JsonNode description = RestClient.JSON.readTree(described);
    ObjectNode definition = DefinitionFile.of(description);
    if (!noVectors && description.has("embedding")) {
      embeddingSince = OptionalLong.of(description.path(SINCE).asLong());
    }
    if (read.asOf.filter(moment -> moment < embeddingSince.orElse(0)).isPresent()) {
      throw new UsageException(
          "the embedding was switched after that moment, so its vectors may not fit the definition: add --no-vectors, and an import embeds the texts");
    }
    // Before a file is created: an export that is refused, as without a tenant, leaves none.
    ObjectNode selection = RestClient.object();
    filter.ifPresent(f -> selection.set("filters", SearchCommand.filter(f)));
    read.body(selection);
    long total =
        count(
            api,
            RestClient.Call.of("POST", RestClient.path(collection) + "/vectors/count")
                .body(selection));
    marksMissing = !noVectors && definition.has("dimension");
    if (file.isPresent()) {
      Path target = file.get().toAbsolutePath();
      Path part = part(target);
      long count;
      Consumer<String> warn = warning -> commandLine().getErr().println("warning: " + warning);
      try (ExportWriter writer = ExportWriter.create(part, file.get(), warn)) {
        count = copy(api, selection, total, writer::write);
      }
      Path beside = DefinitionFile.beside(target);
      Files.writeString(part(beside), definition.toPrettyString() + "\n");
      Files.writeString(part(ExportCount.beside(target)), ExportCount.text(count));
      move(beside);
      move(ExportCount.beside(target));
      move(target);
      commandLine()
          .getErr()
          .printf(
              "Exported %s of %s to %s, its definition to %s.%n",
              TextFormatter.records(count),
              collection,
              file.get(),
              DefinitionFile.beside(file.get()));
    } else {
      OutputStream stream = new BufferedOutputStream(System.out);
      long count = copy(api, selection, total, stream::write);
      stream.flush();
      commandLine()
          .getErr()
          .printf(
              "Exported %s of %s. Import needs its definition too (metric, schema, ...):"
                  + " vecraft collection describe %s --definition > FILE.collection.json%n",
              TextFormatter.records(count), collection, quoted(collection));
    }
    return ExitCodes.OK;
  }

  private static void requireWritable(Path file) {
    if (Files.isDirectory(file)) {
      throw new UsageException(file + " is a folder; name a file in it");
    }
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      throw new UsageException("no such folder: " + folder);
    }
  }

  /** Written under another name and moved: what carries the name is never half an export. */
  private static Path part(Path target) {
    return target.resolveSibling(target.getFileName() + ".part");
  }

  private static void move(Path target) throws IOException {
    Files.move(part(target), target, StandardCopyOption.REPLACE_EXISTING);
  }

  private long copy(RestClient api, ObjectNode body, long total, Lines lines) throws IOException {
    String path = RestClient.path(collection) + "/vectors/";
    body.put("limit", page);
    body.putArray("include").add("metadata");
    if (!noVectors) {
      body.withArray("include").add("vector");
    }
    long count = 0;
    try (Progress progress = Progress.onStandardError("records", OptionalLong.of(total))) {
      Optional<String> cursor;
      do {
        Page read = copy(api.bytes(scroll(path, body)), lines);
        if (count == 0 && embeddingSince.isPresent()) {
          requireSameEmbedding(api);
        }
        count += read.records();
        progress.add(read.records());
        cursor = read.cursor();
        cursor.ifPresent(next -> body.put("cursor", next));
      } while (cursor.isPresent());
    }
    return count;
  }

  /** Later pages keep the embedding of the first. */
  private void requireSameEmbedding(RestClient api) throws IOException {
    byte[] described = api.bytes(RestClient.Call.of("GET", RestClient.path(collection)));
    if (RestClient.JSON.readTree(described).path(SINCE).asLong() != embeddingSince.getAsLong()) {
      throw new ApiException(
          409, "conflict", "the embedding was switched as the export began: export again", "", "");
    }
  }

  private long count(RestClient api, RestClient.Call call) {
    try {
      return api.send(fresh(call)).body().path("count").asLong();
    } catch (ApiException e) {
      if (read.level.isEmpty() && Set.of("unavailable", "deadline_exceeded").contains(e.code())) {
        throw new AdvisedException(
            e,
            "If the journal is down, --level eventual exports what the replicas have, which may"
                + " lack acknowledged writes.");
      }
      throw e;
    }
  }

  private RestClient.Call scroll(String path, ObjectNode body) {
    return fresh(RestClient.Call.of("POST", path + "scroll").body(body));
  }

  /** A copy that silently lacks writes is worse than one that takes longer. */
  private RestClient.Call fresh(RestClient.Call call) {
    return read.headers(read.level.isEmpty() ? call.header("X-Consistency-Level", "strong") : call);
  }

  /** Writes the records of a page one a line, each with the very bytes of the answer. */
  private Page copy(byte[] answer, Lines lines) throws IOException {
    var records = new AtomicLong();
    Optional<String> cursor =
        ScrollPage.read(
            answer,
            json -> {
              int start = (int) json.currentTokenLocation().getByteOffset();
              boolean hasVector = false;
              for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                hasVector |=
                    name.equals("vector") || name.equals("vectors") || name.equals("embed_later");
                json.nextToken();
                json.skipChildren();
              }
              int end = (int) json.currentLocation().getByteOffset();
              var line = new ByteArrayOutputStream(end - start + END_WITHOUT_VECTORS.length);
              line.write(answer, start, end - 1 - start);
              line.writeBytes(hasVector || !marksMissing ? END : END_WITHOUT_VECTORS);
              lines.write(line.toByteArray());
              records.incrementAndGet();
            });
    return new Page(records.get(), cursor);
  }

  /** Takes the line of each record. */
  private interface Lines {
    void write(byte[] line) throws IOException;
  }

  /** What was read of a scroll; without a cursor it was the last page. */
  private record Page(long records, Optional<String> cursor) {}
}
