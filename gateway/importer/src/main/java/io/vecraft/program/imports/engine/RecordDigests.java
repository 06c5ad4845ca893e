package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.NestedField;
import io.vecraft.program.imports.Vectors;
import io.vecraft.program.rest.RestClient;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A digest of each part of a record, which is the same for a record of a file and for what a server
 * stores of it. The order of fields, the spelling of numbers and null fields make no difference.
 *
 * @param metadata without the text and the time of expiry, which a server may add
 */
record RecordDigests(
    long vector, long vectors, long text, long metadata, long expiry, long passages) {
  /** The digest of a part that the record lacks. */
  static final long NONE = 0;

  /**
   * The parts in which a stored record differs from this one of a file.
   *
   * @param isEmbedded whether the collection makes the vector, so that the file has none to compare
   */
  List<String> differences(RecordDigests stored, boolean isEmbedded) {
    List<String> parts = new ArrayList<>();
    if (!isEmbedded && vector != stored.vector) {
      parts.add("vector");
    }
    if (vectors != stored.vectors) {
      parts.add("vectors");
    }
    if (text != stored.text) {
      parts.add("text");
    }
    if (metadata != stored.metadata || (expiry != NONE && expiry != stored.expiry)) {
      parts.add("metadata");
    }
    if (passages != NONE && passages != stored.passages) {
      parts.add("passages");
    }
    return parts;
  }

  /** Whether the collection makes the vector of this record of a file. */
  boolean isEmbeddedBy(ImportTarget target) {
    return target.embeds() && vector == NONE && text != NONE;
  }

  void write(DataOutput out) throws IOException {
    for (long digest : new long[] {vector, vectors, text, metadata, expiry, passages}) {
      out.writeLong(digest);
    }
  }

  static RecordDigests read(DataInput in) throws IOException {
    return new RecordDigests(
        in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
  }

  /** Makes digests. For use by one thread. */
  static final class Maker {
    private final MessageDigest sha = ImportState.sha256();
    private final Optional<NestedField> expiry;

    /**
     * @param description of the collection
     */
    Maker(JsonNode description) {
      expiry = DefaultExpiry.of(description).map(found -> new NestedField(found.field()));
    }

    RecordDigests of(ImportRecord record) {
      ObjectNode metadata = record.metadata();
      Optional<JsonNode> text =
          Optional.ofNullable(metadata.remove("text"))
              .filter(value -> !value.isNull())
              .or(() -> record.text().map(TextNode::valueOf));
      long expires = digest(expiry.flatMap(field -> field.take(metadata)), this::addValue);
      return new RecordDigests(
          digest(record.vector(), this::addFloats),
          digest(
              record.vectorsJson().map(Maker::parsed).filter(Maker::hasValues), this::addVectors),
          digest(text, this::addValue),
          digest(Optional.<JsonNode>of(metadata).filter(Maker::hasValues), this::addValue),
          expires,
          digest(record.passagesJson().map(Maker::parsed), this::addVectors));
    }

    private <T> long digest(Optional<T> part, Consumer<T> add) {
      if (part.isEmpty()) {
        return NONE;
      }
      add.accept(part.get());
      return ByteBuffer.wrap(sha.digest()).getLong() | 1;
    }

    private static boolean hasValues(JsonNode object) {
      return object.valueStream().anyMatch(value -> !value.isNull());
    }

    private static JsonNode parsed(String json) {
      try {
        return RestClient.JSON.readTree(json);
      } catch (JsonProcessingException e) {
        throw new UncheckedIOException("reading from memory", e);
      }
    }

    private void addValue(JsonNode value) {
      if (value.isContainerNode()) {
        addItems(value, this::addValue);
      } else {
        add(
            value.isNumber()
                ? value.decimalValue().stripTrailingZeros().toString()
                : value.toString());
      }
    }

    /** A server keeps 32-bit floats, and the indices of a sparse vector in ascending order. */
    private void addVectors(JsonNode value) {
      if (value.isTextual()) {
        Vectors.decoded(value.textValue()).ifPresentOrElse(this::addFloats, () -> addValue(value));
      } else if (value.path("indices").isArray() && value.path("values").isArray()) {
        Map<Long, Float> sparse = new TreeMap<>();
        for (int i = 0; i < value.path("indices").size(); i++) {
          sparse.put(
              value.path("indices").path(i).asLong(),
              value.path("values").path(i).floatValue() + 0f);
        }
        add(sparse.toString());
      } else if (value.path(0).isNumber()) {
        float[] numbers = new float[value.size()];
        for (int i = 0; i < numbers.length; i++) {
          numbers[i] = value.path(i).floatValue();
        }
        addFloats(numbers);
      } else if (value.isContainerNode()) {
        addItems(value, this::addVectors);
      } else {
        addValue(value);
      }
    }

    private void addItems(JsonNode container, Consumer<JsonNode> addItem) {
      add(container.isArray() ? "[" : "{");
      if (container.isArray()) {
        container.forEach(addItem);
      }
      container
          .propertyStream()
          .filter(field -> !field.getValue().isNull())
          .sorted(Map.Entry.comparingByKey())
          .forEach(field -> {
            add(TextNode.valueOf(field.getKey()).toString());
            addItem.accept(field.getValue());
          });
      add("]");
    }

    private void addFloats(float[] numbers) {
      add(numbers.length + " floats");
      ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Float.BYTES);
      for (float number : numbers) {
        // Adding zero removes the sign of a zero, which decimal numbers do not keep.
        bytes.putFloat(number + 0f);
      }
      sha.update(bytes.array());
    }

    private void add(String token) {
      sha.update(token.getBytes(StandardCharsets.UTF_8));
      sha.update((byte) 0);
    }
  }
}
