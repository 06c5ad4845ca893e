package io.vecraft.storage.checkpoint;

import io.vecraft.common.DurableFiles;
import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.memory.StoredFiles;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.TextPart;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a shard replica: the files of its checkpoint and of the one before, and the
 * manifests that name them; files that have not changed belong to both.
 *
 * <p>Files are never overwritten and a manifest is replaced as a whole, so that a crash at any
 * point leaves the checkpoint before. Not thread-safe.
 */
public final class ShardDirectory {
  private static final String DAMAGED = ".damaged";
  private static final String STAGED = ".new";
  private static final String INCOMING = ".incoming";
  private static final String SOURCE = ".source";
  private static final String CHILD = ".child";
  private static final String COLLECTION = "collection-";

  private static final Logger LOG = LoggerFactory.getLogger(ShardDirectory.class);

  private final Path node;
  private final Path collection;
  private final Path path;
  private final Path aside;
  private final ShardId shard;

  /** The directory of a shard below that of its node; not made yet. */
  public ShardDirectory(Path node, ShardId shard) {
    this(node, shard, "shard-" + shard.shard());
  }

  private ShardDirectory(Path node, ShardId shard, String name) {
    this.node = node.toAbsolutePath();
    this.collection = this.node.resolve(COLLECTION + shard.collectionId());
    this.path = collection.resolve(name);
    this.aside = collection.resolve(name + DAMAGED);
    this.shard = shard;
  }

  /** A directory beside this one for a checkpoint that {@link #adopt} may put in its place. */
  public ShardDirectory staged() {
    return new ShardDirectory(node, shard, path.getFileName() + STAGED);
  }

  /** A directory next to this one for the files of a checkpoint that another node sends. */
  public ShardDirectory incoming() {
    return new ShardDirectory(node, shard, path.getFileName() + INCOMING);
  }

  /** A directory next to this one for a copy of the shard that its children are made from. */
  public ShardDirectory source() {
    return new ShardDirectory(node, shard, path.getFileName() + SOURCE);
  }

  /** A directory next to this one for the first checkpoint of a child, while it is written. */
  public ShardDirectory forChild(ShardId child) {
    return new ShardDirectory(node, child, path.getFileName() + CHILD + child.shard());
  }

