package io.vecraft.qdrant.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.vecraft.qdrant.Qdrant;
import io.vecraft.qdrant.QdrantCall;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Warns of the fields that a newer client has set. Filters and formulas refuse theirs instead. */
final class NewerFields {
  /** Apart from filter and formula these hold data, which is too large to be read by reflection. */
  private static final Set<String> SKIPPED =
      Set.of(
          "Filter",
          "Formula",
          "PointStruct",
          "PointVectors",
          "PointId",
          "Vector",
          "VectorInput",
          "Value");

  private static final Map<Descriptor, List<FieldDescriptor>> NESTED = new ConcurrentHashMap<>();

  private NewerFields() {}

  static void warn(QdrantCall call, Message message) {
    Descriptor type = message.getDescriptorForType();
    if (!message.getUnknownFields().isEmpty()) {
      for (int number : message.getUnknownFields().asMap().keySet()) {
        call.ignores(
            "field number %d of %s".formatted(number, type.getName()),
            "it is unknown in the API of Qdrant " + Qdrant.VERSION + ", and was ignored");
      }
    }
    for (FieldDescriptor field : NESTED.computeIfAbsent(type, NewerFields::nested)) {
      if (field.isRepeated()) {
        ((List<?>) message.getField(field)).forEach(part -> warn(call, (Message) part));
      } else if (message.hasField(field)) {
        warn(call, (Message) message.getField(field));
      }
    }
  }

  private static List<FieldDescriptor> nested(Descriptor type) {
    return type.getFields().stream()
        .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
        .filter(field -> !SKIPPED.contains(field.getMessageType().getName()))
        .toList();
  }
}
