package io.vecraft.edge.text;

import com.google.common.collect.Maps;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.coordinator.admin.FillTarget;
import io.vecraft.coordinator.admin.FillWriter;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.index.text.PassageSplitter;
import io.vecraft.inference.embedding.EmbeddingProvider;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.inference.model.EmbeddingWork;
import io.vecraft.journal.api.Standby;
import io.vecraft.journal.api.TextFields;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.StandbyProgress;
import io.vecraft.storage.read.RecordView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The filling of one {@link FillTarget}. Nothing of it is durable, because the shards know what is
 * missing. For one thread.
 *
 * <ol>
 *   <li>A pass fences the writes that were prepared without the standby, and counts what is
 *       missing. If nothing is, the standby is ready.
 *   <li>It reads the missing records of each shard in pages, embeds their texts and attaches them.
 *   <li>A record without a text, or whose text is refused, is left out. A pass that finds only such
 *       records is <i>blocked</i>.
 * </ol>
 */
final class VectorFill {
  private static final Logger LOG = LoggerFactory.getLogger(VectorFill.class);
  private static final int PAGE_RECORDS = 64;
  private static final long PAGE_BYTES = 1 << 20;

  /** The writes of users wait behind one such call at most. */
  private static final int TEXTS_PER_CALL = 64;

  private static final long CALL_MS = 120_000;
  private static final long PAUSE_MS = 250;
  private static final long PAUSE_MS_MAX = 30_000;
  private static final long REPORT_MS = 500;

  /**
   * From this pause on, a step has failed so often that the cause may be its record or its shard.
   */
  private static final long SKIP_PAUSE_MS = 2_000;

  private record Text(String text, PassageDraft draft) {}

  private final FillWriter writer;
  private final EmbeddingProviders providers;
  private final FillProgresses progresses;
  private final Limits limits;
  private final Executor interruptibly;

  private final Deque<Integer> shards = new ArrayDeque<>();
  private Optional<String> after = Optional.empty();
  private final SequencedMap<String, Text> page = new LinkedHashMap<>();
  private final Map<String, float[]> made = new HashMap<>();

  /** Whether the records of the page are embedded one by one, to find the one that is refused. */
  private boolean singly;

  /** A pass ends at an erasure, so that no erased text is sent to a provider later. */
  private long erasureStamp;

  private boolean attachedInPass;
  private String leftOut = "";
  private String failure = "";
  private long missing = -1;
  private long pending;
  private boolean blocked;
  private long pauseMs = PAUSE_MS;
  private Deadline pause = Deadline.afterMillis(0);
  private Deadline nextReport = Deadline.afterMillis(0);

  VectorFill(
      FillWriter writer,
      EmbeddingProviders providers,
      FillProgresses progresses,
      Limits limits,
      Executor interruptibly) {
    this.writer = writer;
    this.providers = providers;
    this.progresses = progresses;
    this.limits = limits;
    this.interruptibly = interruptibly;
  }

  /** Takes one step, and returns whether the next may follow at once. */
  boolean step(FillTarget target) {
    // A request that prepares the standby again removes the progress, and so asks for an attempt.
    // Nor does a record that is refused delay those that are written after it.
    long before = pending;
    pending = writer.pending(target);
    if (blocked && (pending > before || progresses.of(target).isEmpty())) {
      shards.clear();
      blocked = false;
      failure = "";
      pause = Deadline.afterMillis(0);
    }
    if (!pause.passed()) {
      return false;
    }
    List<Integer> serving =
        ShardSplits.serving(target.collection()).stream().map(ShardPlacement::getShard).toList();
    try {
      if (shards.isEmpty()
          || !serving.containsAll(shards)
          || target.collection().getErasureStamp() != erasureStamp) {
        beginPass(target, serving);
      } else if (page.isEmpty()) {
        read(target);
      } else {
        fill(target);
      }
    } catch (VecraftException e) {
      // After a change of the collection, the next step has its new state.
      fail(
          target,
          e.code() == ErrorCode.MOVED ? leftOut : e.reason(),
          e.code() == ErrorCode.INVALID_ARGUMENT);
      if (!target.isNew() && pauseMs >= SKIP_PAUSE_MS) {
        failure = e.reason();
        skip();
      }
      if (e.pauseMs() > TimeUnit.NANOSECONDS.toMillis(pause.remainingNanos())) {
        pause = Deadline.afterMillis(e.pauseMs());
      }
    }
    return true;
  }

  /** Leaves what keeps failing to the next pass, so that it does not hold up all other records. */
  private void skip() {
    if (page.isEmpty()) {
      shards.poll();
      after = Optional.empty();
    } else if (singly) {
      page.pollFirstEntry();
    }
    singly = true;
  }

  private long count(FillTarget target, int shard) {
    try {
      return writer.countMissing(target, shard);
    } catch (VecraftException e) {
      if (target.isNew()) {
        throw e;
      }
      // Reading the shard reports the error, when its turn comes.
      return 1;
    }
  }

  private void beginPass(FillTarget target, List<Integer> serving) {
    // The reported error may quote a text that is erased now.
    if (erasureStamp != target.collection().getErasureStamp()) {
      blocked = false;
      failure = "";
    }
    erasureStamp = target.collection().getErasureStamp();
    made.clear();
    shards.clear();
    page.clear();
    after = Optional.empty();
    attachedInPass = false;
    leftOut = "";
    if (missing < 0 && target.isNew()) {
      writer.fence(target.collection());
    }
    missing = serving.stream().mapToLong(shard -> count(target, shard)).sum();
    if (missing == 0) {
      finish(target);
      return;
    }
    shards.addAll(serving);
    if (!blocked) {
      report(target, failure);
    }
  }

