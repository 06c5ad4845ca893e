package io.vecraft.inference.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.inference.model.ModelConfig.Origin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The files of a model on this machine, and what its configuration says.
 *
 * @param weights the ONNX file first, then those of {@link #USUAL_DATA} that exist; or {@code
 *     config.json} and the safetensors
 * @param furtherWeights the other files that the ONNX file names, or those of a {@link DenseHead}
 * @param commit of Hugging Face
 * @param lowerCase whether the model's own files put texts in lower case; the digest covers it
 * @param scalesByBatch whether the vector of a text would depend on the others of its batch
 */
record ModelFiles(
    Path tokenizer,
    List<Path> weights,
    List<Path> furtherWeights,
    Optional<String> commit,
    boolean lowerCase,
    Precision precision,
    boolean scalesByBatch,
    Settings settings) {

  /** The folder in which a copy of a conversion has the settings of its original. */
  static final String OF_ORIGINAL = "original_settings";

  /** Stored digests cover these files whenever they exist, also if the graph does not name them. */
  private static final List<String> USUAL_DATA = List.of("model.onnx_data", "model.onnx.data");

  private static final int CARD_BYTES_MAX = 1 << 20;

  /**
   * The configuration, and how sure it is.
   *
   * @param original the folder of another repository that it was read from
   * @param unconfirmed the files of settings that the model may have, although they were not found
   * @param doubt why a file that may decide the settings could not be read
   */
  record Settings(
      ModelConfig config,
      Optional<Path> original,
      List<String> unconfirmed,
      Optional<Doubt> doubt) {
    static Settings of(ModelConfig config, Repository files, Optional<Path> original) {
      List<String> unconfirmed =
          Stream.of(ConfigReader.TRANSFORMER, ConfigReader.PROMPTS)
              .filter(files::isUnconfirmed)
              .toList();
      return new Settings(config, original, unconfirmed, Optional.empty());
    }

    static Settings withoutFiles(ModelConfig config) {
      return new Settings(config, Optional.empty(), List.of(), Optional.empty());
    }

    Settings doubted(ModelException cause, boolean ofOriginal) {
      return new Settings(config, original, unconfirmed, Optional.of(new Doubt(cause, ofOriginal)));
    }
  }

  record Doubt(ModelException cause, boolean ofOriginal) {}

  /** Finds the files, and downloads those that are missing. */
  static ModelFiles locate(ModelSource source, HubSettings hub, DownloadProgress progress) {
    if (source.folder().isPresent()) {
      Path root = source.folder().get();
      return read(
          source,
          new Repository.Folder(root),
          (reader, lowerCase, _) -> {
            var copy = new Repository.Folder(root.resolve(OF_ORIGINAL));
            return Settings.withoutFiles(
                reader
                    .get()
                    .read(copy, Origin.ORIGINAL, lowerCase)
                    .orElseGet(() -> reader.get().withoutFiles()));
          });
    }
    try (var client = new HubClient(hub)) {
      var repository = new HubRepository(hub, client, progress, source);
      return repository.read(() ->
          read(
              source,
              repository,
              (reader, lowerCase, name) -> ofOriginal(repository, reader, lowerCase, name)));
    }
  }

  /**
   * A conversion to ONNX often lacks the files of sentence-transformers, but names its original.
   */
  @FunctionalInterface
  private interface Original {
    Settings settings(Supplier<ConfigReader> reader, boolean lowerCase, String name);
  }

  /** The weights come last, so a download that was interrupted never lacks only settings. */
  private static ModelFiles read(ModelSource source, Repository files, Original original) {
    Path tokenizer = files.required(List.of("tokenizer.json"));
    JsonNode architecture = files.json("config.json");
    String converted = architecture.path("_name_or_path").asText();
    var tokenizing = TokenizerConfig.read(tokenizer, files.json(TokenizerConfig.FILE));
    Optional<PrefixHint> family =
        PrefixHint.ofFamily(List.of(source.name(), converted), card(tokenizer));
    Supplier<ConfigReader> reader = () -> new ConfigReader(tokenizing, architecture, family);
    boolean lowerCase = files.json(ConfigReader.TRANSFORMER).path("do_lower_case").asBoolean();
    Settings settings =
        reader
            .get()
            .read(files, Origin.MODEL, lowerCase)
            .map(config -> Settings.of(config, files, Optional.empty()))
            .orElseGet(() -> original.settings(reader, lowerCase, converted));

    List<Path> head =
        BertGraph.obstacle(architecture).isEmpty() ? DenseHead.files(files) : List.of();
    Path graph = WeightsFile.find(files, architecture, source.precision());
    boolean isQuantized = source.precision() == Precision.INT8;
    if (graph.endsWith(Safetensors.FILE)) {
      return new ModelFiles(
          tokenizer,
          List.of(tokenizer.resolveSibling("config.json"), graph),
          head,
          files.commit(),
          lowerCase,
          isQuantized ? Precision.INT8 : Precision.FLOAT32,
          isQuantized,
          files.failure().map(cause -> settings.doubted(cause, false)).orElse(settings));
    }
    String folder = graph.resolveSibling("").equals(tokenizer.resolveSibling("")) ? "" : "onnx/";
    var further = new ArrayList<Path>();
    ExternalData content = ExternalData.of(graph);
    for (String name : content.names()) {
      Path file = files.required(List.of(folder + name));
      if (isQuantized || !USUAL_DATA.contains(name)) {
        further.add(file);
      }
    }
    var weights = new ArrayList<>(List.of(graph));
    if (!isQuantized) {
      USUAL_DATA.forEach(name -> files.optional(folder + name).ifPresent(weights::add));
    }
    return new ModelFiles(
        tokenizer,
        List.copyOf(weights),
        List.copyOf(further),
        files.commit(),
        lowerCase,
        isQuantized ? Precision.INT8 : Precision.AS_PUBLISHED,
        isQuantized || content.scalesByBatch(),
        files.failure().map(cause -> settings.doubted(cause, false)).orElse(settings));
  }

  private static Settings ofOriginal(
      HubRepository conversion, Supplier<ConfigReader> reader, boolean lowerCase, String name) {
    Settings without = Settings.withoutFiles(reader.get().withoutFiles());
    if (without.config().origin() != Origin.GUESS
        || !ModelSource.isHubName(name)
        || conversion.isNamed(name)
        || conversion.failure().isPresent()) {
      return without;
    }
    HubRepository files = conversion.other(name);
    try {
      return files.read(() -> {
        Optional<ModelConfig> config = reader.get().read(files, Origin.ORIGINAL, lowerCase);
        files.requireAnswered(ConfigReader.MODULES);
        return config.map(found -> Settings.of(found, files, files.snapshot())).orElse(without);
      });
    } catch (ModelException e) {
      // The name may be a path on its author's machine. A creation warns of the guess.
      if (e.isMissing() && conversion.isServed()) {
        return without;
      }
      return without.doubted(
          e.saying("the settings of its original %s are unknown: %s".formatted(name, e.reason())),
          true);
    }
  }

  /** The model card is never downloaded, and only adds a hint. */
  private static String card(Path tokenizer) {
    try (InputStream in = Files.newInputStream(tokenizer.resolveSibling("README.md"))) {
      return new String(in.readNBytes(CARD_BYTES_MAX), UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  /** Whether the network is a {@link BertGraph}. */
  boolean isBuilt() {
    return weights.getLast().endsWith(Safetensors.FILE);
  }

  Path root() {
    return tokenizer.resolveSibling("");
  }

  /** The files that the digest covers, in its order. */
  List<Path> digested() {
    return Stream.of(List.of(tokenizer), weights, furtherWeights).flatMap(List::stream).toList();
  }
}
