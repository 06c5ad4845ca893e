package io.vecraft.program.cli.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.cli.output.ModelDownloads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Answers from a folder of documents. Until its model is downloaded, the answers come from a
 * database of its words alone. Safe for concurrent use.
 */
final class ServedFiles implements StdioBridge.Server, AutoCloseable {
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Opening opening;
  private final ExecutorService download = Threads.executor("model-download");

  /** Answers share it, so that a folder is not closed under one of them. */
  private final ReadWriteLock use = new ReentrantReadWriteLock();

  private FollowedFolder folder;
  private boolean isClosed;
  private volatile String lack = "";

  /** Begins to follow the folder into the database of a model. */
  interface Opening {
    FollowedFolder open(Optional<ModelSource> model) throws IOException, InterruptedException;
  }

  ServedFiles(Optional<ModelSource> model, Opening opening)
      throws IOException, InterruptedException {
    this.opening = opening;
    Optional<ModelSource> present =
        model.filter(one -> LocalModels.isPresent(one, System.getenv()));
    this.folder = opening.open(present);
    if (model.isPresent() && present.isEmpty()) {
      lack = "The model is being downloaded; until then, only words are searched.";
      download.execute(() -> addModel(model.get()));
    }
  }

  private void addModel(ModelSource model) {
    try {
      while (!isDownloaded(model)) {
        Thread.sleep(RETRY);
      }
      FollowedFolder next = opening.open(Optional.of(model));
      boolean isRead = false;
      try {
        isRead = next.awaitFirstRun();
      } finally {
        if (!isRead) {
          next.close();
        }
      }
      if (!isRead) {
        throw new IOException("the folder could not be read for it");
      }
      replace(next);
    } catch (IOException | RuntimeException e) {
      report(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isDownloaded(ModelSource model) {
    try {
      ModelDownloads.prepare(model);
      return true;
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.EMBEDDING_UNAVAILABLE) {
        throw e;
      }
      report(e);
      return false;
    }
  }

  private void report(Exception failure) {
    String now = "Only words are searched, because the model fails: " + failure.getMessage();
    if (!now.equals(lack)) {
      System.err.println("warning: " + now);
    }
    lack = now;
  }

  private void replace(FollowedFolder next) throws IOException {
    use.writeLock().lock();
    try (FollowedFolder _ = isClosed ? next : folder) {
      folder = next;
      lack = "";
    } finally {
      use.writeLock().unlock();
    }
  }

  @Override
  public JsonNode answer(byte[] request) throws IOException, InterruptedException {
    use.readLock().lock();
    try {
      return FollowedFolder.noted(folder.answer(request), lack);
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public void close() throws IOException {
    download.shutdownNow();
    use.writeLock().lock();
    try {
      isClosed = true;
      folder.close();
    } finally {
      use.writeLock().unlock();
    }
  }
}
