package io.vecraft.index.metadata;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.PathWalk;
import java.io.IOException;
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

  /**
   * Reads a JSON object in UTF-8, by the paths of a {@linkplain FieldPath#asTextField text field}.
   */
  public static FieldTexts of(byte[] metadata, FieldPath field) {
    var found = new ArrayList<FieldTexts>();
    for (FieldPath path : field.asTextField()) {
      new PathWalk(path, parser -> found.add(value(parser, !path.steps().isEmpty())))
          .walk(metadata);
    }
    return new FieldTexts(
        found.stream().flatMap(one -> one.texts.stream()).toList(),
        found.stream().anyMatch(FieldTexts::array));
  }

  private static FieldTexts value(JsonParser parser, boolean inArray) throws IOException {
    if (!parser.isExpectedStartArrayToken()) {
      return parser.skipChildren().hasToken(JsonToken.VALUE_STRING)
          ? new FieldTexts(List.of(parser.getText()), inArray)
          : NONE;
    }
    var texts = new ArrayList<String>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      texts.add(parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : "");
      parser.skipChildren();
    }
    return new FieldTexts(texts, true);
  }
}
