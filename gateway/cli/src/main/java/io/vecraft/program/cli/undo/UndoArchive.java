package io.vecraft.program.cli.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.vecraft.common.CloseStack;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.archive.ArchivedJournal;
import io.vecraft.journal.archive.Changes;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.archive.RestorableMoments;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.cli.archive.PastServer;
import io.vecraft.program.cli.journal.JournalChanges;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.cli.undo.UndoRequest.Write;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.rest.RestClient;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an undo needs from the archive. It is not opened before the database lacks something. For
 * one thread.
 */
final class UndoArchive implements AutoCloseable {
  private final Past place;
  private final Path temporary;
  private final RestClient database;
  private final CloseStack servers = new CloseStack();
  private @Nullable RecoverablePoint point;
  private Optional<String> cluster;

  UndoArchive(Past place, Path temporary, RestClient database) {
    this.place = place;
    this.temporary = temporary;
    this.database = database;
    this.cluster = place.cluster();
  }

  private RecoverablePoint point() {
    if (point == null) {
      point = open();
    }
    return point;
  }

  /** Of several databases in the archive, the running one is meant. */
  private RecoverablePoint open() {
    try {
      return new Past(place.archive(), place.moment(), cluster).point();
    } catch (VecraftException e) {
      if (cluster.isPresent() || !e.field().equals(Optional.of("archive_cluster"))) {
        throw e;
      }
      cluster = Optional.of(database.get("/v1/cluster").path("cluster_id").asText());
      return open();
    }
  }

  /** The operations of a request. */
  List<Write> writes(String requestId) {
    return JournalChanges.find(point(), JournalChanges.ofRequest(requestId)).stream()
        .map(c ->
            new Write(
                c.stamp(),
                c.partition(),
                c.kind(),
                c.collectionId(),
                c.collection(),
                c.id(),
                c.principal()))
        .toList();
  }

  /**
   * Refuses an archive that ends before the timestamp or has a gap there: it may lack parts of the
   * request.
   */
  void requireReaches(long stamp) {
    Optional<String> problem = RestorableMoments.of(point()).problem(stamp);
    if (problem.isPresent()) {
      throw new UndoRefusal(
          ExitCodes.FAILURE, "parts of the request may be missing: " + problem.get());
    }
  }

  /** Replays a collection up to a timestamp, and returns its records. */
  UndoRecords replay(UndoPlan.Target collection, long stamp) {
    CollectionDefinition then =
        ArchivedJournal.at(point(), stamp)
            .catalog()
            .collection(collection.id())
            .filter(archived -> archived.getCreatedStamp() == collection.created())
            .map(CollectionState::getDefinition)
            .orElseThrow(() ->
                new UndoRefusal(
                    ExitCodes.FAILURE,
                    "the archive does not have collection %s of this database; check --from and --cluster"
                        .formatted(collection.name())));
    String name = then.getName();
    Set<String> dropped = droppedSince(collection, then);
    // A checkpoint may be compacted, and then lacks old versions and outcomes.
    var past =
        new Past(place.archive(), Long.toString(stamp), cluster, Optional.of(name))
            .withoutCheckpoints();
    try {
      return new UndoRecords(servers.add(PastServer.start(temporary, past)).api(), name, dropped);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The named vectors whose values the database no longer has. A name that was defined again may be
   * that of another model, and only the archive's definitions show this.
   */
  private Set<String> droppedSince(UndoPlan.Target collection, CollectionDefinition then) {
    JsonNode present = database.get(RestClient.path(collection.name())).path("vectors");
    CollectionDefinition newest =
        ArchivedJournal.at(point(), point().mark().stamp())
            .catalog()
            .collection(collection.id())
            .map(CollectionState::getDefinition)
            .orElse(then);
    return Maps.filterEntries(
            then.getVectorsMap(),
            v ->
                !present.has(v.getKey())
                    || !v.getValue().equals(newest.getVectorsMap().get(v.getKey())))
        .keySet();
  }

  /**
   * Those of some records that an upsert has named after a timestamp.
   *
   * @param since the timestamp, by the id of the record
   */
  Set<String> upsertedAfter(UndoPlan.Target collection, Map<String, Long> since) {
    String prefix = Tenants.storedId(collection.tenant(), "");
    long from = since.values().stream().min(Long::compare).orElse(Stamp.INFINITY);
    Optional<String> any = Optional.empty();
    var upserted = new HashSet<String>();
    try (Progress progress =
        Progress.onStandardError("objects", OptionalLong.of(Changes.objects(point())))) {
      Changes.scan(
          point(),
          new Changes.Filter(any, any, any, any, from, Stamp.INFINITY, Integer.MAX_VALUE),
          progress::add,
          change -> {
            if (change.collectionId() == collection.id()
                && change.kind().equals("upsert")
                && change.id().startsWith(prefix)) {
              String id = change.id().substring(prefix.length());
              if (change.stamp() > since.getOrDefault(id, Stamp.INFINITY)) {
                upserted.add(id);
              }
            }
          });
    }
    return upserted;
  }

  @Override
  public void close() {
    servers.close();
  }
}
