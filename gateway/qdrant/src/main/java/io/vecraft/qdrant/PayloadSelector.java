package io.vecraft.qdrant;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.index.metadata.MetadataPath.Each;
import io.vecraft.index.metadata.MetadataPath.Key;
import io.vecraft.index.metadata.MetadataPath.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Keeps or drops some paths of payloads. Only {@code []} selects within an array. */
final class PayloadSelector {
  private static final Step EACH = new Each();
  private static final Node NOT_NAMED = new Node();

  private final boolean keeps;
  private final Node root = new Node();

  /** The paths that begin alike. */
  private static final class Node {
    private final Map<Step, Node> below = new HashMap<>();
    private boolean isEnd;
  }

  /**
   * A selector of those paths.
   *
   * @param keeps whether they are kept and all others dropped, or the reverse
   */
  PayloadSelector(List<String> paths, boolean keeps) {
    this.keeps = keeps;
    for (String path : paths) {
      Node node = root;
      for (Step step : PayloadPath.parse(path, "with_payload").steps()) {
        node = node.below.computeIfAbsent(step, _ -> new Node());
      }
      node.isEnd = true;
    }
  }

  byte[] select(byte[] json) {
    if (json.length == 0) {
      return json;
    }
    var out = new JsonOut(json.length);
    try (JsonParser in = Payloads.JSON.createParser(json)) {
      in.nextToken();
      copy(in, out, root, false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.bytes();
  }

  /** Copies the value that the parser stands on: all of it, or what the node selects. */
  private void copy(JsonParser in, JsonOut out, Node node, boolean whole) throws IOException {
    switch (in.currentToken()) {
      case START_OBJECT -> {
        out.object();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          Node member = whole ? node : node.below.getOrDefault(new Key(name), NOT_NAMED);
          if (!whole && drops(member)) {
            in.skipChildren();
          } else {
            copy(in, out.name(name), member, whole || isDecided(member));
          }
        }
        out.endObject();
      }
      case START_ARRAY -> {
        out.array();
        Node element = node.below.getOrDefault(EACH, NOT_NAMED);
        while (in.nextToken() != JsonToken.END_ARRAY) {
          if (!whole && drops(element)) {
            in.skipChildren();
          } else {
            copy(in, out, element, whole || isDecided(element));
          }
        }
        out.endArray();
      }
      case VALUE_STRING -> out.text(in.getText());
      // A number keeps its spelling.
      default -> out.raw(in.getText().getBytes(StandardCharsets.US_ASCII));
    }
  }

  private boolean drops(Node node) {
    return isDecided(node) && node.isEnd != keeps;
  }

  private static boolean isDecided(Node node) {
    return node.isEnd || node.below.isEmpty();
  }
}
