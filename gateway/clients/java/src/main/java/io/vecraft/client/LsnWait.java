package io.vecraft.client;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Polls the position that {@code vecraft follow} publishes, until it has reached an LSN. */
final class LsnWait {
  private static final Pattern LSN = Pattern.compile("(\\p{XDigit}{1,8})/(\\p{XDigit}{1,8})");
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(25, TimeUnit.MILLISECONDS);

  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private final AsyncOperations calls;
  private final Consumer<ResponseWarning> warnings;
  private final String collection;
  private final long wanted;
  private final long end;
  private @Nullable Object firstUpdate;

  LsnWait(
      AsyncOperations calls,
      Consumer<ResponseWarning> warnings,
      String collection,
      String lsn,
      Duration timeout) {
    this.calls = calls;
    this.warnings = warnings;
    this.collection = collection;
    wanted = parse(lsn);
    end = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
  }

  private static long parse(String lsn) {
    Matcher parts = LSN.matcher(lsn.strip());
    if (!parts.matches()) {
      throw Failure.invalid("lsn", "an LSN looks like 0/19B5B50");
    }
    return Long.parseLong(parts.group(1), 16) << 32 | Long.parseLong(parts.group(2), 16);
  }

  CompletableFuture<Long> start() {
    poll();
    return result;
  }

  private void poll() {
    var unused =
        calls
            .get(collection + "-follow", "position", Consistency.STRONG)
            .thenApply(StoredRecord::metadata)
            // A follower that is starting has no position yet.
            .exceptionallyCompose(failure ->
                failure.getCause() instanceof NotFoundException
                    ? CompletableFuture.completedFuture(new HashMap<>())
                    : CompletableFuture.failedFuture(failure))
            .thenAccept(this::decide)
            .handle((none, failure) -> failure != null && result.completeExceptionally(failure));
  }

  private void decide(Map<String, @Nullable Object> position) {
    boolean isCurrent = isCurrent(position);
    if (isCurrent
        && position.get("lsn") instanceof String lsn
        && Long.compareUnsigned(parse(lsn), wanted) >= 0) {
      if (position.get("refused") instanceof Long refused && refused > 0) {
        warnings.accept(
            new ResponseWarning(
                "rows_refused",
                "",
                "rows that %s has refused: %d; vecraft follow status lists them"
                    .formatted(collection, refused)));
      }
      result.complete(Long.parseLong(String.valueOf(position.get("as_of"))));
    } else if (System.nanoTime() - end >= 0) {
      throw Failure.local(
          Failure.TIMEOUT,
          "%s has not reached the LSN in time; its follower: %s"
              .formatted(
                  collection,
                  position.getOrDefault(
                      "problem",
                      isCurrent || isStopped(position)
                          ? position.getOrDefault("state", "none")
                          : "silent")));
    } else if (!result.isDone()) {
      LATER.execute(this::poll);
    }
  }

  /**
   * Only a running follower notices a failover, after which LSNs mean other commits. If this
   * machine's clock differs, the next heartbeat shows that it runs.
   */
  private boolean isCurrent(Map<String, @Nullable Object> position) {
    if (isStopped(position)) {
      return false;
    }
    if (!(position.get("valid_s") instanceof Long seconds)
        || !(position.get("updated") instanceof String updated)) {
      return true;
    }
    firstUpdate = firstUpdate == null ? updated : firstUpdate;
    return !updated.equals(firstUpdate)
        || Duration.between(Instant.parse(updated), Instant.now()).abs().toSeconds() < seconds;
  }

  private static boolean isStopped(Map<String, @Nullable Object> position) {
    return "stopped".equals(position.get("state"));
  }
}
