package io.vecraft.index.filter;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vecraft.index.filter.FieldPath.Step;
import java.io.IOException;

/**
 * Finds the values at the end of one path. There may be several if it leads through arrays.
 *
 * @param path may have steps
 * @param visitor takes each value
 */
public record PathWalk(FieldPath path, Visitor visitor) {
  public interface Visitor {
    /** The parser stands on the first token of a value, and is left on its last. */
    void value(JsonParser parser) throws IOException;
  }

  /**
   * Reads metadata.
   *
   * @throws IllegalArgumentException when it is not JSON
   */
  public void walk(byte[] metadataJson) {
    try (JsonParser parser = FieldWalker.JSON.createParser(metadataJson)) {
      parser.nextToken();
      value(parser, 0, 0);
    } catch (IOException e) {
      throw new IllegalArgumentException("metadata is not JSON", e);
    }
  }

  /** The value lies behind so many keys and steps of the path. */
  private void value(JsonParser parser, int keys, int steps) throws IOException {
    boolean atStep = steps < path.steps().size() && path.steps().get(steps).after() == keys;
    if (!atStep && keys == path.keys().size()) {
      visitor.value(parser);
    } else if (atStep && parser.hasToken(JsonToken.START_ARRAY)) {
      array(parser, keys, steps);
    } else if (!atStep && parser.hasToken(JsonToken.START_OBJECT)) {
      object(parser, keys, steps);
    } else {
      parser.skipChildren();
    }
  }

  private void array(JsonParser parser, int keys, int steps) throws IOException {
    int wanted = path.steps().get(steps).index();
    for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
      if (wanted == Step.EACH || wanted == index) {
        value(parser, keys, steps + 1);
      } else {
        parser.skipChildren();
      }
    }
  }

  private void object(JsonParser parser, int keys, int steps) throws IOException {
    for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
      parser.nextToken();
      if (!key.equals(path.keys().get(keys))) {
        parser.skipChildren();
        continue;
      }
      value(parser, keys + 1, steps);
      // Outside of arrays no other value can follow, so the rest is not read.
      if (steps == 0) {
        return;
      }
    }
  }
}
