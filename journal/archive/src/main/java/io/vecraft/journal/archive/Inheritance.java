package io.vecraft.journal.archive;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSortedSet;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.format.Inherited;
import io.vecraft.journal.archive.store.InheritingStore;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.proto.journal.RestorePoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the archive of a cluster whose journal begins with {@link JournalTails}. The archive
 * first refers to the earlier objects of the source, so that every new write can be restored at
 * once. The leader of SYSTEM then copies them, and deletes the reference.
 *
 * <p>Invariant: until then nothing deletes or rewrites an object of the archive, because a copy
 * would bring it back. Safe for concurrent use.
 */
public final class Inheritance implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Inheritance.class);

  /** Why a step has to wait. */
  static final String COPYING =
      "the archive is still copying the objects of the database that it was restored from";

  private static final Duration SOON = Duration.ofSeconds(5);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(15);

  /** A node that was paused while it wrote the reference may still complete that. */
  private static final Duration LATER = Duration.ofHours(1);

  private final RestorePoint restored;
  private final JournalApi journal;
  private final Supplier<ClusterArchive> opener;

  /** Opened once, because it keeps the list of objects. */
  private final Supplier<ClusterArchive> followed;

  private final Optional<List<Supplier<Archive>>> sources;
  private Optional<BackgroundLoop> loop = Optional.empty();
  private volatile boolean needsSource;
  private volatile Optional<String> problem = Optional.empty();
  private volatile boolean closed;

  /**
   * One that has not been started.
   *
   * @param journal with all partitions
   * @param sources the places that may have the source. Empty for a node of a pool: it is not given
   *     the source, and waits for another node
   */
  public Inheritance(
      RestorePoint restored,
      JournalApi journal,
      Supplier<ClusterArchive> opener,
      Optional<List<Supplier<Archive>>> sources) {
    this.restored = restored;
    this.journal = journal;
    this.opener = opener;
    this.followed = Suppliers.memoize(opener::get);
    this.sources = sources;
    this.needsSource = restored.getFirstOffsetsCount() > 0;
  }

  /** Opens the archive for its archiver, whose first object has to continue the inherited ones. */
  public ClusterArchive prepared() {
    ClusterArchive archive = opener.get();
    if (restored.getFirstOffsetsCount() == 0
        || archive.store().listed(archive.folder()).isPresent()
        || hasMark(archive)) {
      return archive;
    }
    Optional<BeforeTails> found =
        BeforeTails.find(
            sources.orElseThrow(() ->
                new VecraftException(
                    ErrorCode.UNAVAILABLE,
                    "the cluster's first journal nodes have not begun its archive yet")),
            restored,
            journal);
    found.flatMap(BeforeTails::base).ifPresent(archive::write);
    // An empty list lets the other nodes begin too. A full backup then heals the gap.
    Inherited list =
        found.map(BeforeTails::objects).orElse(new Inherited("", "", ImmutableSortedSet.of()));
    archive.store().putIfAbsent(archive.path(Inherited.NAME), list.write(archive.program()));
    return archive;
  }

  private static boolean hasMark(ClusterArchive archive) {
    return !archive.marks("", 1).isEmpty();
  }

  /**
   * Starts to follow the state of the copy.
   *
   * @param isResponsible whether this process is the one that copies
   * @param onLoss runs when the source has lacked objects, so that the archive has a gap
   */
  public synchronized Inheritance start(BooleanSupplier isResponsible, Runnable onLoss) {
    var started =
        new BackgroundLoop(
            "archive-inheritance",
            () -> problem.isPresent() ? AFTER_FAILURE : needsSource ? SOON : LATER,
            () -> run(isResponsible, onLoss));
    started.start().wake();
    loop = Optional.of(started);
    return this;
  }

  /** Runs once, and continues what an earlier run has begun. */
  void run(BooleanSupplier isResponsible, Runnable onLoss) {
    try {
      ClusterArchive archive = followed.get();
      boolean hasMark = hasMark(archive);
      Optional<Inherited> list = archive.store().listed(archive.folder());
      needsSource = list.isPresent() || (!hasMark && restored.getFirstOffsetsCount() > 0);
      if (list.isPresent() && hasMark && isResponsible.getAsBoolean()) {
        copy(archive, list.get(), isResponsible, onLoss);
      }
      problem = Optional.empty();
    } catch (StoreException | VecraftException e) {
      if (needsSource && problem.isEmpty()) {
        LOG.warn("the objects of the restored database are not copied: {}", e.getMessage());
      }
      problem = Optional.ofNullable(e.getMessage()).filter(_ -> needsSource);
    }
  }

  private void copy(
      ClusterArchive archive, Inherited list, BooleanSupplier isResponsible, Runnable onLoss) {
    InheritingStore store = archive.store();
    Map<String, Set<String>> present = new HashMap<>();
    int lost = 0;
    for (String object : list.objects()) {
      int slash = object.lastIndexOf('/');
      Set<String> neighbours =
          present.computeIfAbsent(
              object.substring(0, slash),
              folder -> Set.copyOf(store.own().list(archive.path(folder), "", Integer.MAX_VALUE)));
      if (closed || !isResponsible.getAsBoolean()) {
        return;
      }
      if (!neighbours.contains(object.substring(slash + 1))) {
        lost += copy(archive, list, object) ? 0 : 1;
        problem = Optional.empty();
      }
    }
    archive.deleteObject(Inherited.NAME);
    needsSource = false;
    if (lost > 0) {
      LOG.warn("{} objects were missing or damaged in {}/{}", lost, list.place(), list.folder());
      onLoss.run();
    } else if (!list.objects().isEmpty()) {
      LOG.info("the archive no longer needs {}/{}", list.place(), list.folder());
    }
  }

  /** Returns false if the source has lost it. */
  private static boolean copy(ClusterArchive archive, Inherited list, String object) {
    byte[] content;
    try {
      content = archive.store().ofSource(list, object);
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.MISSING) {
        throw e;
      }
      return false;
    }
    // An object that cannot be decrypted is read as an empty one.
    if (content.length > 0) {
      // A former leader must not replace what an erasure has rewritten since.
      archive.store().putIfAbsent(archive.path(object), content);
    }
    return content.length > 0;
  }

  /** Whether a restore from the archive still needs the folder of the source. */
  public boolean needsSource() {
    return needsSource;
  }

  /** Why the last attempt to copy has failed. */
  public Optional<String> problem() {
    return problem;
  }

  @Override
  public synchronized void close() {
    closed = true;
    loop.ifPresent(BackgroundLoop::stop);
  }
}
