package io.vecraft.edge.read;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.ChecksumRequestSpec;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.Read;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.read.TenantsSpec;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.proto.query.QueryForm;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts what reads take and whether they keep their promises: time by level, reads for which the
 * journal was asked first, bounded reads that exceeded their bound, answers older than their
 * session. As safe for concurrent use as what it stands in front of.
 */
public final class MeasuredReads implements QueryProcessor {
  private static final Set<ErrorCode> LATE =
      EnumSet.of(ErrorCode.STALENESS_EXCEEDED, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.UNAVAILABLE);
  private static final String AS_OF = "as_of";

  private final QueryProcessor query;
  private final Metrics.Timer seconds;
  private final Map<ConsistencyLevel, Metrics.Observer> byLevel =
      new EnumMap<>(ConsistencyLevel.class);
  private final Metrics.Counter syncs;
  private final Metrics.Counter stale;
  private final Metrics.Counter backwards;
  private final LongAdder batched = new LongAdder();

  /** In front of that. */
  public MeasuredReads(QueryProcessor query, Metrics metrics) {
    this.query = query;
    seconds =
        metrics.timer(
            "vecraft_gateway_read_seconds",
            "Time of a read, failed ones too, by level; of a batch of searches, per query",
            "level");
    syncs =
        metrics.counter(
            "vecraft_gateway_syncs_total",
            "Reads confirmed by a barrier of the journal, new or still valid, by outcome: done, failed",
            "outcome");
    stale =
        metrics.counter(
            "vecraft_gateway_staleness_violations_total",
            "Bounded reads that were not answered within their bound");
    backwards =
        metrics.counter(
            "vecraft_gateway_session_violations_total",
            "Answers older than what their session had seen; there should be none");
    metrics.counter(
        "vecraft_gateway_batch_queries_total",
        "Queries in batches of searches, failed ones too; a batch is one request",
        batched::sum);
    // Rules divide by these: they are there before the first.
    syncs.labels("done");
    syncs.labels("failed");
    stale.labels();
    backwards.labels();
    for (ConsistencyLevel level : ConsistencyLevel.values()) {
      byLevel.put(level, seconds.labels(text(level)));
    }
  }

  private static String text(ConsistencyLevel level) {
    return level.name().toLowerCase(Locale.ROOT);
  }

  private Metrics.Observer seconds(ReadOptions options) {
    return options.asOf().isPresent()
        ? seconds.labels(AS_OF)
        : Objects.requireNonNull(byLevel.get(options.level()));
  }

  @Override
  public <A> A read(Read<A> read) {
    if (!(read instanceof Read.OfRecords<?> records)
        || read instanceof TenantsSpec
        || read instanceof ChecksumRequestSpec) {
      return query.read(read);
    }
    ReadOptions options = records.options();
    // A batch counts with its time per query: the alerts on slow reads are about single ones.
    int queries = read instanceof QuerySpec spec ? Math.max(1, spec.trees().size()) : 1;
    if (read instanceof QuerySpec spec && spec.form() == QueryForm.PLAIN_BATCH) {
      batched.add(queries);
    }
    long began = System.nanoTime();
    try {
      A answer = query.read(read);
      answered(options, ((Read.Answer) answer).consistency());
      return answer;
    } catch (VecraftException e) {
      if (options.asOf().isEmpty() && !options.deadline().abandoned().getAsBoolean()) {
        failed(options, e.code());
      }
      throw e;
    } finally {
      seconds(options).observe((System.nanoTime() - began) / queries);
    }
  }

  /** An attempt without an answer is no read: the query is counted when it runs again. */
  @Override
  public Optional<QueryAnswer> atOnce(QuerySpec request) {
    long began = System.nanoTime();
    Optional<QueryAnswer> answer = query.atOnce(request);
    if (answer.isPresent()) {
      answered(request.options(), answer.get().consistency());
      seconds(request.options()).observe(System.nanoTime() - began);
    }
    return answer;
  }

  private void answered(ReadOptions options, ConsistencyInfo info) {
    if (info.syncPerformed()) {
      syncs.labels("done").run();
    }
    if (options.asOf().isPresent()) {
      return;
    }
    if (options.level() == ConsistencyLevel.BOUNDED
        && info.stalenessMs() > options.maxStalenessMs()) {
      stale.labels().run();
    }
    if (info.asOf() < options.sessionStamp()) {
      backwards.labels().run();
    }
  }

  private void failed(ReadOptions options, ErrorCode code) {
    if (LATE.contains(code) && options.level() != ConsistencyLevel.EVENTUAL) {
      syncs.labels("failed").run();
      if (options.level() == ConsistencyLevel.BOUNDED) {
        stale.labels().run();
      }
    }
  }
}
