package io.vecraft.index.text;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.lucene.store.BaseDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.NoLockFactory;

/**
 * Lucene's files in memory outside the heap. Nothing reaches the disk but through a checkpoint, so
 * a refresh costs no system calls and a crash leaves no files behind. Thread-safe.
 */
final class TextDirectory extends BaseDirectory {
  // Guarded by this.
  private final Map<String, TextFile> files = new TreeMap<>();
  private final Set<String> unfinished = new HashSet<>();
  private long temporaries;
  private long bytes;

  TextDirectory() {
    super(NoLockFactory.INSTANCE);
  }

  /** Takes over the caller's use of the file. */
  synchronized void put(String name, TextFile file) {
    bytes += file.data().byteSize();
    TextFile replaced = files.put(name, file);
    if (replaced != null) {
      forget(replaced);
    }
  }

  /** A file that the caller has to release. */
  synchronized TextFile retain(String name) throws IOException {
    return find(name).retain();
  }

  synchronized long bytes() {
    return bytes;
  }

  private TextFile find(String name) throws IOException {
    ensureOpen();
    TextFile file = files.get(name);
    if (file == null) {
      throw new NoSuchFileException(name);
    }
    return file;
  }

  private void forget(TextFile file) {
    bytes -= file.data().byteSize();
    file.release();
  }

  @Override
  public synchronized String[] listAll() {
    Set<String> names = new TreeSet<>(files.keySet());
    names.addAll(unfinished);
    return names.toArray(String[]::new);
  }

  @Override
  public synchronized void deleteFile(String name) throws IOException {
    if (!unfinished.remove(name)) {
      forget(find(name));
      files.remove(name);
    }
  }

  @Override
  public synchronized long fileLength(String name) throws IOException {
    return unfinished.contains(name) ? 0 : find(name).data().byteSize();
  }

  @Override
  public synchronized IndexOutput createOutput(String name, IOContext context) throws IOException {
    ensureOpen();
    if (files.containsKey(name) || !unfinished.add(name)) {
      throw new FileAlreadyExistsException(name);
    }
    return new TextOutput(name, file -> finished(name, file));
  }

  private synchronized void finished(String name, TextFile file) {
    if (unfinished.remove(name)) {
      put(name, file);
    } else {
      file.release();
    }
  }

  @Override
  public synchronized IndexOutput createTempOutput(String prefix, String suffix, IOContext context)
      throws IOException {
    return createOutput(getTempFileName(prefix, suffix, temporaries++), context);
  }

  @Override
  public synchronized void rename(String source, String target) throws IOException {
    put(target, retain(source));
    deleteFile(source);
  }

  @Override
  public IndexInput openInput(String name, IOContext context) throws IOException {
    TextFile file = retain(name);
    return new TextInput(name, file.data(), file);
  }

  @Override
  public void sync(Collection<String> names) {}

  @Override
  public void syncMetaData() {}

  @Override
  public Set<String> getPendingDeletions() {
    return Set.of();
  }

  /** Files that are being read stay until their readers are closed. */
  @Override
  public synchronized void close() {
    isOpen = false;
    files.values().forEach(this::forget);
    files.clear();
    unfinished.clear();
  }
}
