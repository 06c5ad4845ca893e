package io.vecraft.hooks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Follows the changes below a directory, and computes what a loss of power may leave of them.
 *
 * <ul>
 *   <li>Each block that has changed since its file was synced is kept, lost or zeroed by itself.
 *       The file has its old or its new length.
 *   <li>Each creation, deletion and rename since its folder was synced is kept or lost by itself. A
 *       folder whose name is lost takes all of its files along.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class DiskModel {
  private static final int BLOCK_BYTES = 64;

  /** A file or a folder, whatever its name is. Its arrays are replaced, and never changed. */
  static final class Node {
    private final boolean isFolder;
    private final Map<String, Node> children = new HashMap<>();
    private byte[] cached = new byte[0];
    private byte[] durable = cached;

    private Node(boolean isFolder) {
      this.isFolder = isFolder;
    }
  }

  private record Name(Node folder, String name) {}

  /** A node loses a name, gets one, or both in one step. */
  private record Change(Node node, Optional<Name> from, Optional<Name> to) {
    boolean isIn(Node folder) {
      return Stream.concat(from.stream(), to.stream()).anyMatch(n -> n.folder().equals(folder));
    }
  }

  private final Path root;
  private final Node top = new Node(true);
  private final List<Change> changes = new ArrayList<>();

  /** Indexes of {@link #changes}. */
  private final Set<Integer> unsynced = new HashSet<>();

  /** All that the directory has now is durable. */
  DiskModel(Path root) throws IOException {
    this.root = root;
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.skip(1).toList()) {
        Node node = create(path, Files.isDirectory(path));
        if (!node.isFolder) {
          node.cached = Files.readAllBytes(path);
          node.durable = node.cached;
        }
      }
    }
    unsynced.clear();
  }

  /** The node of a path; one that is part of no image if the model does not know the path. */
  synchronized Node node(Path path) {
    if (path.equals(root)) {
      return top;
    }
    return name(path).map(n -> n.folder().children.get(n.name())).orElseGet(() -> new Node(false));
  }

  private Optional<Name> name(Path path) {
    return Optional.ofNullable(path.getParent())
        .filter(parent -> parent.startsWith(root))
        .map(parent -> new Name(node(parent), String.valueOf(path.getFileName())));
  }

  synchronized Node create(Path path, boolean isFolder) {
    var node = new Node(isFolder);
    change(new Change(node, Optional.empty(), name(path)));
    return node;
  }

  synchronized void link(Path link, Path existing) {
    change(new Change(node(existing), Optional.empty(), name(link)));
  }

  synchronized void move(Path from, Path to) {
    change(new Change(node(from), name(from), name(to)));
  }

  synchronized void delete(Path path) {
    change(new Change(node(path), name(path), Optional.empty()));
  }

  private void change(Change change) {
    change.from().ifPresent(name -> name.folder().children.remove(name.name()));
    change.to().ifPresent(name -> name.folder().children.put(name.name(), change.node()));
    unsynced.add(changes.size());
    changes.add(change);
  }

  synchronized void write(Node file, ByteBuffer bytes, long position) {
    int end = Math.toIntExact(position + bytes.remaining());
    file.cached = Arrays.copyOf(file.cached, Math.max(end, file.cached.length));
    bytes.get(file.cached, (int) position, bytes.remaining());
  }

  synchronized void truncate(Node file, long size) {
    file.cached = Arrays.copyOf(file.cached, (int) Math.min(size, file.cached.length));
  }

  synchronized void sync(Node node) {
    node.durable = node.cached;
    unsynced.removeIf(index -> changes.get(index).isIn(node));
  }

  /**
   * What a loss of power leaves now.
   *
   * @param choice picks one of so many outcomes; 0 always loses the change
   */
  synchronized DiskImage image(IntUnaryOperator choice) {
    var folders = new HashMap<Node, Map<String, Node>>();
    for (int i = 0; i < changes.size(); i++) {
      if (!unsynced.contains(i) || choice.applyAsInt(2) > 0) {
        Change change = changes.get(i);
        change.from().ifPresent(n -> entries(folders, n.folder()).remove(n.name(), change.node()));
        change.to().ifPresent(n -> entries(folders, n.folder()).put(n.name(), change.node()));
      }
    }
    var image = new DiskImage(new TreeSet<>(), new TreeMap<>());
    add(image, "", top, folders, choice);
    return image;
  }

  private static Map<String, Node> entries(Map<Node, Map<String, Node>> folders, Node folder) {
    return folders.computeIfAbsent(folder, _ -> new TreeMap<>());
  }

  private static void add(
      DiskImage image,
      String prefix,
      Node folder,
      Map<Node, Map<String, Node>> folders,
      IntUnaryOperator choice) {
    for (Map.Entry<String, Node> entry : entries(folders, folder).entrySet()) {
      String path = prefix + entry.getKey();
      if (entry.getValue().isFolder) {
        image.folders().add(path);
        add(image, path + "/", entry.getValue(), folders, choice);
      } else {
        image.files().put(path, ByteBuffer.wrap(content(entry.getValue(), choice)));
      }
    }
  }

  private static byte[] content(Node file, IntUnaryOperator choice) {
    if (Arrays.equals(file.cached, file.durable)) {
      return file.durable;
    }
    int length = choice.applyAsInt(2) == 0 ? file.durable.length : file.cached.length;
    byte[] content = Arrays.copyOf(file.durable, length);
    int written = Math.min(length, file.cached.length);
    for (int block = 0; block < written; block += BLOCK_BYTES) {
      int outcome = choice.applyAsInt(3);
      for (int at = block; outcome > 0 && at < Math.min(written, block + BLOCK_BYTES); at++) {
        if (content[at] != file.cached[at]) {
          content[at] = outcome == 1 ? file.cached[at] : 0;
        }
      }
    }
    return content;
  }
}
