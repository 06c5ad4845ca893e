package io.vecraft.journal.archive;

import io.vecraft.journal.archive.store.ObjectStore;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.archive.store.StoreException.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A store in memory, one call of which fails: before anything is done, or after all of it. */
final class MemoryStore implements ObjectStore {
  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /** Whether an object may get another content, as in an erasure. */
  boolean replaces;

  final List<EarlierVersion> versions = new ArrayList<>();

  private int calls;
  private int failing;
  private boolean afterwards;
  private boolean refusesToDelete;
  private int refusals;

  /** The n-th call from now on fails; 0: none. */
  void fail(int call, boolean answerIsLost) {
    calls = 0;
    failing = call;
    afterwards = answerIsLost;
  }

  /** Whether the call that was to fail has been made. */
  boolean hasFailed() {
    return calls >= failing;
  }

  private synchronized <T> T call(Supplier<T> action) {
    boolean fails = ++calls == failing;
    if (fails && !afterwards) {
      throw new StoreException(Kind.UNAVAILABLE, "call " + calls + " fails");
    }
    T answer = action.get();
    if (fails) {
      throw new StoreException(Kind.UNAVAILABLE, "the answer to call " + calls + " is lost");
    }
    return answer;
  }

  @Override
  public void put(String name, byte[] content) {
    call(() -> {
      byte[] before = objects.putIfAbsent(name, content);
      if (replaces) {
        objects.put(name, content);
      } else if (before != null && !Arrays.equals(before, content)) {
        throw new AssertionError(name + " gets another content");
      }
      return true;
    });
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) {
    return call(() -> objects.putIfAbsent(name, content) == null);
  }

  @Override
  public byte[] get(String name) {
    return call(() -> {
      byte[] content = objects.get(name);
      if (content == null) {
        throw new StoreException(Kind.MISSING, name + " is missing");
      }
      return content.clone();
    });
  }

  @Override
  public List<String> list(String folder, String after, int limit) {
    return call(() ->
        below(folder)
            .filter(n -> n.indexOf('/') < 0 && n.compareTo(after) > 0)
            .limit(limit)
            .toList());
  }

  @Override
  public List<String> folders(String folder) {
    return call(() ->
        below(folder)
            .filter(n -> n.indexOf('/') > 0)
            .map(n -> n.substring(0, n.indexOf('/')))
            .distinct()
            .toList());
  }

  @Override
  public List<EarlierVersion> earlierVersions(String folder) {
    return List.copyOf(versions);
  }

  private Stream<String> below(String folder) {
    String prefix = folder + "/";
    return objects.keySet().stream()
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()));
  }

  /** From now on, as stores do that lock objects. */
  void refuseToDelete() {
    refusesToDelete = true;
  }

  /** How often that has happened. */
  int refusals() {
    return refusals;
  }

  @Override
  public void delete(String name) {
    if (refusesToDelete) {
      refusals++;
      throw new StoreException(Kind.REFUSED, name + " is locked");
    }
    call(() -> objects.remove(name));
  }

  @Override
  public void close() {
    // Its objects outlive a process.
  }

  @Override
  public String toString() {
    return "memory";
  }
}
