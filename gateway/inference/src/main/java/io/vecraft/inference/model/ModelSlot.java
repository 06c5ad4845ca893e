package io.vecraft.inference.model;

import com.google.common.base.Throwables;
import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One source of a model: its files as they were last seen, and at most one loaded model. Finding
 * the files is apart from loading them, so a digest is known without the memory of a model. Safe
 * for many threads.
 */
final class ModelSlot {
  private static final Logger LOG = LoggerFactory.getLogger(ModelSlot.class);
  private static final long SETTINGS_WAIT_MS = 3_000;
  private static final String LOADING = "it is being loaded";

  private final ModelSource source;
  private final HubSettings hub;
  private final ModelThreads threads;
  private final Job<Found> lookingInCache = new Job<>();
  private final Job<Found> looking = new Job<>();
  private final Job<SentenceModel> loading = new Job<>();
  private volatile String state = LOADING;
  private volatile @Nullable Found last;
  private volatile @Nullable SentenceModel model;

  /**
   * The files of the source.
   *
   * @param asked whether the hub could be asked, so that the settings are fit for a creation
   */
  record Found(ModelFiles files, Fingerprint fingerprint, boolean asked) {}

  ModelSlot(ModelSource source, HubSettings hub, ModelThreads threads) {
    this.source = source;
    this.hub = hub;
    this.threads = threads;
  }

  /** The model in memory, unless its weights were overwritten. */
  Optional<SentenceModel> loaded() {
    return Optional.ofNullable(model).filter(SentenceModel::isIntact);
  }

  /**
   * The files as they are now.
   *
   * @param network whether the hub is asked for what the cache does not know
   */
  Found find(boolean network, Deadline deadline) {
    Found known = last;
    if (known != null
        && source.folder().isEmpty()
        && (!network || (known.asked && known.files.settings().doubt().isEmpty()))
        && known.fingerprint.describes(known.files)) {
      return known;
    }
    return (network ? looking : lookingInCache).await(() -> look(network), deadline);
  }

  private Found look(boolean network) {
    RuntimeLibraries.load();
    try {
      ModelFiles files =
          ModelFiles.locate(
              source,
              network ? hub : hub.offline(),
              (url, bytes, total) ->
                  state =
                      "%s is being downloaded, %d of %d MB"
                          .formatted(url, bytes / 1_000_000, total / 1_000_000));
      state = LOADING;
      Fingerprint fingerprint =
          Optional.ofNullable(last)
              .map(Found::fingerprint)
              .filter(known -> known.describes(files))
              .orElseGet(() -> Fingerprint.of(files));
      var found = new Found(files, fingerprint, network);
      last = found;
      return found;
    } finally {
      state = LOADING;
    }
  }

  /** The model of those files. It replaces one that was loaded from others. */
  SentenceModel load(Found given, Deadline deadline) {
    Found found = withSettings(given);
    while (true) {
      Optional<SentenceModel> same = loaded().filter(known -> known.isOf(found.fingerprint));
      if (same.isPresent()) {
        if (found.asked) {
          same.get().configure(found.files.settings());
        }
        return same.get();
      }
      // A job that another request began may load other files; then this one follows it.
      loading.await(() -> replace(found), deadline);
    }
  }

  /** A stored collection needs no settings, but they show whether its own were guessed wrongly. */
  private Found withSettings(Found found) {
    if (found.asked || found.files.settings().doubt().isEmpty()) {
      return found;
    }
    try {
      Found asked = find(true, Deadline.afterMillis(SETTINGS_WAIT_MS));
      return asked.fingerprint.equals(found.fingerprint) ? asked : found;
    } catch (ModelException e) {
      return found;
    }
  }

  private SentenceModel replace(Found found) {
    var next = new SentenceModel(source.name(), found.files, found.fingerprint, threads);
    if (!found.fingerprint.describes(found.files)) {
      next.close();
      throw ModelException.temporary("its files changed while they were read: try again");
    }
    LOG.info("loaded model {} with digest {}", source.text(), next.digest());
    close();
    model = next;
    return next;
  }

  void closeIfChanged() {
    Found known = last;
    if (known != null && !known.fingerprint.describes(known.files)) {
      close();
    }
  }

  /** Frees the model, after the batches that have begun. */
  void close() {
    SentenceModel former = model;
    model = null;
    if (former != null) {
      former.close();
    }
  }

  /** Work that outlives a request, whose retry then finds it further on, or gets its result. */
  private final class Job<T> {
    /** Guarded by this. */
    private @Nullable CompletableFuture<T> running;

    T await(Supplier<T> work, Deadline deadline) {
      CompletableFuture<T> result = begin(work);
      try {
        T value = result.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        end(result);
        return value;
      } catch (ExecutionException e) {
        Throwable cause = e.getCause();
        Throwables.throwIfInstanceOf(cause == null ? e : cause, ModelException.class);
        throw new ModelException("it cannot be loaded: " + cause);
      } catch (TimeoutException e) {
        throw ModelException.temporary(state + ": try again");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw ModelException.temporary("the server is stopping");
      }
    }

    private synchronized CompletableFuture<T> begin(Supplier<T> work) {
      if (running == null || running.isCompletedExceptionally()) {
        running =
            CompletableFuture.supplyAsync(
                work, task -> Threads.startOnPlatform("model-load", task));
      }
      return running;
    }

    private synchronized void end(CompletableFuture<T> result) {
      if (result.equals(running)) {
        running = null;
      }
    }
  }
}
