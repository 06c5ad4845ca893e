package io.vecraft.coordinator.erasure;

import com.google.protobuf.ByteString;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.CollectionHistory;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReportErasure;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * What erasures need of SYSTEM and the catalog has forgotten. SYSTEM is never cut, and every call
 * reads it to its end first. The ids of erasures stay in the journal. Safe for concurrent use.
 */
final class ErasureLog {

  private static final int PULL_RECORDS = 1_000;
  private static final long PULL_BYTES = 4L << 20;

  private final JournalApi journal;

  // Guarded by this.
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final CollectionHistory collections = new CollectionHistory();
  private final NavigableSet<Long> dropped = new TreeSet<>();
  private final Set<Long> erased = new HashSet<>();
  private final Set<String> nodes = new TreeSet<>();
  private final Set<String> leaving = new HashSet<>();
  private long next = 1;

  /**
   * An erasure as it was last reported.
   *
   * @param digest of its request
   */
  record Entry(ErasureStatus status, long offset, ByteString digest, Reports reports) {}

  /** A collection with its present or last name. */
  record Namesake(long id, String name, boolean dropped) {}

  /** How often an erasure was reported, when last, and when its cleaning began. */
  record Reports(int count, long lastStamp, long cleaningStamp) {}

  ErasureLog(JournalApi journal) {
    this.journal = journal;
  }

  /** By id, in the order of the log. */
  synchronized Map<String, Entry> all() {
    readOn();
    return new LinkedHashMap<>(entries);
  }

  synchronized Optional<Entry> find(String id) {
    readOn();
    return Optional.ofNullable(entries.get(id));
  }

  /** The erasure with its ids, as the catalog has or had it. */
  PendingErasure whole(Entry entry) {
    Record record = pull(entry.offset(), 1).getRecords(0);
    Erase erase =
        record.getOperationsList().stream()
            .map(Operation::getErase)
            .filter(one -> one.getId().equals(entry.status().erase().getId()))
            .findFirst()
            .orElseThrow();
    return Erasures.begun(erase, record.getStamp()).toBuilder()
        .setCleaningStamp(entry.reports().cleaningStamp())
        .build();
  }

  /** The dropped collections that had a name last and are not erased, the newest first. */
  synchronized List<Long> dropped(String name) {
    readOn();
    return dropped.descendingSet().stream()
        .filter(id ->
            !erased.contains(id) && collections.name(id, Stamp.INFINITY).equals(Optional.of(name)))
        .toList();
  }

  /**
   * The collections that share a name with that of an erasure, are older than the erasure, and are
   * not erased as a whole. It does not read on.
   */
  synchronized List<Namesake> namesakes(Erase erase) {
    long stamp = erase.getUpTo() == 0 ? Stamp.INFINITY : erase.getUpTo();
    return collections.namesakes(erase.getCollectionId()).stream()
        .filter(id -> !erased.contains(id) && collections.name(id, stamp).isPresent())
        .map(this::namesake)
        .toList();
  }

  private Namesake namesake(long id) {
    return new Namesake(
        id, collections.name(id, Stamp.INFINITY).orElseThrow(), dropped.contains(id));
  }

  /** The storage nodes that have had a replica, and were not drained since. */
  synchronized Set<String> storageNodes() {
    readOn();
    return new TreeSet<>(nodes);
  }

  private void readOn() {
    PullResponse page;
    do {
      page = pull(next, PULL_RECORDS);
      for (Record record : page.getRecordsList()) {
        collections.add(record);
        record.getOperationsList().forEach(operation -> add(record, operation));
      }
      next = page.getNextOffset();
    } while (next <= page.getLastOffset());
  }

  private PullResponse pull(long from, int records) {
    return journal.pull(
        PullRequest.newBuilder()
            .setPartition(Partitions.SYSTEM)
            .setFromOffset(from)
            .setMaxRecords(records)
            .setMaxBytes(PULL_BYTES)
            .build());
  }

  private void add(Record record, Operation operation) {
    long stamp = record.getStamp();
    switch (operation.getKindCase()) {
      case ERASE -> {
        Erase erase = operation.getErase();
        entries.put(erase.getId(), begun(record, erase));
        if (erase.getScope() == EraseScope.ERASE_COLLECTION) {
          erased.add(erase.getCollectionId());
        }
      }
      case REPORT_ERASURE ->
          changePending(
              operation.getReportErasure().getId(),
              entry -> reported(entry, operation.getReportErasure(), stamp));
      case FINISH_ERASURE ->
          changePending(operation.getFinishErasure().getId(), entry -> finished(entry, stamp));
      case DROP_COLLECTION -> dropped.add(operation.getDropCollection().getCollectionId());
      case PLACE_REPLICAS ->
          operation.getPlaceReplicas().getReplicasList().stream()
              .map(ReplicaPlacement::getNode)
              .filter(node -> !leaving.contains(node))
              .forEach(nodes::add);
      case SET_NODE_LEAVING -> {
        String node = operation.getSetNodeLeaving().getNode();
        if (operation.getSetNodeLeaving().getLeaving()) {
          leaving.add(node);
          nodes.remove(node);
        } else {
          leaving.remove(node);
        }
      }
      default -> {}
    }
  }

  private void changePending(String id, UnaryOperator<Entry> change) {
    entries.computeIfPresent(
        id, (_, entry) -> entry.status().finishedStamp() == 0 ? change.apply(entry) : entry);
  }

  static ErasureStatus begun(Erase erase, long stamp, String principal) {
    PendingErasure begun = Erasures.begun(erase.toBuilder().clearIds().build(), stamp);
    List<ErasureFinding> unknown =
        ErasurePlace.NAMES.stream()
            .map(place -> ErasurePlace.waiting(begun, place, ErasurePlaces.NOT_INSPECTED))
            .toList();
    return new ErasureStatus(begun.getErase(), begun.getErase().getUpTo(), principal, 0, unknown);
  }

  private static Entry begun(Record record, Erase erase) {
    // A restore adds its erasures to the record of another request.
    String principal = erase.getUpTo() == 0 ? record.getPrincipal() : "";
    ErasureStatus status = begun(erase, record.getStamp(), principal);
    return new Entry(status, record.getOffset(), record.getRequestDigest(), new Reports(0, 0, 0));
  }

  private static Entry reported(Entry entry, ReportErasure report, long stamp) {
    long cleaning = entry.reports().cleaningStamp();
    var reports =
        new Reports(
            entry.reports().count() + 1,
            stamp,
            cleaning == 0 && report.getBeginsCleaning() ? stamp : cleaning);
    return new Entry(
        entry.status().with(report.getFindingsList()), entry.offset(), entry.digest(), reports);
  }

  private static Entry finished(Entry entry, long stamp) {
    ErasureStatus was = entry.status();
    var status = new ErasureStatus(was.erase(), was.stamp(), was.principal(), stamp, List.of());
    return new Entry(status, entry.offset(), entry.digest(), entry.reports());
  }
}
