package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the network of an {@link Encoder} from its weights. It takes one text at a time: in 8 bits
 * a neighbour in a batch would change the vector. Its input is the sum of the embeddings of words
 * and types, which stay in their file, because they are most of a model and a text needs few of
 * them.
 *
 * <p>In 8 bits each output of a product has its own scale. So has each token in the last product of
 * a layer, whose inputs have outliers. A digest covers the {@link #RECIPE}; one that is released
 * never changes its vectors. For one use.
 */
final class BertGraph {
  static final String RECIPE = "bert 1";
  static final String INPUT = "inputs_embeds";

  /** The second input of MPNet: what each head adds to its score of each pair of tokens. */
  static final String DISTANCES = "attention_bias";

  /** With larger weights, the sums of 16 bits overflow on processors without VNNI. */
  private static final int WEIGHT_MAX = 63;

  /** Rows that are transposed at a time. */
  private static final int BLOCK = 16;

  private final Safetensors weights;
  private final JsonNode config;
  private final Encoder encoder;
  private final boolean isQuantized;
  private final OnnxWriter out;
  private final Map<String, Float> epsilon;

  BertGraph(Safetensors weights, JsonNode config, Precision precision, OnnxWriter out) {
    this.weights = weights;
    this.config = config;
    this.encoder = Encoder.of(config).orElseThrow();
    this.isQuantized = precision == Precision.INT8;
    this.out = out;
    this.epsilon = Map.of("epsilon", (float) config.path("layer_norm_eps").asDouble(1e-12));
  }

  /** The setting of {@code config.json} by which a model is another network. */
  static Optional<String> obstacle(JsonNode config) {
    if (Encoder.of(config).isEmpty()) {
      return Optional.of("the architecture " + config.path("model_type").asText("(none)"));
    }
    if (config.has("auto_map")) {
      return Optional.of("code of its own (auto_map)");
    }
    return Stream.of(
            Map.entry("hidden_act", "gelu"),
            Map.entry("position_embedding_type", "absolute"),
            Map.entry("is_decoder", "false"))
        .filter(
            usual -> !config.path(usual.getKey()).asText(usual.getValue()).equals(usual.getValue()))
        .map(usual -> usual.getKey() + " " + config.get(usual.getKey()).asText())
        .findFirst();
  }

  void write() throws IOException {
    int width = config.path("hidden_size").asInt();
    out.input(INPUT, 1, -1, width);
    Safetensors.Tensor table = weights.tensor("embeddings.position_embeddings.weight");
    int firstRow = encoder.firstPosition(config);
    int rows = table.rows() - firstRow;
    if (encoder == Encoder.MPNET) {
      out.input(DISTANCES, 1, config.path("num_attention_heads").asInt(), -1, -1);
    }
    String positions =
        out.node(
            "Slice",
            out.constant(weights.read(table, firstRow, rows), rows, table.columns()),
            out.constant(OnnxWriter.INT64, new byte[Long.BYTES], 1),
            out.node("Shape", Map.of("start", 1, "end", 2), INPUT));
    String hidden = normalized(INPUT, positions, "embeddings.", "");
    for (int layer = 0; layer < config.path("num_hidden_layers").asInt(); layer++) {
      hidden = layer(hidden, "encoder.layer." + layer + ".");
    }
    if (config.at("/architectures/0").asText().endsWith("ForSequenceClassification")) {
      String first =
          out.node(
              "Gather",
              Map.of("axis", 1),
              hidden,
              out.constant(OnnxWriter.INT64, new byte[Long.BYTES]));
      out.output(
          "logits",
          linear(out.node("Tanh", linear(first, "pooler.dense")), "classifier"),
          1,
          tensor("classifier.weight").rows());
    } else {
      out.output("last_hidden_state", hidden, 1, -1, width);
    }
  }

  private String layer(String input, String name) throws IOException {
    var inputs = new ArrayList<String>();
    for (String part : List.of("query", "key", "value")) {
      inputs.add(linear(input, name + "attention.self." + part));
    }
    if (encoder == Encoder.MPNET) {
      inputs.addAll(List.of("", "", DISTANCES));
    }
    String heads =
        out.node(
            OnnxWriter.RUNTIME + "MultiHeadAttention",
            Map.of("num_heads", config.path("num_attention_heads").asInt()),
            inputs.toArray(String[]::new));
    String attended =
        normalized(
            linear(heads, name + "attention.output.dense"), input, name + "attention.output.", "");
    String wide =
        out.node(OnnxWriter.RUNTIME + "Gelu", linear(attended, name + "intermediate.dense"));
    String last = name + "output.dense";
    return normalized(
        isQuantized ? scaledByToken(wide, last) : product(wide, last),
        attended,
        name + "output.",
        vector(last + ".bias"));
  }

  /**
   * GELU is never below -0.17, so the largest value bounds the magnitudes without a pass for them.
   */
  private String scaledByToken(String input, String name) throws IOException {
    String scales =
        out.node(
            "Max",
            out.node("ReduceMax", Map.of("axes", List.of(-1)), input),
            out.constant(new float[] {0.17f}));
    return out.node(
        "Mul", quantized(out.node("Mul", input, out.node("Reciprocal", scales)), name, ""), scales);
  }

  private String normalized(String input, String skipped, String name, String bias)
      throws IOException {
    return out.node(
        OnnxWriter.RUNTIME + "SkipLayerNormalization",
        epsilon,
        input,
        skipped,
        vector(name + "LayerNorm.weight"),
        vector(name + "LayerNorm.bias"),
        bias);
  }

  private String linear(String input, String name) throws IOException {
    String bias = vector(name + ".bias");
    return isQuantized ? quantized(input, name, bias) : out.node("Add", product(input, name), bias);
  }

  private String product(String input, String name) throws IOException {
    Safetensors.Tensor matrix = tensor(name + ".weight");
    return out.node(
        "MatMul",
        input,
        out.node(
            "Transpose",
            out.constant(weights.read(matrix, 0, matrix.rows()), matrix.rows(), matrix.columns())));
  }

  private String quantized(String input, String name, String bias) throws IOException {
    Safetensors.Tensor matrix = tensor(name + ".weight");
    byte[] codes = new byte[matrix.rows() * matrix.columns()];
    float[] scales = new float[matrix.rows()];
    for (int first = 0; first < scales.length; first += BLOCK) {
      int rows = Math.min(BLOCK, scales.length - first);
      float[] values = weights.read(matrix, first, rows);
      for (int row = 0; row < rows; row++) {
        scales[first + row] =
            quantize(
                values,
                row * matrix.columns(),
                matrix.columns(),
                codes,
                first + row,
                scales.length);
      }
    }
    return out.node(
        OnnxWriter.RUNTIME + "DynamicQuantizeMatMul",
        input,
        out.constant(OnnxWriter.INT8, codes, matrix.columns(), matrix.rows()),
        out.constant(scales, scales.length),
        "",
        bias);
  }

  /** Turns a row into a column of the codes, and returns its scale. */
  private static float quantize(
      float[] values, int from, int count, byte[] codes, int column, int columns) {
    // The bits of magnitudes have their order, and compare faster.
    int largest = Float.floatToRawIntBits(1e-12f);
    for (int i = 0; i < count; i++) {
      largest = Math.max(largest, Float.floatToRawIntBits(values[from + i]) & Integer.MAX_VALUE);
    }
    float factor = WEIGHT_MAX / Float.intBitsToFloat(largest);
    for (int i = 0; i < count; i++) {
      codes[i * columns + column] = (byte) ((int) (values[from + i] * factor + 64.5f) - 64);
    }
    return 1 / factor;
  }

  private String vector(String name) throws IOException {
    float[] values = weights.read(tensor(name), 0, 1);
    return out.constant(values, values.length);
  }

  private Safetensors.Tensor tensor(String nameInBert) {
    return weights.tensor(encoder.part(nameInBert));
  }
}
