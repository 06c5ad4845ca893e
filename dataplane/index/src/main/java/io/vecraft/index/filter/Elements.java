package io.vecraft.index.filter;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one field of a record as they are written, for the conditions that need more than
 * its plain values. A value that is no array is one element; null and a missing field have none.
 *
 * @param hasNull whether the field or one of its elements is null
 */
record Elements(List<Element> list, boolean hasNull) {
  private static final Elements MISSING = new Elements(List.of(), false);

  /** The bytes of an element in the metadata. */
  record Element(int from, int to, boolean isObject) {}

  /**
   * Finds a field.
   *
   * @throws IllegalArgumentException when the metadata is not JSON
   */
  static Elements of(byte[] metadataJson, FieldPath field) {
    try (JsonParser parser = FieldWalker.JSON.createParser(metadataJson)) {
      JsonToken token = parser.nextToken();
      for (String key : field.keys()) {
        token = token == JsonToken.START_OBJECT ? enter(parser, key) : null;
      }
      return switch (token) {
        case null -> MISSING;
        case VALUE_NULL -> new Elements(List.of(), true);
        case START_ARRAY -> array(parser);
        default -> new Elements(List.of(element(parser)), false);
      };
    } catch (IOException e) {
      throw new IllegalArgumentException("metadata is not JSON", e);
    }
  }

  /** Moves to the value of a key; null if the object has none. */
  private static @Nullable JsonToken enter(JsonParser parser, String wanted) throws IOException {
    for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
      JsonToken token = parser.nextToken();
      if (key.equals(wanted)) {
        return token;
      }
      parser.skipChildren();
    }
    return null;
  }

  private static Elements array(JsonParser parser) throws IOException {
    List<Element> list = new ArrayList<>();
    boolean hasNull = false;
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      hasNull |= parser.hasToken(JsonToken.VALUE_NULL);
      list.add(element(parser));
    }
    return new Elements(list, hasNull);
  }

  private static Element element(JsonParser parser) throws IOException {
    int from = (int) parser.currentTokenLocation().getByteOffset();
    boolean isObject = parser.hasToken(JsonToken.START_OBJECT);
    parser.skipChildren();
    parser.finishToken();
    return new Element(from, (int) parser.currentLocation().getByteOffset(), isObject);
  }
}
