package io.vecraft.edge.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.hash.Funnels;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files of a model on this machine, and what its configuration says.
 *
 * @param weights the ONNX file first, then the file of its external data if it has one
 * @param commit of Hugging Face
 * @param declared as sentence-transformers would run the model; empty if no file says so
 * @param lowerCase whether texts are put in lower case before the tokenizer gets them
 * @param tokensMax the longest input that the model can take
 */
record ModelFiles(
    List<Path> weights,
    Path tokenizer,
    Optional<String> commit,
    Optional<ModelOptions> declared,
    boolean lowerCase,
    int tokensMax) {

  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final int TOKENS_DEFAULT = 512;

  /** Tokenizers without a limit declare a huge number. */
  private static final int TOKENS_PLAUSIBLE = 1 << 20;

  /** The original of {@link ModelSource#EXAMPLE}; a copy of that in a folder needs no network. */
  private static final Map<String, ModelOptions> ORIGINALS =
      Map.of(
          "sentence-transformers/all-MiniLM-L6-v2",
          new ModelOptions(Pooling.MEAN, true, 256, "", ""));

  /** The names of sentence-transformers, as a flag and as a value. */
  private static final Map<String, Pooling> POOLINGS =
      Map.of(
          "mean_tokens", Pooling.MEAN,
          "mean", Pooling.MEAN,
          "cls_token", Pooling.CLS,
          "cls", Pooling.CLS,
          "max_tokens", Pooling.MAX,
          "max", Pooling.MAX,
          "lasttoken", Pooling.LAST);

  /** Finds the files, and downloads those that are missing. */
  static ModelFiles locate(ModelSource source, HubSettings hub, DownloadProgress progress) {
    try (var client = new HubClient(hub)) {
      Repository files =
          source
              .folder()
              .<Repository>map(Repository.Folder::new)
              .orElseGet(() -> new HubRepository(hub, client, progress, source));
      Path tokenizer = files.required(List.of("tokenizer.json"));
      Path graph = files.required(List.of("onnx/model.onnx", "model.onnx"));
      var weights = new ArrayList<>(List.of(graph));
      boolean nested = !graph.equals(tokenizer.resolveSibling("model.onnx"));
      for (String data : List.of("model.onnx_data", "model.onnx.data")) {
        files.optional(nested ? "onnx/" + data : data).ifPresent(weights::add);
      }
      JsonNode config = json(files, "config.json");
      int tokensMax =
          Stream.of(
                  config.path("max_position_embeddings"),
                  json(files, "tokenizer_config.json").path("model_max_length"))
              .flatMap(value -> length(value).stream())
              .min(Integer::compare)
              .orElse(TOKENS_DEFAULT);
      // A conversion to ONNX often lacks the files of sentence-transformers, but names its
      // original.
      String original = config.path("_name_or_path").asText();
      Optional<ModelOptions> declared =
          declared(files, tokensMax).or(() -> Optional.ofNullable(ORIGINALS.get(original)));
      if (declared.isEmpty() && source.folder().isEmpty() && ModelSource.isHubName(original)) {
        var named = new ModelSource(original, Optional.empty(), ModelSource.MAIN);
        declared = ofOriginal(new HubRepository(hub, client, progress, named), tokensMax);
      }
      return new ModelFiles(
          List.copyOf(weights),
          tokenizer,
          files.commit(),
          declared,
          json(files, "sentence_bert_config.json").path("do_lower_case").asBoolean(),
          Math.max(tokensMax, declared.map(ModelOptions::maxTokens).orElse(0)));
    }
  }

  private static Optional<ModelOptions> ofOriginal(Repository original, int tokensMax) {
    try {
      return declared(original, tokensMax);
    } catch (ModelException e) {
      // The name may be a path on its author's machine. A creation warns of the guess.
      return Optional.empty();
    }
  }

  private static Optional<ModelOptions> declared(Repository files, int tokensMax) {
    JsonNode modules = json(files, "modules.json");
    if (modules.isEmpty()) {
      return Optional.empty();
    }
    Pooling pooling = Pooling.MODEL;
    boolean normalize = false;
    boolean otherLayers = false;
    for (JsonNode module : modules) {
      switch (module.path("type").asText().replaceAll(".*\\.", "")) {
        case "Transformer" -> {}
        case "Pooling" -> pooling = pooling(files, module.path("path").asText());
        case "Normalize" -> normalize = true;
        default -> otherLayers = true;
      }
    }
    JsonNode prompts = json(files, "config_sentence_transformers.json");
    return Optional.of(
        new ModelOptions(
            otherLayers ? Pooling.MODEL : pooling,
            normalize,
            length(json(files, "sentence_bert_config.json").path("max_seq_length"))
                .orElse(tokensMax),
            prompt(prompts, "query"),
            prompt(prompts, "document", "passage", "corpus")));
  }

  /** A kind of pooling that is not built here is left to the graph. */
  private static Pooling pooling(Repository files, String folder) {
    if (!folder.matches("[\\w-]+")) {
      throw new ModelException("modules.json names no valid folder for the pooling");
    }
    JsonNode config = read(files.required(List.of(folder + "/config.json")));
    var modes = new ArrayList<String>();
    config.forEachEntry((name, value) -> {
      if (name.equals("pooling_mode")) {
        modes.add(value.size() == 1 ? value.path(0).asText() : value.asText());
      } else if (name.startsWith("pooling_mode_") && value.asBoolean()) {
        modes.add(name.substring("pooling_mode_".length()));
      }
    });
    return modes.size() == 1 && config.path("include_prompt").asBoolean(true)
        ? POOLINGS.getOrDefault(modes.getFirst(), Pooling.MODEL)
        : Pooling.MODEL;
  }

  private static String prompt(JsonNode config, String... names) {
    return Stream.concat(Stream.of(names), Stream.of(config.path("default_prompt_name").asText()))
        .map(name -> config.path("prompts").path(name).asText(""))
        .filter(prompt -> !prompt.isEmpty())
        .findFirst()
        .orElse("");
  }

  private static Optional<Integer> length(JsonNode value) {
    return value.asDouble() >= 1 && value.asDouble() <= TOKENS_PLAUSIBLE
        ? Optional.of(value.asInt())
        : Optional.empty();
  }

  private static JsonNode json(Repository files, String path) {
    return files.optional(path).map(ModelFiles::read).orElse(MissingNode.getInstance());
  }

  private static JsonNode read(Path file) {
    try {
      return MAPPER.readTree(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new ModelException(file + " cannot be read as JSON");
    }
  }

  /** Covers what the options of a definition do not: the weights and the tokenizer. */
  String digest() {
    Hasher hasher = Hashing.sha256().newHasher().putBoolean(lowerCase);
    for (Path file : Stream.concat(Stream.of(tokenizer), weights.stream()).toList()) {
      try {
        Files.copy(file, Funnels.asOutputStream(hasher.putLong(Files.size(file))));
      } catch (IOException e) {
        throw new ModelException(file + " cannot be read: " + e);
      }
    }
    return "sha256:" + hasher.hash();
  }
}
