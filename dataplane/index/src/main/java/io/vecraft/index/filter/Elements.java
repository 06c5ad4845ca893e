package io.vecraft.index.filter;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The elements of one field of a record as they are written, for the conditions that need more than
 * its plain values. A value that is no array is one element; null and a missing field have none. A
 * path through arrays has the elements of all its values.
 *
 * @param hasNull whether the field or one of its elements is null
 */
record Elements(List<Element> list, boolean hasNull) {
  /** The bytes of an element in the metadata. */
  record Element(int from, int to, boolean isObject) {}

  /**
   * Finds a field.
   *
   * @throws IllegalArgumentException when the metadata is not JSON
   */
  static Elements of(byte[] metadataJson, FieldPath field) {
    List<Element> list = new ArrayList<>();
    boolean[] hasNull = {false};
    new PathWalk(field, parser -> hasNull[0] |= add(parser, list)).walk(metadataJson);
    return new Elements(list, hasNull[0]);
  }

  /** Adds the elements of one value, and returns whether it is or has a null. */
  private static boolean add(JsonParser parser, List<Element> list) throws IOException {
    if (parser.hasToken(JsonToken.VALUE_NULL)) {
      return true;
    }
    if (!parser.hasToken(JsonToken.START_ARRAY)) {
      list.add(element(parser));
      return false;
    }
    boolean hasNull = false;
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      hasNull |= parser.hasToken(JsonToken.VALUE_NULL);
      list.add(element(parser));
    }
    return hasNull;
  }

  private static Element element(JsonParser parser) throws IOException {
    int from = (int) parser.currentTokenLocation().getByteOffset();
    boolean isObject = parser.hasToken(JsonToken.START_OBJECT);
    parser.skipChildren();
    parser.finishToken();
    return new Element(from, (int) parser.currentLocation().getByteOffset(), isObject);
  }
}
