package io.vecraft.program.cli.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import io.vecraft.journal.api.Tenants;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.cli.undo.UndoRecords.State;
import io.vecraft.program.cli.undo.UndoRecords.States;
import io.vecraft.program.cli.undo.UndoRequest.Write;
import io.vecraft.program.imports.engine.DefaultExpiry;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Decides what undoing a request means for each of its records, and writes nothing.
 *
 * <ol>
 *   <li>A timestamp belongs to one record of the journal. So an operation had an effect exactly if
 *       the version of its record differs between that timestamp and the one before.
 *   <li>A record is put back if nothing has written it since. One that an undo has brought back to
 *       what the request made of it counts too, so requests can be undone from the newest on.
 *   <li>A record that is as before the request needs nothing, so an undo can be repeated.
 * </ol>
 *
 * <p>Ids are held in memory; vectors and metadata only of one batch. For one thread.
 */
final class UndoPlan {
  /** So many of the largest records fit into the default limit of a body. */
  static final int BATCH = 250;

  private static final int HISTORY_CONCURRENCY = 8;

  private final RestClient api;
  private final UndoPast past;
  private final Optional<UndoArchive> archive;

  /** A collection of the running database, or one tenant of it. */
  record Target(
      long id,
      String name,
      long created,
      long embeddingSince,
      Optional<DefaultExpiry> expiry,
      Optional<String> tenant) {
    Target of(Optional<String> other) {
      return new Target(id, name, created, embeddingSince, expiry, other);
    }

    UndoRecords records(RestClient api) {
      return new UndoRecords(api.ofTenant(tenant), name, Set.of());
    }

    /** As a grant names it. */
    String label() {
      return name + tenant.map(own -> "/" + own).orElse("");
    }

    /** The records as an upsert has to give them, so that none gains a time of expiry. */
    States asWritten(States read) {
      return expiry.map(read::withoutDefault).orElse(read);
    }
  }

  /** What is to be done with a record. */
  enum Action {
    /** It was overwritten or patched. */
    RESTORE,
    /** It was deleted. */
    RECREATE,
    /** It was created. */
    DELETE,
    /** It is as before the request already. */
    AS_BEFORE,
    /** The request did not change it. */
    NO_EFFECT,
    /** It was changed or erased since, or its collection was dropped. */
    LEAVE;

    boolean writes() {
      return this == RESTORE || this == RECREATE || this == DELETE;
    }
  }

  /**
   * The decision about one record.
   *
   * @param stamp of the request's first change of it
   * @param version that it has now; 0 if it does not exist
   * @param reason why it is left; otherwise empty
   */
  record Step(
      Target collection, String id, Action action, long stamp, long version, String reason) {
    static final String CHANGED = "changed since";

    Step left(String why) {
      return new Step(collection, id, Action.LEAVE, stamp, version, why);
    }
  }

  /**
   * What the request did to a record. It writes one twice only if it was repeated.
   *
   * @param interrupted whether another request wrote the record in between
   */
  private record Effect(long first, long last, State before, State after, boolean interrupted) {
    Effect then(Effect next) {
      boolean between = interrupted || after.version() != next.before.version();
      return new Effect(first, next.last, before, next.after, between);
    }
  }

  /** A step, and the last change of the request if the database has no history to judge it by. */
  private record Decided(Step step, OptionalLong unknownSince) {}

  UndoPlan(RestClient api, UndoPast past, Optional<UndoArchive> archive) {
    this.api = api;
    this.past = past;
    this.archive = archive;
  }

  /** One step for each record that the writes name. */
  List<Step> of(List<Write> writes, UndoErasures erasures) {
    var existing = new HashMap<Long, Target>();
    var withTenancy = new HashSet<Long>();
    for (JsonNode c : api.get("/v1/collections").path("collections")) {
      long id = c.path("id").asLong();
      existing.put(
          id,
          new Target(
              id,
              c.path("name").asText(),
              c.path("created").asLong(),
              c.path("embedding_since").asLong(),
              DefaultExpiry.of(c),
              Optional.empty()));
      if (c.path("tenancy").asBoolean()) {
        withTenancy.add(id);
      }
    }
    if (writes.stream().noneMatch(write -> existing.containsKey(write.collection()))) {
      throw new UndoRefusal(
          ExitCodes.NOT_FOUND,
          "the collection that the request changed has been dropped since; get it back with vecraft"
              + " collection restore --to "
              + (writes.getFirst().stamp() - 1));
    }
    var stamps = new LinkedHashMap<Target, Map<String, List<Long>>>();
    var erased = new LinkedHashSet<Step>();
    for (Write write : writes) {
      long id = write.collection();
      Target collection =
          existing.getOrDefault(
              id, new Target(id, "#" + id, 0, 0, Optional.empty(), Optional.empty()));
      // Expiry deletes records of several tenants in one request.
      Optional<String> tenant =
          Optional.of(Tenants.tenantOf(write.record())).filter(_ -> withTenancy.contains(id));
      String record = tenant.isPresent() ? Tenants.idOf(write.record()) : write.record();
      if (erasures.cover(write)) {
        erased.add(new Step(collection.of(tenant), record, Action.LEAVE, 0, 0, "erased"));
        continue;
      }
      stamps
          .computeIfAbsent(collection.of(tenant), c -> new LinkedHashMap<>())
          .merge(
              record,
              List.of(write.stamp()),
              (some, more) -> Stream.concat(some.stream(), more.stream()).distinct().toList());
    }
    var steps = new ArrayList<Step>(erased);
    long records = stamps.values().stream().mapToLong(Map::size).sum();
    try (Progress progress = Progress.onStandardError("records read", OptionalLong.of(records))) {
      stamps.forEach((collection, ofRecords) ->
          steps.addAll(
              existing.containsKey(collection.id())
                  ? decide(collection, ofRecords, progress)
                  : dropped(collection, ofRecords.keySet())));
    }
    return steps;
  }

