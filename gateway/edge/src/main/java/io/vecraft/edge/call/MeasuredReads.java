package io.vecraft.edge.call;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.ChecksumAnswer;
import io.vecraft.coordinator.read.ChecksumRequestSpec;
import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.CountAnswer;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.coordinator.read.HistoryRequestSpec;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.read.SearchAnswer;
import io.vecraft.coordinator.read.SearchManyAnswer;
import io.vecraft.coordinator.read.SearchManySpec;
import io.vecraft.coordinator.read.SearchRequestSpec;
import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.coordinator.read.TenantsSpec;
import io.vecraft.edge.metrics.Metrics;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;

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
      seconds.labels(text(level));
    }
  }

  private static String text(ConsistencyLevel level) {
    return level.name().toLowerCase(Locale.ROOT);
  }

  private static String level(ReadOptions options) {
    return options.asOf().isPresent() ? AS_OF : text(options.level());
  }

  private <T> T read(
      ReadOptions options, Supplier<T> call, Function<T, ConsistencyInfo> consistency) {
    return read(options, 1, call, consistency);
  }

  /** A batch counts with its time per query: the alerts on slow reads are about single ones. */
  private <T> T read(
      ReadOptions options,
      int queries,
      Supplier<T> call,
      Function<T, ConsistencyInfo> consistency) {
    boolean past = options.asOf().isPresent();
    long began = System.nanoTime();
    try {
      T answer = call.get();
      answered(options, consistency.apply(answer));
      return answer;
    } catch (VecraftException e) {
      if (!past) {
        failed(options, e.code());
      }
      throw e;
    } finally {
      seconds.labels(level(options)).observe((System.nanoTime() - began) / queries);
    }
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

  @Override
  public Optional<Supplier<SearchAnswer>> searchAtOnce(SearchRequestSpec request) {
    return query
        .searchAtOnce(request)
        .map(search -> () -> read(request.options(), search, SearchAnswer::consistency));
  }

  @Override
  public SearchAnswer search(SearchRequestSpec request) {
    return read(request.options(), () -> query.search(request), SearchAnswer::consistency);
  }

  @Override
  public SearchManyAnswer searchMany(SearchManySpec request) {
    int queries = request.searches().size();
    batched.add(queries);
    return read(
        request.options(), queries, () -> query.searchMany(request), SearchManyAnswer::consistency);
  }

  @Override
  public QueryAnswer query(QuerySpec request) {
    int queries = Math.max(1, request.trees().size());
    return read(request.options(), queries, () -> query.query(request), QueryAnswer::consistency);
  }

  /** An attempt without an answer is no read: the query is counted when it runs again. */
  @Override
  public Optional<QueryAnswer> queryAtOnce(QuerySpec request) {
    long began = System.nanoTime();
    Optional<QueryAnswer> answer = query.queryAtOnce(request);
    if (answer.isPresent()) {
      answered(request.options(), answer.get().consistency());
      seconds.labels(level(request.options())).observe(System.nanoTime() - began);
    }
    return answer;
  }

  @Override
  public GetAnswer get(GetRequestSpec request) {
    return read(request.options(), () -> query.get(request), GetAnswer::consistency);
  }

  @Override
  public ScrollAnswer scroll(ScrollRequestSpec request) {
    return read(request.options(), () -> query.scroll(request), ScrollAnswer::consistency);
  }

  @Override
  public CountAnswer count(CountRequestSpec request) {
    return read(request.options(), () -> query.count(request), CountAnswer::consistency);
  }

  @Override
  public TenantsAnswer tenants(TenantsSpec request) {
    return query.tenants(request);
  }

  @Override
  public ChecksumAnswer checksums(ChecksumRequestSpec request) {
    return query.checksums(request);
  }

  @Override
  public HistoryAnswer history(HistoryRequestSpec request) {
    return read(request.options(), () -> query.history(request), HistoryAnswer::consistency);
  }

  @Override
  public CollectionDescription describe(String collection, Deadline deadline) {
    return query.describe(collection, deadline);
  }

  @Override
  public List<CollectionDescription> list(Deadline deadline) {
    return query.list(deadline);
  }
}