  /**
   * Puts a whole checkpoint in the place of what is here, which stays until then: it may be the
   * last copy of the shard.
   *
   * @param staged of {@link #staged()} or {@link #forChild}
   */
  public void adopt(ShardDirectory staged) throws IOException {
    remove(path);
    Files.move(staged.path, path, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(collection);
  }

  /** Where it is. */
  public Path path() {
    return path;
  }

  /**
   * The checkpoint that is there.
   *
   * @throws DamagedBlockException when the manifest is damaged or belongs to another shard
   * @throws UnsupportedFormatException when a newer program wrote it; the files must stay then
   */
  public Optional<Manifest> load() throws IOException {
    return load(path.resolve(Manifest.NAME));
  }

  /** The checkpoint before; empty if there is none or its manifest cannot be read. */
  public Optional<Manifest> loadPrevious() throws IOException {
    return loadPrevious(path);
  }

  private Optional<Manifest> loadPrevious(Path directory) throws IOException {
    try {
      return load(directory.resolve(Manifest.PREVIOUS));
    } catch (DamagedBlockException | UnsupportedFormatException e) {
      LOG.warn("the checkpoint before cannot be used: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private Optional<Manifest> load(Path file) throws IOException {
    byte[] bytes;
    try {
      bytes = read(file, true);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    Manifest manifest;
    try {
      manifest = Manifest.decode(bytes);
    } catch (UnsupportedFormatException e) {
      throw e;
    } catch (IOException e) {
      throw new DamagedBlockException(
          file, DamagedBlockException.WHOLE_FILE, String.valueOf(e.getMessage()));
    }
    if (!manifest.shard().equals(shard)) {
      throw new DamagedBlockException(
          file, DamagedBlockException.WHOLE_FILE, "it is of " + manifest.shard());
    }
    return Optional.of(manifest);
  }

  /** A read error that lasts is damage. A file that cannot be opened is not. */
  private static byte[] read(Path file, boolean mayRepeat) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (FileSystemException | ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      if (mayRepeat) {
        return read(file, false);
      }
      throw new DamagedBlockException(
          file, DamagedBlockException.WHOLE_FILE, "cannot be read: " + e.getMessage());
    }
  }

  /**
   * Creates the directory and that of its collection; the first commit syncs them. It fails without
   * the node's directory: recreating that would leave a part of a database where one was moved or
   * deleted.
   */
  public void create() throws IOException {
    if (!Files.isDirectory(path)) {
      createDirectory(collection);
      createDirectory(path);
    }
  }

  private static void createDirectory(Path directory) throws IOException {
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      // Another shard of the collection may have created it.
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
  }

  /**
   * Makes a checkpoint whose files are durable the one that counts, and removes what neither it nor
   * the one before needs.
   *
   * @param before the checkpoint that counted so far
   */
  public void commit(Manifest manifest, Optional<Manifest> before) throws IOException {
    commit(manifest, before, Set.of());
  }

  /** The same, leaving some files that a later checkpoint will name. */
  public void commit(Manifest manifest, Optional<Manifest> before, Set<String> spared)
      throws IOException {
    // The names of the new files must be durable before anything names them.
    DurableFiles.sync(path);
    if (before.isPresent()) {
      DurableFiles.write(path.resolve(Manifest.PREVIOUS), before.get().encode());
    } else {
      DurableFiles.sync(collection);
      DurableFiles.sync(node);
    }
    DurableFiles.write(path.resolve(Manifest.NAME), manifest.encode());
    removeAllBut(Optional.of(manifest), before, spared);
  }

  /**
   * Removes files that no checkpoint names: of older ones, or of one that was not finished.
   *
   * @param kept the checkpoint that counts
   * @param previous the one before
   */
  public void removeAllBut(Optional<Manifest> kept, Optional<Manifest> previous)
      throws IOException {
    removeAllBut(kept, previous, Set.of());
  }

  /** Removes all other files. */
  public void removeAllBut(Set<StoredFile> kept) throws IOException {
    removeAllBut(
        Optional.empty(),
        Optional.empty(),
        kept.stream().map(StoredFile::name).collect(Collectors.toSet()));
  }

  private void removeAllBut(
      Optional<Manifest> kept, Optional<Manifest> previous, Set<String> spared) throws IOException {
    for (Path file : allBut(kept, previous, spared)) {
      Files.deleteIfExists(file);
    }
  }

  /** A file that is not spared, and belongs to no stored checkpoint that passes a test. */
  public Optional<Path> fileBesides(Predicate<Manifest> accepted, Set<String> spared)
      throws IOException {
    return allBut(load().filter(accepted), loadPrevious().filter(accepted), spared).stream()
        .findFirst();
  }

  private List<Path> allBut(
      Optional<Manifest> kept, Optional<Manifest> previous, Set<String> spared) throws IOException {
    if (!Files.isDirectory(path)) {
      return List.of();
    }
    Set<String> names = new HashSet<>(spared);
    kept.ifPresent(manifest -> {
      names.add(Manifest.NAME);
      manifest.contents().all().stream().map(StoredFile::name).forEach(names::add);
    });
    previous.ifPresent(manifest -> {
      names.add(Manifest.PREVIOUS);
      manifest.contents().all().stream().map(StoredFile::name).forEach(names::add);
    });
    return list(path).stream()
        .filter(file -> !names.contains(String.valueOf(file.getFileName())))
        .toList();
  }

  /**
   * Removes the checkpoint before. Files that neither names stay: the next checkpoint may use them.
   */
  public void removePrevious(Manifest previous, Optional<Manifest> kept) throws IOException {
    Files.deleteIfExists(path.resolve(Manifest.PREVIOUS));
    Set<StoredFile> files = new HashSet<>(previous.contents().all());
    kept.ifPresent(manifest -> manifest.contents().all().forEach(files::remove));
    for (StoredFile file : files) {
      Files.deleteIfExists(path.resolve(file.name()));
    }
  }

  /**
   * Compares every file of a checkpoint with its checksums, reading all of it.
   *
   * @throws DamagedBlockException at the first that differs
   */
  public void verify(Manifest manifest) throws IOException {
    for (StoredFile file : manifest.contents().all()) {
      StoredFiles.verify(path, file);
    }
  }

  /**
   * Brings back the checkpoint before from files that were set aside, as {@link #take} does.
   *
   * @return what counts now; empty, with nothing in the directory, if there is no such checkpoint
   */
  public Optional<Manifest> restorePrevious() throws IOException {
    Optional<Manifest> previous = loadPrevious(aside);
    if (previous.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(take(aside, previous.get()));
    } catch (DamagedBlockException e) {
      LOG.warn("the checkpoint before is damaged as well: {}", e.getMessage());
      remove(path);
      return Optional.empty();
    }
  }

  /**
   * Copies a checkpoint from another directory, verifying all of it, and makes it the one that
   * counts here.
   *
   * @return what counts here: it lacks the text index if that is damaged
   * @throws DamagedBlockException if another part is damaged; the directory is then to be removed
   */
  public Manifest take(Path from, Manifest manifest) throws IOException {
    return take(from, manifest, Files::copy);
  }

  /** As {@link #take}, but it moves the files, so that the disk needs room for them only once. */
  public Manifest takeOver(Path from, Manifest manifest) throws IOException {
    return take(from, manifest, Files::move);
  }

  private interface Transfer {
    void transfer(Path from, Path to) throws IOException;
  }

  private Manifest take(Path from, Manifest manifest, Transfer transfer) throws IOException {
    remove(path);
    create();
    Manifest taken = manifest;
    for (StoredFile file : manifest.contents().all()) {
      try {
        copy(from, file, transfer);
      } catch (DamagedBlockException e) {
        if (!TextPart.isDamaged(manifest.contents(), e)) {
          throw e;
        }
        LOG.warn("the text index is left out of the copy and rebuilt: {}", e.getMessage());
        taken = manifest.with(TextPart.without(manifest.contents()));
      }
    }
    commit(taken, Optional.empty());
    return taken;
  }

  private void copy(Path from, StoredFile file, Transfer transfer) throws IOException {
    Path copy = path.resolve(file.name());
    try {
      transfer.transfer(from.resolve(file.name()), copy);
    } catch (NoSuchFileException e) {
      throw new DamagedBlockException(
          from.resolve(file.name()), DamagedBlockException.WHOLE_FILE, "is missing");
    }
    DurableFiles.sync(copy);
    // The copy, so that what was read is what is there.
    StoredFiles.verify(path, file);
  }

  /** Removes the files of a copy that did not succeed. */
  public void discard() throws IOException {
    remove(path);
  }

  /** Sets the files aside under another name; of several such sets the newest is kept. */
  public Optional<Path> setAside() throws IOException {
    if (!Files.isDirectory(path)) {
      return Optional.empty();
    }
    remove(aside);
    Files.move(path, aside, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(collection);
    return Optional.of(aside);
  }

  /** The directories of copies that are in progress, or that a crash has left. */
  public List<ShardDirectory> copies() throws IOException {
    Stream<ShardDirectory> own =
        Stream.of(staged(), staged().incoming(), source(), source().incoming());
    return Stream.concat(own, unfinishedChildren().stream())
        .filter(copy -> Files.isDirectory(copy.path))
        .toList();
  }

  /** The directories of {@link #forChild} that exist. Earlier releases gave theirs no number. */
  public List<ShardDirectory> unfinishedChildren() throws IOException {
    return ofCollection(node, shard.collectionId()).stream()
        .map(other -> String.valueOf(other.getFileName()))
        .filter(name -> name.startsWith(path.getFileName() + CHILD))
        .map(name -> new ShardDirectory(node, shard, name))
        .toList();
  }

  /** All that a node's directory has of a collection, by name. */
  public static List<Path> ofCollection(Path node, long id) throws IOException {
    try {
      return list(node.toAbsolutePath().resolve(COLLECTION + id)).stream().sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /** Keeps all deleted files of a collection from returning with a loss of power. */
  public static void syncDeletes(Path node, long id) throws IOException {
    for (Path shard : ofCollection(node, id)) {
      DurableFiles.syncFolder(shard);
    }
    DurableFiles.syncFolder(node.resolve(COLLECTION + id));
    DurableFiles.syncFolder(node);
  }

  public static boolean isQuarantined(Path directory) {
    return directory.toString().endsWith(DAMAGED);
  }

  /** Removes the directory of a shard that is no more. */
  public void remove() throws IOException {
    remove(path);
    remove(aside);
    for (ShardDirectory copy : copies()) {
      copy.discard();
    }
    if (Files.isDirectory(collection) && list(collection).isEmpty()) {
      Files.deleteIfExists(collection);
    }
  }

  /**
   * Removes what is below a node's directory of collections that are no more: a crash may have come
   * between a drop and the removal of its files.
   *
   * @param gone whether the collection of that id has been dropped
   */
  public static void removeCollections(Path node, LongPredicate gone) throws IOException {
    if (!Files.isDirectory(node)) {
      return;
    }
    for (Path directory : list(node)) {
      String name = String.valueOf(directory.getFileName());
      if (name.matches(COLLECTION + "\\d{1,18}")
          && gone.test(Long.parseLong(name.substring(COLLECTION.length())))) {
        for (Path shard : list(directory)) {
          remove(shard);
        }
        Files.delete(directory);
      }
    }
  }

  private static void remove(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      // A manifest that outlasted its files would look like damage.
      if (Files.deleteIfExists(directory.resolve(Manifest.NAME))) {
        DurableFiles.syncFolder(directory);
      }
      for (Path file : list(directory)) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(directory);
      DurableFiles.syncName(directory);
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
