package io.vecraft.index.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.index.metadata.MetadataPath.Each;
import io.vecraft.index.metadata.MetadataPath.Index;
import io.vecraft.index.metadata.MetadataPath.Key;
import io.vecraft.index.metadata.MetadataPath.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a patch does with the metadata of a record. Replay applies it, so it is a pure function
 * whose results never change.
 *
 * <ol>
 *   <li>Each path of {@code remove} is removed: a key with its value, or with {@code []} all
 *       elements. A path that leads nowhere, or ends in an index, changes nothing.
 *   <li>The patch's object merges into the object at {@code at}, or replaces it. A value on the way
 *       that is not the object or array which the path needs becomes an empty one. No element is
 *       added to an array.
 * </ol>
 *
 * @param at empty for the whole metadata
 */
public record MetadataEdit(boolean replace, Optional<MetadataPath> at, List<MetadataPath> remove) {
  /** Paths that one patch removes. */
  public static final int REMOVE_MAX = 1_000;

  /** Those among them with {@code []}, each of which may visit every value of the record. */
  public static final int REMOVE_EACH_MAX = 32;

  /** Keys replace those of the record, and null removes one. */
  public static final MetadataEdit MERGE = new MetadataEdit(false, Optional.empty(), List.of());

  /** Nothing of the record's metadata stays; null is a value. */
  public static final MetadataEdit REPLACE = new MetadataEdit(true, Optional.empty(), List.of());

  public MetadataEdit {
    remove = List.copyOf(remove);
  }

  public static MetadataEdit mergeAt(MetadataPath path) {
    return new MetadataEdit(false, Optional.of(path), List.of());
  }

  public static MetadataEdit removing(List<MetadataPath> paths) {
    return new MetadataEdit(false, Optional.empty(), paths);
  }

  /**
   * The metadata after the patch. Both objects are in canonical form, and so is the result.
   *
   * @return empty if the result, or the copies of the patch's object, exceed {@code bytesMax}
   */
  public Optional<byte[]> apply(byte[] metadata, byte[] patch, int bytesMax) {
    if (equals(MERGE)) {
      return MetadataJson.merge(metadata, patch, bytesMax);
    }
    var root = new Node(metadata.length == 0 ? "{}" : new String(metadata, UTF_8));
    remove.forEach(path -> remove(root, path.steps()));
    List<Node> targets = List.of(root);
    // Sizes are checked before anything is made: an array may have very many elements.
    long made = 0;
    for (Step step : at.map(MetadataPath::steps).orElse(List.of())) {
      if (step instanceof Key(String name)) {
        long lacking = targets.stream().filter(node -> !node.asObject().containsKey(name)).count();
        made += lacking * (name.length() + "\"\":{}".length());
        if (made > bytesMax) {
          return Optional.empty();
        }
        targets.forEach(node -> node.asObject().putIfAbsent(name, new Node("{}")));
      }
      targets = targets.stream().flatMap(node -> children(node, step)).toList();
    }
    if (targets.size() > 1 && (long) targets.size() * patch.length > bytesMax) {
      return Optional.empty();
    }
    Map<String, String> fields = MetadataJson.topLevel(new String(patch, UTF_8));
    targets.forEach(target -> write(target, fields));
    byte[] result = root.write(new StringBuilder()).toString().getBytes(UTF_8);
    return result.length <= bytesMax ? Optional.of(result) : Optional.empty();
  }

  /**
   * The patch's object in its place, with one element in each array on the way: what the checks of
   * types and of depth have to see.
   */
  public byte[] placed(byte[] patch) {
    var before = new StringBuilder();
    var after = new StringBuilder();
    for (Step step : at.map(MetadataPath::steps).orElse(List.of())) {
      if (step instanceof Key(String name)) {
        MetadataJson.quote(name, before.append('{'));
        before.append(':');
        after.append('}');
      } else {
        before.append('[');
        after.append(']');
      }
    }
    return (before + new String(patch, UTF_8) + after.reverse()).getBytes(UTF_8);
  }

  private void write(Node target, Map<String, String> fields) {
    Map<String, Node> object = target.asObject();
    if (replace) {
      object.clear();
    }
    fields.forEach((key, value) -> {
      if (!replace && value.equals("null")) {
        object.remove(key);
      } else {
        object.put(key, new Node(value));
      }
    });
  }

  private static void remove(Node node, List<Step> steps) {
    Step step = steps.getFirst();
    if (step instanceof Key ? !node.isObject() : !node.isArray()) {
      return;
    }
    if (steps.size() > 1) {
      children(node, step).forEach(child -> remove(child, steps.subList(1, steps.size())));
    } else if (step instanceof Key(String name)) {
      node.asObject().remove(name);
    } else if (step instanceof Each) {
      node.asArray().clear();
    }
  }

  /** The values that a step leads to; a node of another kind becomes what the step needs. */
  private static Stream<Node> children(Node node, Step step) {
    return switch (step) {
      case Key(String name) -> Stream.ofNullable(node.asObject().get(name));
      case Index(int position) ->
          position < node.asArray().size() ? Stream.of(node.asArray().get(position)) : Stream.of();
      case Each() -> node.asArray().stream();
    };
  }

  /** A value that stays canonical text until a path leads into it. */
  private static final class Node {
    private String text;
    private @Nullable Map<String, Node> fields;
    private @Nullable List<Node> elements;

    Node(String text) {
      this.text = text;
    }

    boolean isObject() {
      return text.startsWith("{");
    }

    boolean isArray() {
      return text.startsWith("[");
    }

    /** Its fields; any other value becomes an empty object. */
    Map<String, Node> asObject() {
      if (fields == null) {
        var read = new TreeMap<String, Node>();
        if (isObject()) {
          MetadataJson.topLevel(text).forEach((key, value) -> read.put(key, new Node(value)));
        }
        text = "{";
        elements = null;
        fields = read;
      }
      return fields;
    }

    /** Its elements; any other value becomes an empty array. */
    List<Node> asArray() {
      if (elements == null) {
        var read = new ArrayList<Node>();
        if (isArray()) {
          MetadataJson.elements(text).forEach(element -> read.add(new Node(element)));
        }
        text = "[";
        fields = null;
        elements = read;
      }
      return elements;
    }

    StringBuilder write(StringBuilder out) {
      out.append(text);
      String separator = "";
      if (fields != null) {
        for (Map.Entry<String, Node> field : fields.entrySet()) {
          MetadataJson.quote(field.getKey(), out.append(separator));
          field.getValue().write(out.append(':'));
          separator = ",";
        }
        out.append('}');
      } else if (elements != null) {
        for (Node element : elements) {
          element.write(out.append(separator));
          separator = ",";
        }
        out.append(']');
      }
      return out;
    }
  }
}
