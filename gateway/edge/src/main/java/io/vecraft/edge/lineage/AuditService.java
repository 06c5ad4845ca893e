package io.vecraft.edge.lineage;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.Cost;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.append.AuditPartition;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.audit.AuditExport;
import io.vecraft.edge.audit.AuditKind;
import io.vecraft.edge.audit.AuditQuery;
import io.vecraft.edge.audit.AuditScan;
import io.vecraft.edge.audit.AuditWriter;
import io.vecraft.edge.audit.EventPages;
import io.vecraft.edge.audit.ReverseScan;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.limits.Gate;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Identity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Questions to the audit log, for REST and gRPC alike. Calls block. Safe for concurrent use. */
public final class AuditService {
  /** A line is read, joined with others, and encoded. */
  private static final int LINE_COPIES = 3;

  private static final long PAGE_CHARS = 2 << 20;
  private static final int VALUE_CHARS_MAX = 1_024;
  private static final int READS_MAX = 1_000;
  private static final long FLUSH_MS = 5_000;
  private static final long STEP_MS = 30_000;

  /** How long an answer that has writes waits for its reads. */
  private static final long READS_MS = 10_000;

  private final AuditPartition partition;
  private final AuditWriter writer;
  private final CallFactory calls;
  private final Supplier<Catalog> catalog;
  private final Gate subscriptions;

  /** The parameters of a call by their names in REST. */
  public interface Parameters extends Function<String, Optional<String>> {}

  /**
   * Events as JSON, in the order that was asked for.
   *
   * @param cursor empty on the last page
   */
  public record Page(List<String> events, Optional<String> cursor) {}

  /**
   * What a request has written and read.
   *
   * @param reads its events as JSON
   * @param readsIncomplete whether there may be more: the limit is reached, or the log has failed
   */
  public record Operation(
      Lineage.RequestTrace trace, List<String> reads, boolean readsIncomplete) {}

  public AuditService(
      AuditPartition partition,
      AuditWriter writer,
      CallFactory calls,
      Supplier<Catalog> catalog,
      InFlight inFlight) {
    this.partition = partition;
    this.writer = writer;
    this.calls = calls;
    this.catalog = catalog;
    this.subscriptions = inFlight.subscriptions();
  }

  /** A page; it ends early when it is large, or has taken half of the call's time. */
  public Page page(Call call, Parameters parameters, int limit) {
    EventPages scan =
        isNewestFirst(parameters)
            ? ReverseScan.open(
                partition,
                begin(call, parameters, AuditKind.AUDIT_READ),
                parameters.apply("cursor"),
                call.deadline())
            : open(call, parameters, AuditKind.AUDIT_READ);
    CurrentRequest.takeTurn(Cost.ofRecords(limit, false, "audit"), call.deadline());
    List<String> lines = collect(scan, call, call.deadline(), limit, _ -> true);
    CurrentRequest.reserve(LINE_COPIES * lines.stream().mapToLong(String::length).sum());
    return new Page(lines, scan.cursor());
  }

  private static List<String> collect(
      EventPages scan, Call call, Deadline deadline, int limit, Predicate<String> wanted) {
    Deadline half = part(call, Long.MAX_VALUE);
    var events = new ArrayList<String>();
    long chars = 0;
    do {
      for (AuditScan.Event event : scan.next(limit - events.size(), deadline)) {
        if (wanted.test(event.line())) {
          events.add(event.line());
          chars += event.line().length();
        }
      }
    } while (!scan.isDone() && events.size() < limit && chars < PAGE_CHARS && !half.passed());
    return events;
  }

  /** Half of the time that a call has left, up to a limit. */
  private static Deadline part(Call call, long millisMax) {
    long left = TimeUnit.NANOSECONDS.toMillis(call.deadline().remainingNanos());
    return Deadline.afterMillis(Math.clamp(left / 2, 0, millisMax));
  }

  /** All events up to now, then the end line. The caller closes it. */
  public Lines export(Call call, Parameters parameters) {
    long millis = System.currentTimeMillis();
    var export = new AuditExport(open(call, parameters, AuditKind.AUDIT_READ), millis);
    return new Lines(
        call,
        () -> export.next().stream().map(line -> new AuditScan.Event(line, "")).toList(),
        export::isDone);
  }

  /** The events up to now, and then as they come. The caller closes it. */
  public Lines tail(Call call, Parameters parameters) {
    AuditScan scan = open(call, parameters, AuditKind.TAIL_OPENED);
    return new Lines(
        call, () -> scan.next(Integer.MAX_VALUE, Deadline.afterMillis(STEP_MS)), scan::isDone);
  }

  /** A stream, which counts as a subscription and ends with its caller's right. For one thread. */
  public final class Lines implements AutoCloseable {
    private final Call call;
    private final Supplier<List<AuditScan.Event>> next;
    private final BooleanSupplier done;
    private final Gate.Place place;

    private Lines(Call call, Supplier<List<AuditScan.Event>> next, BooleanSupplier done) {
      this.call = call;
      this.next = next;
      this.done = done;
      this.place = subscriptions.enter(call.share(), 1);
    }

    /** The next lines; after a short wait there may be none. */
    public List<AuditScan.Event> next() {
      List<AuditScan.Event> lines = next.get();
      calls.requireValid(call);
      CurrentRequest.keep(
          LINE_COPIES * lines.stream().mapToLong(event -> event.line().length()).sum());
      return lines;
    }

