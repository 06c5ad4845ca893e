package io.vecraft.program.cli.serve;

import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.Origins;
import io.vecraft.edge.TlsFiles;
import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.cli.arguments.ModelArgument;
import io.vecraft.program.cli.arguments.QdrantOptions;
import io.vecraft.program.cli.output.ModelDownloads;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a process with a public port. */
final class EdgeOptions {
  private static final int MODEL_THREADS_MAX = 1_024;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      defaultValue = "127.0.0.1",
      description =
          "Address to listen on. API keys are required unless it is a loopback address."
              + " Default: ${DEFAULT-VALUE}.")
  String host = "127.0.0.1";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "8750",
      description = "Port of REST and gRPC; 0 picks a free one. Default: ${DEFAULT-VALUE}.")
  int port = GatewayConfig.DEFAULT_PORT;

  @Mixin QdrantOptions qdrant = new QdrantOptions();

  @Option(
      names = "--qdrant-small-numbers",
      description =
          "In Qdrant's REST API, return each version and operation_id as a number below 2^53, which"
              + " JavaScript needs. It keeps its order, but is not the version of the native API.")
  boolean qdrantSmallNumbers;

  @Option(names = "--require-keys", description = "Require API keys on a loopback address as well.")
  boolean requireKeys;

  @Option(
      names = "--issuers",
      paramLabel = "FILE",
      description =
          "JSON file of the issuers whose signed tokens are accepted, such as an identity provider;"
              + " read again when it changes. Implies --require-keys.")
  Optional<Path> issuers = Optional.empty();

  @Option(
      names = "--allow-host",
      paramLabel = "NAME",
      description =
          "Without API keys, serve requests for this host name and from its web pages as well; may"
              + " be repeated. By default only localhost and loopback addresses, so that pages of"
              + " other sites cannot use a browser on this machine.")
  List<String> allowedHosts = List.of();

  @Option(
      names = "--allow-origin",
      paramLabel = "ORIGIN",
      split = ",",
      description =
          "Let web pages of this origin, such as https://app.example, call the server (CORS); may"
              + " be repeated. With API keys, * allows all. By default none.")
  List<String> allowedOrigins = List.of();

  @Option(names = "--no-console", description = "Do not serve the console to browsers.")
  boolean noConsole;

  @Option(
      names = "--embedding-url",
      paramLabel = "PREFIX",
      description =
          "Allow embedding providers at URLs that start with this; may be repeated."
              + " None is allowed by default.")
  List<URI> embeddingUrls = List.of();

  @Option(
      names = "--embedding-key-dir",
      paramLabel = "DIR",
      description =
          "Directory of the keys of embedding providers: collections name files in it and nothing"
              + " else. By default any file and environment variable.")
  Optional<Path> embeddingKeys = Optional.empty();

  @Option(
      names = "--model",
      paramLabel = "MODEL",
      converter = ModelArgument.class,
      description =
          "Allow a local model, which is downloaded and loaded at the start: "
              + ModelArgument.FORMS
              + "; may be repeated.")
  List<ModelSource> models = List.of();

  @Option(
      names = "--model-threads",
      paramLabel = "N",
      description =
          "Threads on which local models embed documents; queries have as many. Default: the"
              + " number of cores.")
  Optional<Integer> modelThreads = Optional.empty();

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Certificate chain in PEM, with --tls-key; read again when it changes.")
  Optional<Path> certificate = Optional.empty();

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "Private key in PEM; read again when it changes.")
  Optional<Path> key = Optional.empty();

  /**
   * Returns the settings of the gateway without its models, so that a wrong option is refused
   * before any download.
   *
   * @throws IllegalArgumentException that names the option
   */
  GatewayConfig settings() {
    if (certificate.isPresent() != key.isPresent()) {
      throw new UsageException("--tls-cert and --tls-key go together");
    }
    GatewayConfig.Builder settings =
        GatewayConfig.builder()
            .host(host)
            .port(port)
            .allowedHosts(allowedHosts)
            .origins(new Origins(allowedOrigins))
            .console(!noConsole)
            .qdrantPorts(qdrant.ports())
            .qdrantSmallNumbers(qdrantSmallNumbers)
            .tls(certificate.map(chain -> new TlsFiles(chain, key.orElseThrow())))
            .issuers(issuers)
            .embeddingUrls(embeddingUrls)
            .embeddingKeys(embeddingKeys);
    if (requireKeys || issuers.isPresent()) {
      settings.requireKeys(true);
    }
    return settings.build();
  }

  /**
   * Downloads and loads the models; the caller closes them.
   *
   * @param listed allows further models
   */
  LocalModels loadModels(Optional<AllowedModels> listed) {
    int threads = modelThreads.orElse(Runtime.getRuntime().availableProcessors());
    if (threads < 1 || threads > MODEL_THREADS_MAX) {
      throw new UsageException("--model-threads " + threads + " is not in 1.." + MODEL_THREADS_MAX);
    }
    var loaded = new LocalModels(models, listed, threads, System.getenv());
    for (ModelSource model : models) {
      ModelDownloads.prepare(model);
    }
    loaded.loadNamed();
    return loaded;
  }

  /** Prints where a browser finds the console, unless it is off. */
  void announceConsole(Output out, int actualPort) {
    if (!noConsole) {
      // Browsers refuse the address that stands for all interfaces.
      String local = endpoint(actualPort).replaceFirst("//(0\\.0\\.0\\.0|\\[::]):", "//localhost:");
      out.line("Console: %s/", local);
    }
  }

  /** Prints where Qdrant's clients find it, if they do. */
  void announceQdrant(Output out, List<Integer> actualPorts) {
    if (!actualPorts.isEmpty()) {
      out.line(
          "Qdrant's API: %s", String.join(" ", actualPorts.stream().map(this::endpoint).toList()));
    }
  }

  /** Where clients find it. */
  String endpoint(int actualPort) {
    String name = host.contains(":") ? "[" + host + "]" : host;
    return (certificate.isPresent() ? "https://" : "http://") + name + ":" + actualPort;
  }
}
