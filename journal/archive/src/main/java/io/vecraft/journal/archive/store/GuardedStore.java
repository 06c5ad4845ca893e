package io.vecraft.journal.archive.store;

import java.util.List;
import java.util.Optional;

/**
 * A store that is used only while a guard permits it.
 *
 * @param guard runs before each call, and throws to refuse it
 */
public record GuardedStore(ObjectStore store, Runnable guard) implements ObjectStore {
  private ObjectStore permitted() {
    guard.run();
    return store;
  }

  @Override
  public void put(String name, byte[] content) {
    permitted().put(name, content);
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) {
    return permitted().putIfAbsent(name, content);
  }

  @Override
  public byte[] get(String name) {
    return permitted().get(name);
  }

  @Override
  public List<String> list(String folder, String after, int limit) {
    return permitted().list(folder, after, limit);
  }

  @Override
  public List<String> folders(String folder) {
    return permitted().folders(folder);
  }

  @Override
  public void delete(String name) {
    permitted().delete(name);
  }

  @Override
  public List<String> unfinished(String folder) {
    return permitted().unfinished(folder);
  }

  @Override
  public List<EarlierVersion> earlierVersions(String folder) {
    return permitted().earlierVersions(folder);
  }

  @Override
  public Optional<String> key() {
    return permitted().key();
  }

  @Override
  public boolean rekey(String name, String key) {
    return permitted().rekey(name, key);
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
