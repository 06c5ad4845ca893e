package io.vecraft.journal.log.segment;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A disk in memory that can lose what was not synced, tear writes at pages, and fail. Names and
 * contents become durable apart, as on a real file system. As on Linux, a sync that fails marks its
 * pages clean: they can still be read, and no later sync writes them.
 */
public final class MemoryFiles implements FileAccess {
  private static final int PAGE = 64;

  /** Content as programs see it, and as it would be after a loss of power. */
  private static final class Node {
    byte[] cached = new byte[0];
    byte[] durable = new byte[0];

    /** Pages that the next sync writes. */
    final BitSet dirty = new BitSet();

    /** Pages that cannot be read. */
    final BitSet bad = new BitSet();
  }

  private Map<Path, Node> cachedNames = new TreeMap<>();

  /** The names as they were since the directory was synced: any of them may be found again. */
  private final List<Map<Path, Node>> pastNames = new ArrayList<>(List.of(new TreeMap<>()));

  /** Operations that change something, counted. */
  public int operations;

  /** The operation that fails, with half of a write done; 0 for none. */
  public int failAt;

  public boolean failed;

  /** So many of the next reads fail. */
  int failingReads;

  /** The process starts again after a failure, on a machine that has kept its power. */
  public void restart() {
    failAt = 0;
    failed = false;
  }

  /** The page with a byte cannot be read from now on. */
  public void breakSector(Path path, int at) {
    cachedNames.get(path).bad.set(at / PAGE);
  }

  /** Power is lost: of what was not synced, some pages and names are there and some are not. */
  public void losePower(Random random) {
    Map<Path, Node> names = pastNames.get(random.nextInt(pastNames.size()));
    for (Node node : names.values()) {
      node.cached = mixed(node, random);
      node.durable = node.cached.clone();
      node.dirty.clear();
    }
    cachedNames = new TreeMap<>(names);
    namesAreDurable();
    restart();
  }

  private static byte[] mixed(Node node, Random random) {
    int size = random.nextBoolean() ? node.cached.length : node.durable.length;
    byte[] mixed = new byte[size];
    for (int at = 0; at < size; at += PAGE) {
      boolean written = random.nextBoolean() && node.dirty.get(at / PAGE);
      byte[] page = page(written ? node.cached : node.durable, at);
      System.arraycopy(page, 0, mixed, at, Math.min(page.length, size - at));
    }
    return mixed;
  }

  private static byte[] page(byte[] bytes, int at) {
    return Arrays.copyOf(
        at < bytes.length ? Arrays.copyOfRange(bytes, at, bytes.length) : new byte[0], PAGE);
  }

  /** A copy of what programs see, all of it durable. */
  MemoryFiles copy() {
    var copy = new MemoryFiles();
    cachedNames.forEach((path, node) -> {
      var n = new Node();
      n.cached = node.cached.clone();
      n.durable = node.cached.clone();
      copy.cachedNames.put(path, n);
    });
    copy.namesAreDurable();
    return copy;
  }

  Map<Path, byte[]> contents() {
    var contents = new HashMap<Path, byte[]>();
    cachedNames.forEach((path, node) -> contents.put(path, node.cached));
    return contents;
  }

  void put(Path path, byte[] content) {
    Node node = cachedNames.computeIfAbsent(path, p -> new Node());
    node.cached = content;
    node.durable = content.clone();
    namesAreDurable();
  }

  void remove(Path path) {
    cachedNames.remove(path);
    namesAreDurable();
  }

  private void namesAreDurable() {
    pastNames.clear();
    namesChanged();
  }

  private void namesChanged() {
    pastNames.add(new TreeMap<>(cachedNames));
  }

  private boolean fails() {
    operations++;
    if (failed) {
      return true;
    }
    failed = operations == failAt;
    return failed;
  }

  private void operation(String what) throws IOException {
    if (fails()) {
      throw new IOException("injected: " + what);
    }
  }

  @Override
  public void makeDirectories(Path directory) {}

  @Override
  public void makeDirectory(Path directory) {}

