package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the file of a model's weights. Without a precision the ONNX file comes first, so that a
 * name keeps its vectors. With one the safetensors do, whose network is faster.
 */
final class WeightsFile {
  private WeightsFile() {}

  static Path find(Repository files, JsonNode config, Precision precision) {
    String name = precision == Precision.INT8 ? "model_quantized.onnx" : "model.onnx";
    var paths = new ArrayList<>(List.of("onnx/" + name, name));
    Optional<String> obstacle = BertGraph.obstacle(config);
    if (obstacle.isEmpty()) {
      paths.add(precision == Precision.AS_PUBLISHED ? paths.size() : 0, Safetensors.FILE);
    }
    try {
      return files.required(paths);
    } catch (ModelException e) {
      throw obstacle.isEmpty() || e.isTemporary() || !config.has("model_type")
          ? e
          : e.saying(
              "%s. Only BERT runs without an ONNX file, and this model has %s"
                  .formatted(e.reason(), obstacle.get()));
    }
  }
}