  private static List<Step> dropped(Target gone, Set<String> ids) {
    return ids.stream()
        .map(id -> new Step(gone, id, Action.LEAVE, 0, 0, "its collection was dropped"))
        .toList();
  }

  private List<Step> decide(Target collection, Map<String, List<Long>> stamps, Progress progress) {
    var together = new LinkedHashMap<List<Long>, List<String>>();
    stamps.forEach((id, when) -> together.computeIfAbsent(when, w -> new ArrayList<>()).add(id));
    var steps = new ArrayList<Step>();
    var unknownSince = new HashMap<String, Long>();
    together.forEach((when, ids) -> {
      for (List<String> batch : Lists.partition(ids, BATCH)) {
        for (Decided decided : decide(collection, batch, when)) {
          steps.add(decided.step());
          decided.unknownSince().ifPresent(last -> unknownSince.put(decided.step().id(), last));
        }
        progress.add(batch.size());
      }
    });
    if (!unknownSince.isEmpty()) {
      Set<String> written =
          archive.map(a -> a.upsertedAfter(collection, unknownSince)).orElse(unknownSince.keySet());
      steps.replaceAll(step -> written.contains(step.id()) ? step.left(Step.CHANGED) : step);
    }
    return steps;
  }

  private List<Decided> decide(Target collection, List<String> ids, List<Long> stamps) {
    var effects = new HashMap<String, Effect>();
    for (long stamp : stamps) {
      States before = past.at(collection, ids, stamp - 1);
      States after = past.at(collection, ids, stamp);
      for (String id : ids) {
        if (before.of(id).version() != after.of(id).version()) {
          var effect = new Effect(stamp, stamp, before.of(id), after.of(id), false);
          effects.merge(id, effect, Effect::then);
        }
      }
    }
    var database = collection.records(api);
    long present = database.now(ids.getFirst());
    States now = collection.asWritten(database.at(ids, present));
    return ids.stream()
        .gather(
            Gatherers.mapConcurrent(
                HISTORY_CONCURRENCY,
                (String id) -> {
                  Effect effect = effects.get(id);
                  return effect == null
                      ? known(new Step(collection, id, Action.NO_EFFECT, 0, 0, ""))
                      : decide(collection, id, effect, now.of(id), present);
                }))
        .toList();
  }

  private Decided decide(Target collection, String id, Effect effect, State now, long present) {
    Action action =
        !effect.before().exists() ? Action.DELETE : now.exists() ? Action.RESTORE : Action.RECREATE;
    var step = new Step(collection, id, action, effect.first(), now.version(), "");
    if (effect.before().isOutdated() && effect.before().text().isEmpty()) {
      return known(step.left("its vector is of an earlier embedding, and it has no text"));
    }
    if (now.version() == effect.last() && !effect.interrupted()) {
      return known(step);
    }
    if (now.hasContentOf(effect.before())) {
      return known(new Step(collection, id, Action.AS_BEFORE, effect.first(), now.version(), ""));
    }
    if (effect.interrupted() || !now.hasContentOf(effect.after())) {
      return known(step.left(Step.CHANGED));
    }
    // Only its history shows whether a missing record was created and deleted again since.
    Optional<JsonNode> last = collection.records(api).lastChange(id, present);
    if (last.isEmpty()) {
      return new Decided(step, OptionalLong.of(effect.last()));
    }
    boolean untouched =
        last.get().path("version").asLong() == effect.last()
            || UndoWriter.isUndo(last.get().path("request_id").asText());
    return known(untouched ? step : step.left(Step.CHANGED));
  }

  private static Decided known(Step step) {
    return new Decided(step, OptionalLong.empty());
  }
}
