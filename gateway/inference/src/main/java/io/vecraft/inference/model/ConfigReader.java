package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.vecraft.inference.model.ModelConfig.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the files of sentence-transformers, in the layouts up to its version 6. A setting that
 * changes vectors is applied or recorded as unsupported; it never fails here, because stored
 * collections keep their own settings. For one use.
 */
final class ConfigReader {
  static final String MODULES = "modules.json";
  static final String TRANSFORMER = "sentence_bert_config.json";
  static final String PROMPTS = "config_sentence_transformers.json";

  /** The original of {@link ModelSource#EXAMPLE}, whose settings need no file and no network. */
  static final String KNOWN_ORIGINAL = "sentence-transformers/all-MiniLM-L6-v2";

  private static final ModelOptions OF_KNOWN_ORIGINAL =
      new ModelOptions(Pooling.MEAN, true, 256, "", "");

  /** Early versions named the file of the transformer after the architecture. */
  private static final List<String> ARCHITECTURES =
      List.of("bert", "roberta", "distilbert", "camembert", "albert", "xlm-roberta", "xlnet");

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

  private static final Map<String, String> METRICS =
      Map.of("dot", "dot", "dot_product", "dot", "euclidean", "l2", "manhattan", "l1");

  /** The arguments of a tokenizer and of its calls that are applied, or change no vector. */
  private static final Set<String> HANDLED_ARGUMENTS =
      Set.of(
          "model_max_length",
          "max_length",
          "truncation_side",
          "padding_side",
          "padding",
          "truncation",
          "pad_to_multiple_of",
          "return_tensors",
          "trust_remote_code",
          "use_fast");

  private final TokenizerConfig tokenizer;
  private final JsonNode architecture;
  private final Optional<PrefixHint> family;
  private final List<String> unsupported = new ArrayList<>();
  private Optional<String> leftToGraph = Optional.empty();
  private Optional<Pooling> pooling = Optional.empty();
  private boolean normalize;
  private boolean skipPrefix;

  /** The architecture is the content of {@code config.json}. */
  ConfigReader(TokenizerConfig tokenizer, JsonNode architecture, Optional<PrefixHint> family) {
    this.tokenizer = tokenizer;
    this.architecture = architecture;
    this.family = family;
    unsupported.addAll(tokenizer.contradictions());
  }

  /** For a model without the files of sentence-transformers. */
  ModelConfig withoutFiles() {
    boolean known = architecture.path("_name_or_path").asText().equals(KNOWN_ORIGINAL);
    boolean causal =
        architecture.at("/architectures/0").asText().endsWith("ForCausalLM")
            && architecture.path("is_causal").asBoolean(true);
    var rare = new ModelOptions.Rare(false, false, tokenizer.isLeft("truncation"), 0);
    ModelOptions options =
        known
            ? OF_KNOWN_ORIGINAL
            : new ModelOptions(
                causal ? Pooling.LAST : Pooling.MEAN, true, tokensMax(), "", "", rare);
    return new ModelConfig(
        options,
        known ? Origin.MODEL : Origin.GUESS,
        Math.max(tokensMax(), options.maxTokens()),
        tokenizer.isLeft("padding"),
        Optional.empty(),
        Optional.empty(),
        List.copyOf(unsupported),
        family);
  }

  /**
   * Empty if the files have no modules.
   *
   * @param lowerCase whether texts are in lower case whatever the options say
   */
  Optional<ModelConfig> read(Repository files, Origin origin, boolean lowerCase) {
    JsonNode modules = files.json(MODULES);
    if (modules.isEmpty()) {
      return Optional.empty();
    }
    modules.forEach(module -> module(files, module));
    JsonNode transformer = transformer(files, modules.path(0).path("path").asText(""));
    JsonNode arguments =
        transformer.path(transformer.has("tokenizer_args") ? "tokenizer_args" : "processor_kwargs");
    requireHandled(transformer, arguments);
    TokenizerConfig tuned = tokenizer.with(arguments);
    JsonNode model = files.json(PROMPTS);
    if (!model.path("model_type").asText("SentenceTransformer").equals("SentenceTransformer")) {
      unsupported.add("model_type %s in %s".formatted(model.path("model_type"), PROMPTS));
    }
    if (pooling.isEmpty()) {
      leaveToGraph("no module Pooling in " + MODULES);
    }
    var options =
        new ModelOptions(
            leftToGraph.isPresent() ? Pooling.MODEL : pooling.orElseThrow(),
            normalize,
            maxTokens(files, transformer, arguments),
            prompt(model, "query"),
            prompt(model, "document", "passage", "corpus"),
            new ModelOptions.Rare(
                transformer.path("do_lower_case").asBoolean()
                    && !lowerCase
                    && !tokenizer.lowersCase(),
                skipPrefix,
                tuned.isLeft("truncation"),
                Math.max(0, model.path("truncate_dim").asInt())));
    return Optional.of(
        new ModelConfig(
            options,
            origin,
            Math.max(tokensMax(), options.maxTokens()),
            tuned.isLeft("padding"),
            Optional.ofNullable(METRICS.get(model.path("similarity_fn_name").asText())),
            leftToGraph,
            List.copyOf(unsupported),
            options.hasPrefix()
                ? Optional.empty()
                : PrefixHint.ofPrompts(model.path("prompts")).or(() -> family)));
  }

