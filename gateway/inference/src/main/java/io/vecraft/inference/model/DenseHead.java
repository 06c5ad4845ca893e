package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The modules Pooling and Dense of sentence-transformers, for a {@link BertGraph}. */
final class DenseHead {
  private static final String TANH = "torch.nn.modules.activation.Tanh";
  private static final String IDENTITY = "torch.nn.modules.linear.Identity";

  private record Layer(float[] weights, float[] bias, boolean isTanh) {}

  private final Pooling pooling;
  private final List<Layer> layers = new ArrayList<>();

  /** Reads what {@link #files} has found. */
  DenseHead(List<Path> files) {
    this.pooling = ConfigReader.poolingOf(Repository.read(files.getFirst())).orElseThrow();
    for (int i = 1; i < files.size(); i += 2) {
      JsonNode config = Repository.read(files.get(i));
      try (var weights = new Safetensors(files.get(i + 1))) {
        Safetensors.Tensor matrix = weights.tensor("linear.weight");
        layers.add(
            new Layer(
                weights.read(matrix, 0, matrix.rows()),
                config.path("bias").asBoolean(true)
                    ? weights.read(weights.tensor("linear.bias"), 0, 1)
                    : new float[matrix.rows()],
                activation(config).equals(TANH)));
      }
    }
  }

  /**
   * The settings of the pooling, and then the settings and the weights of each layer. There are
   * none if the model has no such layer, or other modules too.
   */
  static List<Path> files(Repository model) {
    var files = new ArrayList<Optional<Path>>();
    var types = new StringBuilder();
    for (JsonNode module : model.json(ConfigReader.MODULES)) {
      String type = module.path("type").asText().replaceAll(".*\\.", "");
      String folder = module.path("path").asText();
      types.append(type.equals("Dropout") ? "" : type + " ");
      if (type.matches("Pooling|Dense")) {
        if (!ConfigReader.isFolder(folder)) {
          return List.of();
        }
        files.add(model.optional(folder + "/config.json").filter(file -> isApplied(type, file)));
        if (type.equals("Dense")) {
          files.add(model.optional(folder + "/" + Safetensors.FILE));
        }
      }
    }
    return types.toString().matches("Transformer Pooling (Dense )+(Normalize )?")
            && files.stream().allMatch(Optional::isPresent)
        ? files.stream().map(Optional::orElseThrow).toList()
        : List.of();
  }

  private static boolean isApplied(String type, Path settings) {
    JsonNode config = Repository.read(settings);
    String vector = "sentence_embedding";
    return type.equals("Pooling")
        ? ConfigReader.poolingOf(config).isPresent()
        : List.of(TANH, IDENTITY).contains(activation(config))
            && config.path("module_input_name").asText(vector).equals(vector)
            && !config.path("use_residual").asBoolean();
  }

  private static String activation(JsonNode config) {
    return config.path("activation_function").asText(TANH);
  }

  Pooling pooling() {
    return pooling;
  }

  float[] apply(float[] pooled) {
    float[] in = pooled;
    for (Layer layer : layers) {
      float[] out = new float[layer.bias.length];
      if (layer.weights.length != out.length * in.length) {
        throw new ModelException("a module Dense does not fit the vector before it");
      }
      for (int row = 0; row < out.length; row++) {
        double sum = layer.bias[row];
        for (int i = 0; i < in.length; i++) {
          sum += layer.weights[row * in.length + i] * in[i];
        }
        out[row] = (float) (layer.isTanh ? Math.tanh(sum) : sum);
      }
      in = out;
    }
    return in;
  }
}