  @Override
  public List<Path> list(Path directory) {
    return cachedNames.keySet().stream()
        .filter(p -> directory.equals(p.getParent()))
        .sorted()
        .toList();
  }

  @Override
  public OpenFile create(Path file) throws IOException {
    operation("create " + file);
    if (cachedNames.containsKey(file)) {
      throw new FileAlreadyExistsException(file.toString());
    }
    cachedNames.put(file, new Node());
    namesChanged();
    return open(file, true);
  }

  @Override
  public OpenFile open(Path file, boolean writable) throws IOException {
    Node node = cachedNames.get(file);
    if (node == null) {
      throw new NoSuchFileException(file.toString());
    }
    return new Handle(node, file.toString());
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    operation("rename " + from);
    Node node = cachedNames.remove(from);
    if (node == null) {
      throw new FileNotFoundException(from.toString());
    }
    cachedNames.put(to, node);
    namesChanged();
  }

  @Override
  public void delete(Path file) throws IOException {
    operation("delete " + file);
    cachedNames.remove(file);
    namesChanged();
  }

  @Override
  public void deleteTree(Path directory) throws IOException {
    operation("delete " + directory);
    cachedNames.keySet().removeIf(file -> file.startsWith(directory));
    namesChanged();
  }

  @Override
  public boolean exists(Path file) {
    return cachedNames.containsKey(file);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    operation("sync directory");
    namesAreDurable();
  }

  @Override
  public long usableBytes(Path path) {
    return Long.MAX_VALUE;
  }

  @Override
  public long totalBytes(Path path) {
    return Long.MAX_VALUE;
  }

  @Override
  public long treeBytes(Path directory) {
    return cachedNames.entrySet().stream()
        .filter(file -> file.getKey().startsWith(directory))
        .mapToLong(file -> file.getValue().cached.length)
        .sum();
  }

  private final class Handle implements OpenFile {
    private final Node node;
    private final String name;

    Handle(Node node, String name) {
      this.node = node;
      this.name = name;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      boolean fail = fails();
      byte[] bytes = new byte[fail ? source.remaining() / 2 : source.remaining()];
      source.get(bytes);
      int end = (int) position + bytes.length;
      byte[] next = Arrays.copyOf(node.cached, Math.max(end, node.cached.length));
      System.arraycopy(bytes, 0, next, (int) position, bytes.length);
      node.cached = next;
      node.dirty.set((int) position / PAGE, Math.ceilDiv(end, PAGE));
      if (fail) {
        throw new IOException("injected: No space left on device: " + name);
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      if (failingReads > 0) {
        failingReads--;
        throw new IOException("injected: Input/output error");
      }
      int count = (int) Math.clamp(node.cached.length - position, 0, target.remaining());
      if (count > 0) {
        int bad = node.bad.nextSetBit((int) position / PAGE);
        int good = bad < 0 ? count : Math.clamp((long) bad * PAGE - position, 0, count);
        target.put(node.cached, (int) position, good);
        if (good < count) {
          throw new IOException("injected: Input/output error");
        }
      }
      return count;
    }

    @Override
    public long size() {
      return node.cached.length;
    }

    @Override
    public void truncate(long size) throws IOException {
      operation("truncate " + name);
      node.dirty.set((int) size / PAGE, Math.max((int) size, node.cached.length) / PAGE + 1);
      node.cached = Arrays.copyOf(node.cached, (int) size);
      node.bad.clear(Math.ceilDiv((int) size, PAGE), Integer.MAX_VALUE);
    }

    @Override
    public void sync() throws IOException {
      int[] pages = node.dirty.stream().toArray();
      if (!failed) {
        node.dirty.clear();
      }
      operation("sync " + name);
      node.durable = Arrays.copyOf(node.durable, node.cached.length);
      for (int page : pages) {
        int at = page * PAGE;
        if (at < node.cached.length) {
          int count = Math.min(PAGE, node.cached.length - at);
          System.arraycopy(node.cached, at, node.durable, at, count);
        }
      }
    }

    @Override
    public void close() {}
  }
}