  private void finish(FillTarget target) {
    pause = Deadline.afterMillis(PAUSE_MS);
    if (target.isNew()) {
      writer.markReady(target.collection());
      LOG.info(
          "the standby embedding of collection {} is ready",
          target.collection().getDefinition().getName());
    }
  }

  private void read(FillTarget target) {
    made.clear();
    singly = false;
    boolean isFirst = Standby.isFirst(target.collection().getDefinition());
    List<RecordView> records = writer.missing(target, shards.element(), after, PAGE_RECORDS);
    if (records.isEmpty()) {
      shards.remove();
      after = Optional.empty();
      if (shards.isEmpty() && !attachedInPass && !leftOut.isEmpty()) {
        fail(target, leftOut, true);
      } else if (shards.isEmpty() && !attachedInPass && isFirst) {
        finish(target);
      }
      return;
    }

    Deadline deadline = Deadline.afterMillis(CALL_MS);
    PassageSplitter splitter = providers.splitter(target.embedding().json(), deadline);
    long bytes = 0;
    for (RecordView record : records) {
      Optional<Text> text =
          StoredTexts.textIn(record.metadata())
              .map(found ->
                  new Text(
                      found,
                      new PassageDraft(
                          target.embedding(),
                          splitter,
                          found,
                          target.isNew()
                              ? NamedVector.getDefaultInstance()
                              : writer.earlierValue(target, shards.element(), record.id()),
                          deadline)));
      long size = text.map(found -> found.draft.bytes()).orElse(0L);
      bytes += size;
      if (bytes > PAGE_BYTES && !page.isEmpty()) {
        return;
      }
      after = Optional.of(record.id());
      if (text.isEmpty()) {
        if (!isFirst) {
          leaveOut(record.id(), "it has a vector, but no metadata.text");
        }
      } else if (size > limits.get(Limit.PASSAGE_BYTES)) {
        leaveOut(record.id(), "the vectors of its passages exceed --max-passage-bytes");
      } else {
        page.put(record.id(), text.get());
      }
    }
  }

  private void fill(FillTarget target) {
    Map<String, Text> some = singly ? Map.ofEntries(page.firstEntry()) : new LinkedHashMap<>(page);
    List<String> open =
        some.values().stream()
            .flatMap(text -> text.draft.missing().stream())
            .filter(part -> !made.containsKey(part))
            .distinct()
            .limit(TEXTS_PER_CALL)
            .toList();
    Map<String, Text> done =
        new LinkedHashMap<>(
            Maps.filterValues(some, text -> made.keySet().containsAll(text.draft.missing())));
    try {
      if (!done.isEmpty()) {
        attach(target, done);
      } else {
        interruptibly.execute(() -> embed(target, open));
      }
    } catch (VecraftException e) {
      if (!e.field().equals(Optional.of(TextFields.DEFAULT))
          && e.code() != ErrorCode.LIMIT_EXCEEDED) {
        throw e;
      }
      if (some.size() == 1) {
        leaveOut(page.pollFirstEntry().getKey(), e.reason());
      }
      singly = true;
    }
  }

  private void embed(FillTarget target, List<String> parts) {
    var work = new EmbeddingWork(parts.size());
    try {
      float[][] vectors =
          providers
              .provider(target.embedding().json())
              .orElseThrow()
              .embed(parts, EmbeddingProvider.Purpose.DOCUMENT, work, Deadline.afterMillis(CALL_MS))
              .vectors();
      for (int i = 0; i < vectors.length; i++) {
        made.put(parts.get(i), vectors[i]);
      }
    } catch (VecraftException e) {
      // A service that limits its rate may never answer all texts of a call.
      work.forEachDone((vector, i) -> made.put(parts.get(i), vector));
      throw e;
    }
  }

  private void attach(FillTarget target, Map<String, Text> some) {
    var values = new LinkedHashMap<String, FillWriter.Filled>();
    some.forEach((id, text) -> {
      NamedVector value = text.draft.value(made);
      VectorChecks.checkEmbedded(value, target.collection().getDefinition(), TextFields.DEFAULT);
      values.put(id, new FillWriter.Filled(text.text, value));
    });
    writer.attach(target, shards.element(), values);
    page.keySet().removeAll(values.keySet());
    missing = Math.max(0, missing - values.size());
    boolean hadFailed = pauseMs > PAUSE_MS;
    attachedInPass = true;
    failure = "";
    blocked = false;
    pauseMs = PAUSE_MS;
    if (hadFailed || nextReport.passed()) {
      report(target, leftOut);
    }
  }

  private void leaveOut(String id, String reason) {
    if (leftOut.isEmpty()) {
      leftOut =
          "record %s cannot be embedded: %s; change its text, remove its vector or delete it"
              .formatted(id, reason);
    }
  }

  private void fail(FillTarget target, String error, boolean needsUser) {
    if (pauseMs == PAUSE_MS) {
      // The error may name a record, which does not belong into a log.
      LOG.info(
          "the texts of collection {} are embedded later; its description has the cause",
          target.collection().getDefinition().getName());
    }
    blocked = needsUser;
    pause = Deadline.afterMillis(pauseMs);
    pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs);
    report(target, error);
  }

  private void report(FillTarget target, String error) {
    nextReport = Deadline.afterMillis(REPORT_MS);
    var progress = StandbyProgress.newBuilder().setError(error).setBlocked(blocked);
    progresses.put(target, (missing < 0 ? progress : progress.setMissing(missing)).build());
  }
}
