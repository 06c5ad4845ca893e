package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.follow.Records.Pair;
import io.vecraft.program.follow.Records.Write;
import io.vecraft.program.rest.ApiException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Makes records equal to their rows, and lists those for which that fails. A failure concerns only
 * the rows that share its cause.
 *
 * <p>A record whose new text cannot be embedded stays. If other fields have changed too, it is
 * stored without a vector, because those fields may decide who sees it.
 */
final class RecordWrites {
  private static final int REQUESTS = 4;

  final Pauses pauses = new Pauses();
  private final Records records;
  private final Refusals refusals;
  private final List<String> textFields;
  private final AtomicLong lastWrite = new AtomicLong();

  // Of the present call of write.
  private final Map<Key, Refusal> refused = new ConcurrentHashMap<>();
  private final Map<Key, Pair> outdated = new ConcurrentHashMap<>();

  RecordWrites(Records records, Refusals refusals, List<String> textFields) {
    this.records = records;
    this.refusals = refusals;
    this.textFields = textFields;
  }

  /** The timestamp of the newest write. */
  long lastWrite() {
    return lastWrite.get();
  }

  /**
   * @param changed the keys that the stream has named
   * @param erased keys whose records were erased if they are missing
   */
  void write(Map<Key, Row> rows, Set<Key> changed, Predicate<Key> erased, boolean isScanning) {
    refused.clear();
    outdated.clear();
    refused.putAll(Records.unfit(rows));
    Map<Key, Refusal> listed = refusals.listed(rows.keySet());
    Predicate<Key> staysErased =
        key ->
            !changed.contains(key)
                && !Row.ABSENT.equals(rows.get(key))
                && (erased.test(key)
                    || listed.getOrDefault(key, Refusal.WAITING).kind() == Refusal.Kind.ERASED);
    inParallel(
        rows,
        staysErased,
        keys -> {
          var byKind = new EnumMap<Write, List<Pair>>(Write.class);
          for (Pair pair :
              records.pairs(
                  keys, rows, isScanning || keys.stream().anyMatch(listed::containsKey))) {
            if (pair.record().isMissingNode() && staysErased.test(pair.key())) {
              refused.put(pair.key(), Refusal.ERASED);
            } else if (records.differs(pair)) {
              byKind.computeIfAbsent(records.kind(pair), _ -> new ArrayList<>()).add(pair);
            }
          }
          byKind.forEach(this::send);
        });
    refusals.replace(listed, refused);
    // Only now: after a crash, it is the list that has the missing vectors made.
    Map<Key, Refusal> before = Map.copyOf(refused);
    inParallel(
        outdated.values().stream().collect(Collectors.toMap(Pair::key, Pair::row)),
        _ -> false,
        keys ->
            send(
                Write.WITHOUT_VECTOR,
                keys.stream().map(key -> Objects.requireNonNull(outdated.get(key))).toList()));
    refusals.replace(before, refused);
  }

  private void inParallel(
      Map<Key, Row> rows, Predicate<Key> staysErased, Consumer<List<Key>> work) {
    records.calls.throttled.clear();
    var requests = new ArrayList<Future<?>>();
    // Closing waits for all of them, so no write is in flight when a failure is reported.
    try (ExecutorService threads =
        Executors.newFixedThreadPool(REQUESTS, Thread.ofVirtual().factory())) {
      for (List<Key> keys : records.batches(rows)) {
        requests.add(
            threads.submit(() -> {
              if (!withinRate(keys, work)) {
                keys.forEach(key ->
                    refused.put(key, staysErased.test(key) ? Refusal.ERASED : Refusal.WAITING));
              }
            }));
      }
    }
    for (Future<?> request : requests) {
      if (request.state() != Future.State.SUCCESS) {
        throw request.exceptionNow() instanceof RuntimeException known
            ? known
            : new IllegalStateException(request.exceptionNow());
      }
    }
  }

  /** Returns false if the tenant's rate limit leaves the work for later. */
  private boolean withinRate(List<Key> keys, Consumer<List<Key>> work) {
    String tenant = keys.getFirst().tenant();
    if (tenant != null && (pauses.holds(tenant) || records.calls.throttled.contains(tenant))) {
      return false;
    }
    long began = System.nanoTime();
    try {
      work.accept(keys);
      Optional.ofNullable(tenant).ifPresent(pauses::succeeded);
      return true;
    } catch (ApiException e) {
      if (tenant == null || !e.code().equals(Causes.RATE_LIMITED)) {
        throw e;
      }
      pauses.begin(tenant, e, began);
      return false;
    }
  }

  private void send(Write kind, List<Pair> pairs) {
    if (kind == Write.EMBED && pauses.holds(Pauses.EMBEDDING)) {
      pairs.forEach(pair -> refuse(pair, Refusal.WAITING));
      return;
    }
    long began = System.nanoTime();
    JsonNode results;
    try {
      results =
          records.calls.write(
              pairs.getFirst().key().tenant(),
              kind.operation(),
              pairs.stream().map(pair -> records.item(kind, pair)).toList());
    } catch (ApiException e) {
      if (Causes.isOfEmbedding(e)) {
        pauses.begin(Pauses.EMBEDDING, e, began);
        pairs.forEach(pair -> refuse(pair, Refusal.WAITING));
        return;
      }
      Refusal refusal = Causes.ofRow(e).filter(_ -> kind != Write.DELETE).orElseThrow(() -> e);
      // One row refuses the whole request.
      if (pairs.size() > 1) {
        Records.halves(pairs).forEach(half -> send(kind, half));
      } else {
        refuse(pairs.getFirst(), refusal);
      }
      return;
    }
    if (kind == Write.EMBED) {
      pauses.succeeded(Pauses.EMBEDDING);
    }
    for (int i = 0; i < pairs.size(); i++) {
      Pair pair = pairs.get(i);
      if (Records.isApplied(results.path(i))) {
        lastWrite.accumulateAndGet(results.path(i).path("version").asLong(), Math::max);
      } else if (kind == Write.PATCH) {
        // A patch that makes the record too large is a conflict too; an upsert names that.
        send(records.wholly(pair), List.of(pair));
      } else {
        throw new ApiException(
            409, "conflict", "another client has written the record " + pair.key(), "", "");
      }
    }
  }

  private void refuse(Pair pair, Refusal refusal) {
    refused.put(pair.key(), refusal);
    boolean waits = refusal.kind() == Refusal.Kind.WAITING;
    if (waits || refusal.kind() == Refusal.Kind.TEXT) {
      if (Records.isOutdated(pair, waits ? textFields : List.of())) {
        outdated.put(pair.key(), pair);
      }
    } else if (!pair.record().isMissingNode()) {
      send(Write.DELETE, List.of(pair));
    }
  }
}
