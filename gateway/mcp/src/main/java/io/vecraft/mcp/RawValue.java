package io.vecraft.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * An object or array within an answer of REST that stays in its bytes. As a tree, the metadata of
 * one answer could take gigabytes.
 */
final class RawValue {
  private final byte[] json;
  private final int from;
  private final int length;

  private RawValue(byte[] json, int from, int length) {
    this.json = json;
    this.from = from;
    this.length = length;
  }

  /**
   * An answer as a tree of its fields and those of its items. All deeper values are raw.
   *
   * @param list the field with the items
   */
  static ObjectNode answer(byte[] json, String list) {
    try (JsonParser in = Json.MAPPER.createParser(json)) {
      in.nextToken();
      return fields(in, json, list);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ObjectNode fields(JsonParser in, byte[] json, String list) throws IOException {
    ObjectNode object = Json.object();
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      String name = in.currentName();
      JsonToken value = in.nextToken();
      if (value == JsonToken.START_ARRAY && name.equals(list)) {
        ArrayNode items = object.putArray(name);
        while (in.nextToken() == JsonToken.START_OBJECT) {
          items.add(fields(in, json, ""));
        }
      } else if (value.isStructStart()) {
        int from = (int) in.currentTokenLocation().getByteOffset();
        int last = (int) in.skipChildren().currentTokenLocation().getByteOffset();
        object.putPOJO(name, new RawValue(json, from, last + 1 - from));
      } else {
        object.set(name, Json.MAPPER.readTree(in));
      }
    }
    return object;
  }

  static Optional<RawValue> of(JsonNode node) {
    return node instanceof POJONode pojo && pojo.getPojo() instanceof RawValue raw
        ? Optional.of(raw)
        : Optional.empty();
  }

  /** The tree of a value that the server has written, and that is therefore small. */
  static JsonNode tree(JsonNode node) {
    Optional<RawValue> raw = of(node);
    if (raw.isEmpty()) {
      return node;
    }
    try (JsonParser in = raw.get().open()) {
      return Json.MAPPER.readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A parser on its first token. */
  JsonParser open() throws IOException {
    JsonParser in = Json.MAPPER.createParser(json, from, length);
    in.nextToken();
    return in;
  }

  /** The text at a path of keys; of any other value, its JSON. */
  Optional<String> textAt(List<String> keys) {
    try (JsonParser in = open()) {
      for (String key : keys) {
        if (!enters(in, key)) {
          return Optional.empty();
        }
      }
      if (!in.currentToken().isStructStart()) {
        return Optional.of(in.getText());
      }
      int first = (int) in.currentTokenLocation().getByteOffset();
      int last = (int) in.skipChildren().currentTokenLocation().getByteOffset();
      return Optional.of(new String(json, from + first, last + 1 - first, UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The object without one of its fields. */
  RawValue without(String key) {
    var rest = new ByteArrayOutputStream();
    try (JsonParser in = open();
        JsonGenerator out = Json.MAPPER.createGenerator(rest)) {
      out.writeStartObject();
      for (int depth = 1; depth > 0; ) {
        JsonToken token = in.nextToken();
        if (depth == 1 && token == JsonToken.FIELD_NAME && in.currentName().equals(key)) {
          in.nextToken();
          in.skipChildren();
        } else if (token.isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
          depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new RawValue(rest.toByteArray(), 0, rest.size());
  }

  private static boolean enters(JsonParser in, String key) throws IOException {
    if (in.currentToken() != JsonToken.START_OBJECT) {
      return false;
    }
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      boolean found = in.currentName().equals(key);
      in.nextToken();
      if (found) {
        return true;
      }
      in.skipChildren();
    }
    return false;
  }
}