  private void module(Repository files, JsonNode module) {
    String type = module.path("type").asText().replaceAll(".*\\.", "");
    switch (type) {
      // Dropout does nothing outside of training.
      case "Transformer", "Dropout" -> {}
      case "Pooling" -> pooling(files, module.path("path").asText());
      case "Normalize" -> normalize = true;
      // A graph is not given whether its text is a query.
      case "Router", "Asym" -> unsupported.add("the module %s in %s".formatted(type, MODULES));
      default -> {
        leaveToGraph("the module %s in %s".formatted(type, MODULES));
        normalize = false;
      }
    }
  }

  private void pooling(Repository files, String folder) {
    if (!isFolder(folder)) {
      throw new ModelException(MODULES + " names no valid folder for the pooling");
    }
    String file = folder + "/config.json";
    JsonNode config = Repository.read(files.required(List.of(file)));
    pooling = Optional.of(poolingOf(config).orElse(Pooling.MODEL));
    skipPrefix = !config.path("include_prompt").asBoolean(true);
    normalize = false;
    if (poolingOf(config).isEmpty()) {
      leaveToGraph("the pooling mode %s in %s".formatted(mode(config), file));
    }
  }

  /** By the settings of the module Pooling; empty for a mode that the server lacks. */
  static Optional<Pooling> poolingOf(JsonNode config) {
    return Optional.ofNullable(POOLINGS.get(mode(config)));
  }

  private static String mode(JsonNode config) {
    JsonNode named = config.path("pooling_mode");
    List<String> modes =
        named.isTextual() || named.isArray()
            ? (named.isArray() ? named.valueStream() : Stream.of(named))
                .map(JsonNode::asText)
                .toList()
            : config
                .propertyStream()
                .filter(flag -> flag.getKey().startsWith("pooling_mode_"))
                .filter(flag -> flag.getValue().asBoolean())
                .map(flag -> flag.getKey().substring("pooling_mode_".length()))
                .toList();
    return modes.isEmpty() ? "mean" : String.join(" and ", modes);
  }

  private void leaveToGraph(String setting) {
    leftToGraph = leftToGraph.or(() -> Optional.of(setting));
  }

  static boolean isFolder(String name) {
    return name.matches("[\\w-]+");
  }

  private static JsonNode transformer(Repository files, String folder) {
    String in = isFolder(folder) ? folder + "/" : "";
    for (String name : ARCHITECTURES) {
      JsonNode found = files.json(in + "sentence_" + name + "_config.json");
      if (!found.isMissingNode()) {
        return found;
      }
    }
    return in.isEmpty() ? MissingNode.getInstance() : files.json(TRANSFORMER);
  }

  private void requireHandled(JsonNode transformer, JsonNode arguments) {
    var names = new ArrayList<String>();
    Stream.of("query_length", "document_length", "query_expansion", "tokenizer_name_or_path")
        .filter(transformer::hasNonNull)
        .forEach(names::add);
    String task = "feature-extraction";
    if (!transformer.path("transformer_task").asText(task).equals(task)) {
      names.add("transformer_task " + transformer.path("transformer_task"));
    }
    if (transformer.path("modality_config").has("message")) {
      names.add("the chat template of modality_config.message");
    }
    JsonNode calls = transformer.path("processing_kwargs");
    Stream.of(arguments, calls.path("text"), calls.path("common"))
        .flatMap(JsonNode::propertyStream)
        .filter(argument -> !HANDLED_ARGUMENTS.contains(argument.getKey()))
        .forEach(argument -> names.add("the tokenizer's argument " + argument.getKey()));
    names.forEach(name -> unsupported.add(name + " in " + TRANSFORMER));
  }

  /** Since version 6 the limit is saved with the tokenizer, which may be that of the original. */
  private int maxTokens(Repository files, JsonNode transformer, JsonNode arguments) {
    return Stream.of(
            transformer.at("/processing_kwargs/common/max_length"),
            transformer.at("/processing_kwargs/text/max_length"),
            arguments.path("model_max_length"),
            transformer.path("max_seq_length"))
        .flatMap(value -> TokenizerConfig.length(value).stream())
        .findFirst()
        .orElseGet(() ->
            TokenizerConfig.length(files.json(TokenizerConfig.FILE).path("model_max_length"))
                .filter(length -> length < tokensMax())
                .orElse(tokensMax()));
  }

  private int tokensMax() {
    return tokenizer.tokensMax(architecture);
  }

  /** A prompt that is named and empty takes precedence over the default. */
  private static String prompt(JsonNode model, String... names) {
    return Stream.concat(Stream.of(names), Stream.of(model.path("default_prompt_name").asText()))
        .map(model.path("prompts")::path)
        .filter(JsonNode::isTextual)
        .map(JsonNode::textValue)
        .findFirst()
        .orElse("");
  }
}
