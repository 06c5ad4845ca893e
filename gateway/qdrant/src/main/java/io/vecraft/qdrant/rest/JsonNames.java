package io.vecraft.qdrant.rest;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.edge.json.JsonIn;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What Qdrant's JSON calls the fields and the choices of its messages. */
final class JsonNames {
  private static final Map<String, String> FIELDS =
      Map.of(
          "shard_key_selector", "shard_key",
          "with_vectors", "with_vector",
          "vectors_config", "vectors",
          "sparse_vectors_config", "sparse_vectors",
          "turboquant", "turbo",
          "query_points", "searches",
          "search_points", "searches",
          "recommend_points", "searches");

  private static final Map<EnumDescriptor, Map<String, EnumValueDescriptor>> CHOICES =
      new ConcurrentHashMap<>();

  private JsonNames() {}

  static String of(FieldDescriptor field) {
    return FIELDS.getOrDefault(field.getName(), field.getName());
  }

  /** Empty for a value that only stands for "not set". */
  static Optional<String> of(EnumValueDescriptor value) {
    String type = value.getType().getName();
    String name = value.getName();
    if (name.contains("Unknown") || (type.equals("Datatype") && name.equals("Default"))) {
      return Optional.empty();
    }
    if (type.equals("Distance")) {
      return Optional.of(name);
    }
    String bare = name.startsWith(type) ? name.substring(type.length()) : name;
    return Optional.of(bare.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toLowerCase(Locale.ROOT));
  }

  static Optional<EnumValueDescriptor> choice(EnumDescriptor type, String name) {
    return Optional.ofNullable(choices(type).get(name));
  }

  /** The reason why a name is no {@link #choice}. */
  static String noChoice(EnumDescriptor type, String name) {
    return "unknown or unsupported value \"%s\"; known are %s"
        .formatted(JsonIn.shown(name), String.join(", ", choices(type).keySet()));
  }

  private static Map<String, EnumValueDescriptor> choices(EnumDescriptor type) {
    return CHOICES.computeIfAbsent(
        type,
        _ -> {
          var byName = new LinkedHashMap<String, EnumValueDescriptor>();
          type.getValues().forEach(value -> of(value).ifPresent(name -> byName.put(name, value)));
          return byName;
        });
  }
}
