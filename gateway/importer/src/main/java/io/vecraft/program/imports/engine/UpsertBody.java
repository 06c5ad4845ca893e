package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import io.vecraft.program.imports.ImportRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** Records as the JSON of an upsert. */
final class UpsertBody {
  private static final JsonFactory JSON =
      JsonFactory.builder().enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER).build();

  private static final byte[] START = "{\"vectors\":[".getBytes(StandardCharsets.UTF_8);
  private static final byte[] END = {']', '}'};

  private UpsertBody() {}

  /** The body of a request with records that are written already. */
  static byte[] of(List<byte[]> records) {
    int bytes = records.stream().mapToInt(record -> record.length).sum();
    int commas = Math.max(0, records.size() - 1);
    ByteBuffer body = ByteBuffer.allocate(START.length + bytes + commas + END.length).put(START);
    for (int i = 0; i < records.size(); i++) {
      if (i > 0) {
        body.put((byte) ',');
      }
      body.put(records.get(i));
    }
    return body.put(END).array();
  }

  /** A record with its vector as base64, so that neither side converts decimal numbers. */
  static byte[] packed(ImportRecord record) {
    return json(record, true);
  }

  /** A record with its vector as an array, which servers of all releases take. */
  static byte[] withNumbers(ImportRecord record) {
    return json(record, false);
  }

  private static byte[] json(ImportRecord record, boolean packed) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256 + 6 * record.dimension());
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      json.writeStartObject();
      json.writeStringField("id", record.id());
      if (record.vector().isEmpty()) {
        if (record.text().isPresent()) {
          json.writeStringField("text", record.text().get());
        }
      } else if (packed) {
        // The JDK's encoder is several times as fast as Jackson's.
        byte[] base64 = Base64.getEncoder().encode(littleEndian(record.vector().get()));
        json.writeFieldName("vector");
        json.writeRawUTF8String(base64, 0, base64.length);
      } else {
        json.writeArrayFieldStart("vector");
        for (float value : record.vector().get()) {
          json.writeNumber(value);
        }
        json.writeEndArray();
      }
      if (record.vectorsJson().isPresent()) {
        json.writeFieldName("vectors");
        json.writeRawValue(record.vectorsJson().get());
      }
      if (record.passagesJson().isPresent()) {
        json.writeFieldName("passages");
        json.writeRawValue(record.passagesJson().get());
      }
      json.writeFieldName("metadata");
      json.writeRawValue(new String(record.metadataJson(), StandardCharsets.UTF_8));
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return bytes.toByteArray();
  }

  private static byte[] littleEndian(float[] vector) {
    ByteBuffer bytes = ByteBuffer.allocate(vector.length * Float.BYTES);
    bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(vector);
    return bytes.array();
  }
}
