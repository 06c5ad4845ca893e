package io.vecraft.index.metadata;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldWalker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The texts of one field of the metadata.
 *
 * @param texts none if the field is missing or no text; of an array one for each element, which is
 *     empty where that is no text
 * @param array whether the field is an array
 */
public record FieldTexts(List<String> texts, boolean array) {
  private static final FieldTexts NONE = new FieldTexts(List.of(), false);

  /** Reads a JSON object in UTF-8. As in filters, the path walks objects only. */
  public static FieldTexts of(byte[] metadata, FieldPath field) {
    try (JsonParser parser = FieldWalker.JSON.createParser(metadata)) {
      parser.nextToken();
      for (String key : field.keys()) {
        if (!enter(parser, key)) {
          return NONE;
        }
      }
      if (!parser.isExpectedStartArrayToken()) {
        return parser.hasToken(JsonToken.VALUE_STRING)
            ? new FieldTexts(List.of(parser.getText()), false)
            : NONE;
      }
      var texts = new ArrayList<String>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        texts.add(parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : "");
        parser.skipChildren();
      }
      return new FieldTexts(texts, true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Moves from the start of an object to the value of a key, if there is such an object and key.
   */
  private static boolean enter(JsonParser parser, String key) throws IOException {
    if (!parser.isExpectedStartObjectToken()) {
      return false;
    }
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      if (name.equals(key)) {
        return true;
      }
      parser.skipChildren();
    }
    return false;
  }
}