    public boolean isDone() {
      return done.getAsBoolean();
    }

    @Override
    public void close() {
      place.close();
    }
  }

  private static boolean isNewestFirst(Parameters parameters) {
    return parameters.apply("order").equals(Optional.of("newest"));
  }

  private AuditScan open(Call call, Parameters parameters, AuditKind kind) {
    AuditQuery query = begin(call, parameters, kind);
    if (parameters.apply("order").filter(order -> !order.equals("oldest")).isPresent()) {
      throw Checks.invalid("order is oldest, or for a page also newest", "order");
    }
    boolean follow = kind == AuditKind.TAIL_OPENED;
    return AuditScan.open(partition, query, parameters.apply("cursor"), follow, call.deadline());
  }

  /** Checks and records the question. */
  private AuditQuery begin(Call call, Parameters parameters, AuditKind kind) {
    call.permit().checkCluster();
    AuditQuery query = query(parameters);
    if (writer.isWritable()) {
      partition.begin(call.deadline());
    }
    call.audit().shows(call, kind, event -> query.describe(event.object("conditions")));
    // What this gateway has answered before is in the result, if the journal takes writes.
    writer.flush(part(call, FLUSH_MS));
    return query;
  }

  private AuditQuery query(Parameters parameters) {
    var conditions = new HashMap<String, String>();
    for (String name : AuditQuery.CONDITIONS) {
      parameters.apply(name).ifPresent(value -> conditions.put(name, condition(name, value)));
    }
    OptionalLong from = millis(parameters, "from");
    OptionalLong to = millis(parameters, "to");
    if (from.orElse(0) > to.orElse(Long.MAX_VALUE)) {
      throw Checks.invalid("from is after to", "from");
    }
    return new AuditQuery(conditions, from, to);
  }

  private String condition(String name, String value) {
    if (value.isEmpty() || value.length() > VALUE_CHARS_MAX) {
      throw Checks.invalid("1 to " + VALUE_CHARS_MAX + " characters are needed", name);
    }
    if (name.equals("kind") && !AuditKind.texts().contains(value)) {
      throw Checks.invalid("one of " + String.join(", ", AuditKind.texts()) + " is needed", name);
    }
    Identity user =
        name.equals("principal") ? catalog.get().access().identities().get(value) : null;
    return user == null || user.getKind() != Identity.Kind.USER ? value : user.getPrincipal();
  }

  private static OptionalLong millis(Parameters parameters, String name) {
    return parameters.apply(name).stream()
        .mapToLong(text -> Stamp.millis(StampText.parse(text, name)))
        .findFirst();
  }

  /**
   * Adds the reads of a request to its writes. A caller without {@code audit.read} gets only those
   * that it has made itself, with the same credential, where it may read the history.
   *
   * @param writes fails with {@code request_not_found} if the caller may see none
   */
  public Operation operation(
      Call call, String requestId, boolean isFirstPage, Supplier<Lineage.RequestTrace> writes) {
    Lineage.RequestTrace trace;
    try {
      trace = writes.get();
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.REQUEST_NOT_FOUND || !isFirstPage) {
        throw e;
      }
      return ofReadsAlone(call, requestId, e);
    }
    try {
      return isFirstPage
          ? withReads(call, trace, part(call, READS_MS))
          : new Operation(trace, List.of(), false);
    } catch (VecraftException e) {
      // The answer about writes never depends on the audit log.
      return new Operation(trace, List.of(), true);
    }
  }

  private Operation ofReadsAlone(Call call, String requestId, VecraftException notFound) {
    var none = new Lineage.RequestTrace(requestId, "", "", List.of(), Optional.empty());
    Operation found = withReads(call, none, call.deadline());
    if (found.reads().isEmpty()) {
      throw found.readsIncomplete()
          ? new VecraftException(
              ErrorCode.DEADLINE_EXCEEDED, "the audit log was not searched in time")
          : notFound;
    }
    JsonNode first = AuditQuery.parse(found.reads().getFirst());
    var trace =
        new Lineage.RequestTrace(
            requestId,
            first.path("principal").asText(),
            first.path("trace_id").asText(),
            List.of(),
            Optional.empty());
    return new Operation(trace, found.reads(), found.readsIncomplete());
  }

  private Operation withReads(Call call, Lineage.RequestTrace trace, Deadline deadline) {
    writer.flush(part(call, FLUSH_MS));
    if (!partition.hasBegun()) {
      return new Operation(trace, List.of(), false);
    }
    AuditQuery query = AuditQuery.ofReads(trace.requestId());
    AuditScan scan = AuditScan.open(partition, query, Optional.empty(), false, deadline);
    List<String> reads = collect(scan, call, deadline, READS_MAX, visible(call));
    if (!reads.isEmpty()) {
      call.audit()
          .shows(call, AuditKind.AUDIT_READ, event -> query.describe(event.object("conditions")));
    }
    return new Operation(trace, reads, !scan.isDone());
  }

  private static Predicate<String> visible(Call call) {
    if (call.principal().access().allows(Permission.AUDIT_READ)) {
      return line -> true;
    }
    BiPredicate<String, String> mayRead = call.permit().visibleRecords();
    return line -> {
      JsonNode event = AuditQuery.parse(line);
      return event.path("principal").asText().equals(call.principal().name())
          && event.path("credential").asText().equals(call.principal().credentialId())
          && mayRead.test(event.path("collection").asText(), event.path("tenant").asText());
    };
  }
}
