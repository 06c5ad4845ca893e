package io.vecraft.edge.read;

import com.fasterxml.jackson.core.io.SerializedString;
import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.ChecksumRequestSpec;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.CountAnswer;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.coordinator.read.HistoryRequestSpec;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.Read;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.coordinator.read.TenantsSpec;
import io.vecraft.edge.audit.AuditKind;
import io.vecraft.edge.audit.AuditLevel;
import io.vecraft.edge.call.AuditRecorder;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.VersionView;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * The reads of one call, each recorded at the level of its collection before it is returned. A call
 * with several searches has an event for each.
 */
final class AuditedReads implements QueryProcessor {
  private static final int REQUEST_CHARS_MAX = 128 << 10;
  private static final int DIGEST_CHARS = 32;
  private static final SerializedString ID = new SerializedString("id");
  private static final SerializedString VERSION = new SerializedString("version");

  private final QueryProcessor query;
  private final ReadPath path;
  private final AuditRecorder recorder;
  private final Call call;

  /** Searches so far: a large batch is read in parts, one after the other. */
  private int rows;

  private record Result(String id, long version) {}

  /**
   * What one search or other read has returned; the results are a view, made when they are read.
   */
  private record Row(
      OptionalInt k, Optional<FilterNode> filter, long count, List<Result> results) {}

  AuditedReads(QueryProcessor query, ReadPath path, AuditRecorder recorder, Call call) {
    this.query = query;
    this.path = path;
    this.recorder = recorder;
    this.call = call;
  }

  @Override
  public <A> A read(Read<A> read) {
    if (!(read instanceof Read.OfRecords<?> request) || read instanceof ChecksumRequestSpec) {
      return query.read(read);
    }
    ReadPath.Audited before = path.audited(request.collection());
    A answer;
    try {
      answer = query.read(read);
    } catch (VecraftException e) {
      recordFailure(request.collection(), e);
      throw e;
    }
    Read.Answer shown = (Read.Answer) answer;
    ReadPath.Audited audited =
        shown
            .consistency()
            .source()
            .map(source -> path.audited(before, source))
            .orElseGet(() -> {
              // The collection may be dropped, or its alias moved, while it is read.
              ReadPath.Audited after = path.auditedIfFound(request.collection());
              return before.level().compareTo(after.level()) > 0 ? before : after;
            });
    record(audited, request, shown);
    return answer;
  }

  @Override
  public Optional<QueryAnswer> atOnce(QuerySpec request) {
    ReadPath.Audited before = path.audited(request.collection());
    Optional<QueryAnswer> answer = waits(before) ? Optional.empty() : query.atOnce(request);
    if (answer.isEmpty()) {
      return answer;
    }
    ReadPath.Audited audited =
        answer
            .get()
            .consistency()
            .source()
            .map(source -> path.audited(before, source))
            .orElse(before);
    if (waits(audited)) {
      return Optional.empty();
    }
    record(audited, request, answer.get());
    return answer;
  }

  /** Whether an answer has to wait for its event, which the thread of a connection must not. */
  private boolean waits(ReadPath.Audited audited) {
    return audited.level() != AuditLevel.ACCESS && recorder.isStrict();
  }

  private static List<Row> rows(Read.OfRecords<?> request, Read.Answer answer) {
    Optional<Filter> none = Optional.empty();
    return switch (request) {
      case QuerySpec spec -> {
        List<QueryPage> pages = ((QueryAnswer) answer).pages();
        var rows = new ArrayList<Row>(pages.size());
        for (int i = 0; i < pages.size(); i++) {
          rows.add(row(spec.trees().get(i), pages.get(i)));
        }
        yield rows;
      }
      case GetRequestSpec _ -> row(none, ((GetAnswer) answer).records());
      case ScrollRequestSpec scroll -> row(scroll.filter(), ((ScrollAnswer) answer).records());
      case CountRequestSpec count -> row(count.filter(), ((CountAnswer) answer).count(), List.of());
      case TenantsSpec _ -> row(none, ((TenantsAnswer) answer).tenants().size(), List.of());
      case HistoryRequestSpec history -> {
        List<VersionView> versions = ((HistoryAnswer) answer).versions();
        yield row(
            none,
            versions.size(),
            Lists.transform(versions, v -> new Result(history.id(), v.version())));
      }
      case ChecksumRequestSpec _ -> throw new IllegalArgumentException("checksums show no record");
    };
  }

  private static Row row(QueryTree tree, QueryPage page) {
    return new Row(
        OptionalInt.of(tree.getK()),
        tree.hasFilter() ? Optional.of(tree.getFilter()) : Optional.empty(),
        page.getHitsCount(),
        Lists.transform(
            page.getHitsList(),
            hit -> new Result(hit.getRecord().getId(), hit.getRecord().getVersion())));
  }

  private static List<Row> row(Optional<Filter> filter, List<RecordView> records) {
    return row(
        filter, records.size(), Lists.transform(records, r -> new Result(r.id(), r.version())));
  }

  private static List<Row> row(Optional<Filter> filter, long count, List<Result> results) {
    return List.of(new Row(OptionalInt.empty(), filter.map(WireFilters::toWire), count, results));
  }

  /** A read that fails has shown nothing, so it never waits for its event. */
  private void recordFailure(String collection, VecraftException e) {
    ReadPath.Audited audited = path.audited(collection);
    if (audited.level() != AuditLevel.ACCESS) {
      JsonOut event = recorder.event(AuditKind.READ, call, audited.collection(), e);
      var _ = recorder.read(call, withRequest(event));
    }
  }

  private void record(ReadPath.Audited audited, Read.OfRecords<?> request, Read.Answer answer) {
    if (audited.level() == AuditLevel.ACCESS) {
      return;
    }
    List<Row> shown = rows(request, answer);
    ConsistencyInfo consistency = answer.consistency();
    var added = new ArrayList<CompletableFuture<Boolean>>(shown.size());
    for (Row row : shown) {
      JsonOut event = recorder.event(AuditKind.READ, call, audited.collection(), null);
      if (rows > 0 || shown.size() > 1) {
        event.number("row", rows);
      }
      row.k().ifPresent(k -> event.number("k", k));
      event
          .text("filter_digest", row.filter().map(AuditedReads::digest))
          .text("consistency", consistency.levelAchieved().name().toLowerCase(Locale.ROOT))
          .stamp("as_of", consistency.asOf())
          .number("count", row.count());
      if (consistency.shardsAnswered() < consistency.shardsTotal()) {
        event.bool("partial", true);
      }
      if (audited.level() == AuditLevel.RESULTS) {
        event.array("results");
        for (Result result : row.results()) {
          event.object().name(ID).text(result.id());
          event.name(VERSION).stamp(result.version()).endObject();
        }
        event.endArray();
      }
      added.add(recorder.read(call, rows++ == 0 ? withRequest(event) : event));
    }
    recorder.requireIfStrict(call, added);
  }

  /** A long request is cut, or a caller could make its event too large to be written. */
  private JsonOut withRequest(JsonOut event) {
    String text = recorder.settings().queries() ? call.audit().requestText() : "";
    if (text.length() > REQUEST_CHARS_MAX) {
      return event.text("request", text.substring(0, REQUEST_CHARS_MAX)).bool("request_cut", true);
    }
    return text.isEmpty() ? event : event.text("request", text);
  }

  private static String digest(FilterNode filter) {
    return Hashing.sha256().hashBytes(filter.toByteArray()).toString().substring(0, DIGEST_CHARS);
  }
}
