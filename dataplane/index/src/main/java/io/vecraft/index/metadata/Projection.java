package io.vecraft.index.metadata;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.vecraft.index.filter.FieldPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Cuts metadata down to some fields, which keep their place in it and their bytes. As in filters, a
 * path walks objects only. Safe for concurrent use.
 */
public final class Projection {
  private static final Projection WHOLE = of(List.of());

  private final Map<String, Projection> children = new HashMap<>();
  private boolean whole;
  private boolean keepsOthers;

  private Projection() {}

  /** The projection on these fields; without any it keeps everything. */
  public static Projection of(List<FieldPath> fields) {
    var root = new Projection();
    root.whole = fields.isEmpty();
    for (FieldPath field : fields) {
      Projection node = root;
      for (String key : field.keys()) {
        node = node.children.computeIfAbsent(key, _ -> new Projection());
      }
      node.whole = true;
    }
    return root;
  }

  /** The same without one key at the top. */
  public Projection without(String key) {
    var rest = new Projection();
    rest.keepsOthers = whole;
    rest.children.putAll(children);
    rest.children.put(key, new Projection());
    return rest;
  }

  /** The fields of a JSON object in UTF-8; empty input stays empty. */
  public byte[] apply(byte[] metadata) {
    return whole ? metadata : apply(StoredJson.of(metadata));
  }

  public byte[] apply(StoredJson metadata) {
    if (whole || metadata.length() == 0) {
      return metadata.bytes(0, metadata.length());
    }
    try (JsonParser parser = metadata.parser()) {
      parser.nextToken();
      return object(parser, metadata, keepsOthers ? Integer.MAX_VALUE : children.size());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** It stops reading once it has met so many of its keys. */
  private byte[] object(JsonParser parser, StoredJson metadata, int wanted) throws IOException {
    var out = new ByteArrayBuilder(64);
    out.write('{');
    int met = 0;
    for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
      Projection child = children.getOrDefault(key, keepsOthers ? WHOLE : null);
      JsonToken token = parser.nextToken();
      if (child != null && child.whole) {
        int start = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren().finishToken();
        writeKey(key, out);
        out.write(metadata.bytes(start, (int) parser.currentLocation().getByteOffset()));
      } else if (child != null && token == JsonToken.START_OBJECT) {
        byte[] inner = child.object(parser, metadata, Integer.MAX_VALUE);
        if (inner.length > "{}".length()) {
          writeKey(key, out);
          out.write(inner);
        }
      } else {
        parser.skipChildren();
      }
      if (child != null && ++met == wanted) {
        break;
      }
    }
    out.write('}');
    return out.toByteArray();
  }

  private static void writeKey(String key, ByteArrayBuilder out) {
    if (out.size() > 1) {
      out.write(',');
    }
    out.write('"');
    out.write(JsonStringEncoder.getInstance().quoteAsUTF8(key));
    out.write('"');
    out.write(':');
  }
}
