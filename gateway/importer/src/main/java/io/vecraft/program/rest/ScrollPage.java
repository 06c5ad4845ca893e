package io.vecraft.program.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** The answer to a scroll, read without building its records. */
public final class ScrollPage {
  private static final ObjectReader TREES =
      RestClient.JSON.reader().without(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private ScrollPage() {}

  /** Takes one record. */
  public interface RecordReader {
    /** The parser is at the start of the record, and has to be at its end afterwards. */
    void read(JsonParser json) throws IOException;
  }

  /** Passes on the records of a page; returns the cursor of the next one, if there is one. */
  public static Optional<String> read(byte[] answer, RecordReader records) throws IOException {
    Optional<String> cursor = Optional.empty();
    try (JsonParser json = RestClient.JSON.createParser(answer)) {
      json.nextToken();
      for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
        JsonToken value = json.nextToken();
        if (field.equals("cursor") && value == JsonToken.VALUE_STRING) {
          cursor = Optional.of(json.getText()).filter(text -> !text.isEmpty());
        } else if (!field.equals("vectors")) {
          json.skipChildren();
        } else {
          while (json.nextToken() == JsonToken.START_OBJECT) {
            records.read(json);
          }
        }
      }
    }
    return cursor;
  }

  /** A record, with its default vector apart from its other fields. */
  public record Stored(ObjectNode fields, Optional<float[]> vector) {}

  /** Builds the record at whose start the parser is. */
  public static Stored stored(JsonParser json) throws IOException {
    json.enable(JsonParser.Feature.USE_FAST_DOUBLE_PARSER);
    ObjectNode fields = RestClient.object();
    Optional<float[]> vector = Optional.empty();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      if (json.nextToken() == JsonToken.START_ARRAY && name.equals("vector")) {
        vector = Optional.of(floats(json));
      } else {
        fields.set(name, exactTree(json));
      }
    }
    return new Stored(fields, vector);
  }

  /** Builds a value with every digit of its numbers, and with the sign of a zero. */
  public static JsonNode exactTree(JsonParser json) throws IOException {
    return TREES.readTree(
        new JsonParserDelegate(json) {
          @Override
          public NumberTypeFP getNumberTypeFP() throws IOException {
            // A decimal has no negative zero.
            return getText().equals("-0.0") ? NumberTypeFP.DOUBLE64 : NumberTypeFP.BIG_DECIMAL;
          }
        });
  }

  private static float[] floats(JsonParser json) throws IOException {
    float[] numbers = new float[64];
    int count = 0;
    while (json.nextToken() != JsonToken.END_ARRAY) {
      numbers = count < numbers.length ? numbers : Arrays.copyOf(numbers, 2 * count);
      numbers[count++] = json.getFloatValue();
    }
    return Arrays.copyOf(numbers, count);
  }
}
