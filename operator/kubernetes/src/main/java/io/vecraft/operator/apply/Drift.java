package io.vecraft.operator.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Differences between an object in Kubernetes and its desired state. Kubernetes adds fields
 * (defaults, status, fields of other clients), so only desired fields are compared. Admission may
 * also insert items into lists, and rewrite images.
 */
final class Drift {
  /** A number with a unit, or without one: 1000m is 1, 0.5Gi is 512Mi. */
  private static final Pattern QUANTITY =
      Pattern.compile("[0-9]+(\\.[0-9]+)?([munkMGTPE]|[KMGTPE]i)?");

  private Drift() {}

  /** Path of the first difference; empty when there is none. */
  static Optional<String> between(JsonNode desired, JsonNode live) {
    JsonNode compared = desired.deepCopy();
    for (JsonNode container : compared.at("/spec/template/spec/containers")) {
      if (container instanceof ObjectNode fields && !hasForeignImage(live, container)) {
        fields.remove("image");
      }
    }
    return difference("", compared, live);
  }

  /** A client that sets an image becomes its manager, which admission does not. */
  private static boolean hasForeignImage(JsonNode live, JsonNode container) {
    String key = "k:{\"name\":\"" + container.path("name").asText() + "\"}";
    return live.at("/metadata/managedFields")
        .valueStream()
        .filter(entry -> !entry.path("manager").asText().equals(Labels.OPERATOR))
        .anyMatch(entry ->
            entry.at("/fieldsV1/f:spec/f:template/f:spec/f:containers").path(key).has("f:image"));
  }

  /** The live item for a desired one: that of its name if it has moved, else that of its index. */
  private static JsonNode counterpart(JsonNode item, JsonNode live, int index) {
    return Stream.concat(Stream.of(live.path(index)), live.valueStream())
        .filter(one -> one.path("name").equals(item.path("name")))
        .findFirst()
        .orElseGet(() -> live.path(index));
  }

  private static Optional<String> difference(String path, JsonNode desired, JsonNode live) {
    if (desired.isObject()) {
      if (!live.isObject()) {
        return desired.isEmpty() ? Optional.empty() : Optional.of(path);
      }
      for (Map.Entry<String, JsonNode> field : desired.properties()) {
        Optional<String> found =
            difference(path + "." + field.getKey(), field.getValue(), live.path(field.getKey()));
        if (found.isPresent()) {
          return found;
        }
      }
      return Optional.empty();
    }
    if (desired.isArray()) {
      if (desired.size() > live.size()) {
        return Optional.of(path);
      }
      for (int i = 0; i < desired.size(); i++) {
        Optional<String> found =
            difference(path + "[" + i + "]", desired.get(i), counterpart(desired.get(i), live, i));
        if (found.isPresent()) {
          return found;
        }
      }
      return Optional.empty();
    }
    return desired.isNull() || same(desired.asText(), live.asText())
        ? Optional.empty()
        : Optional.of(path);
  }

  /** Whether two values are equal; Kubernetes normalizes quantities. */
  private static boolean same(String desired, String live) {
    return desired.equals(live)
        || QUANTITY.matcher(desired).matches()
            && QUANTITY.matcher(live).matches()
            && Quantity.getAmountInBytes(new Quantity(desired))
                    .compareTo(Quantity.getAmountInBytes(new Quantity(live)))
                == 0;
  }
}
