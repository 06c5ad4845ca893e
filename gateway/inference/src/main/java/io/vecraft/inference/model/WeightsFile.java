package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the file of a model's weights. Without a precision the ONNX file comes first, so that a
 * name keeps its vectors. With one the safetensors of BERT do, whose network is faster. Other
 * architectures may have stored collections that chose their ONNX file with a precision.
 */
final class WeightsFile {
  private WeightsFile() {}

  static Path find(Repository files, JsonNode config, Precision precision) {
    String name = precision == Precision.INT8 ? "model_quantized.onnx" : "model.onnx";
    var paths = new ArrayList<>(List.of("onnx/" + name, name));
    Optional<String> obstacle = BertGraph.obstacle(config);
    if (obstacle.isEmpty()) {
      boolean isFirst =
          precision != Precision.AS_PUBLISHED && Encoder.of(config).orElseThrow() == Encoder.BERT;
      paths.add(isFirst ? 0 : paths.size(), Safetensors.FILE);
    }
    try {
      return files.required(paths);
    } catch (ModelException e) {
      if (obstacle.isEmpty()
          && !e.isTemporary()
          && files.optional(Safetensors.FILE + ".index.json").isPresent()) {
        throw e.saying(
            "its safetensors are split into shards: save it as one file, with a larger max_shard_size, or export it to ONNX");
      }
      throw obstacle.isEmpty() || e.isTemporary() || !config.has("model_type")
          ? e
          : e.saying(
              "%s. Only %s run without an ONNX file, and this model has %s"
                  .formatted(e.reason(), Encoder.NAMES, obstacle.get()));
    }
  }
}
