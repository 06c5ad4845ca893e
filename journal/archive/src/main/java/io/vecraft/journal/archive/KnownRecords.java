package io.vecraft.journal.archive;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses records of a later release before anything is removed from the archive on their account.
 * An upsert with an unknown field may be a partial update, which needs the write before it.
 */
final class KnownRecords {
  private KnownRecords() {}

  /**
   * Requires that this program knows everything in a record.
   *
   * @throws VecraftException {@code unavailable} if it does not
   */
  static void require(int partition, Record record) {
    Optional<String> unknown = unknownField(record).or(() -> unknownLevel(record));
    if (unknown.isPresent()) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          ("record %d of partition %d has %s, which this version of Vecraft does not know; the"
                  + " archive is not cleaned until the version that wrote it, or a later one, runs")
              .formatted(record.getOffset(), partition, unknown.get()));
    }
  }

  /** An unknown kind of operation or of precondition is an unknown field, too. */
  private static Optional<String> unknownField(Message message) {
    if (!message.getUnknownFields().isEmpty()) {
      return Optional.of(
          "field %d of %s"
              .formatted(
                  message.getUnknownFields().asMap().keySet().iterator().next(),
                  message.getDescriptorForType().getName()));
    }
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      if (field.getKey().getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
        continue;
      }
      List<?> parts = field.getValue() instanceof List<?> list ? list : List.of(field.getValue());
      for (Object part : parts) {
        Optional<String> unknown = unknownField((Message) part);
        if (unknown.isPresent()) {
          return unknown;
        }
      }
    }
    return Optional.empty();
  }

  /** Some fields are declared already, and get their meaning with a later feature level. */
  private static Optional<String> unknownLevel(Record record) {
    for (Operation operation : record.getOperationsList()) {
      int level = FeatureLevels.minimum(operation);
      if (Integer.compareUnsigned(level, FeatureLevels.SUPPORTED) > 0) {
        return Optional.of("an operation of feature level " + Integer.toUnsignedString(level));
      }
    }
    return Optional.empty();
  }
}
