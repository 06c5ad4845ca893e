package io.vecraft.edge.lineage;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.Cost;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.coordinator.Allowance;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.audit.AuditKind;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Gate;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.read.HiddenContents;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Questions about the journal, and its size, for REST and gRPC alike. Calls block. Safe for
 * concurrent use.
 */
public final class Journals {
  private final Lineage lineage;
  private final CollectionAdmin admin;
  private final Supplier<Catalog> catalog;
  private final Authenticator keys;
  private final Gate subscriptions;

  public Journals(
      Lineage lineage,
      CollectionAdmin admin,
      Supplier<Catalog> catalog,
      Authenticator keys,
      InFlight inFlight) {
    this.lineage = lineage;
    this.admin = admin;
    this.catalog = catalog;
    this.keys = keys;
    this.subscriptions = inFlight.subscriptions();
  }

  /** What a request did, or a page of it, as far as the caller may read it. */
  public Lineage.RequestTrace operation(Call call, String requestId, Optional<Lineage.Page> page) {
    if (!CallFactory.isRequestId(requestId)) {
      throw Checks.invalid("a request id is 1 to 128 of A-Z a-z 0-9 . _ : -", "request_id");
    }
    BiPredicate<String, String> mayRead = call.permit().visibleRecords();
    Optional<String> tenant = call.permit().tenant();
    Predicate<Lineage.DecidedOperation> visible =
        o ->
            mayRead.test(o.collection(), o.tenant()) && tenant.map(o.tenant()::equals).orElse(true);
    CurrentRequest.takeTurn(Cost.of(Cost.Weight.LIGHT, "operation"), call.deadline());
    Lineage.RequestTrace trace =
        page.map(wanted -> lineage.operation(requestId, visible, wanted))
            .orElseGet(() -> lineage.operation(requestId, visible));
    if (trace.operations().isEmpty() && (tenant.isPresent() || !mayRead.test("", ""))) {
      // The error of an unknown request: the caller must not learn that this one exists.
      throw new VecraftException(
          ErrorCode.REQUEST_NOT_FOUND, "the journal knows no request " + requestId, "request_id");
    }
    return trace;
  }

  public StatusResponse status(Call call) {
    call.permit().checkCluster();
    return lineage.status();
  }

  /** The partitions in the lists for clients, who may fail on a role that they do not know. */
  public static List<PartitionStatus> listed(StatusResponse status) {
    return status.getPartitionsList().stream()
        .filter(partition -> partition.getPartition() != Partitions.AUDIT)
        .toList();
  }

  /** The partition of the audit log, once it exists. */
  public static Optional<PartitionStatus> audit(StatusResponse status) {
    return status.getPartitionsList().stream()
        .filter(partition -> partition.getPartition() == Partitions.AUDIT)
        .findFirst();
  }

  /**
   * Lets there be so many DATA partitions; those that are missing are made, then get shards of new
   * collections. Returns the stamp.
   *
   * @throws VecraftException as {@link CollectionAdmin#wantDataPartitions}
   */
  public long grow(Call call, int dataPartitions) {
    call.permit().checkCluster();
    return admin.wantDataPartitions(call.writeContext(), dataPartitions);
  }

  /**
   * Lets a partition have so many replicas in a pool of journal nodes; they are brought there, then
   * those that it had are deleted. Returns the stamp.
   *
   * @throws VecraftException as {@link CollectionAdmin#wantPartitionIn}
   */
  public long move(Call call, int partition, PartitionParams params) {
    call.permit().checkCluster();
    return admin.wantPartitionIn(call.writeContext(), partition, params.pool(), params.replicas());
  }

  /**
   * Where a partition is to be.
   *
   * @param replicas 0 for as many as the journal has nodes, in the shared pool
   */
  public record PartitionParams(String pool, int replicas) {}

  /**
   * Records of a partition from an offset on. The call gets a warning if they lack the contents of
   * records that its caller may not read.
   */
  public PullResponse records(Call call, int partition, long from, int limit) {
    call.permit().checkCluster();
    if (!catalog.get().partitionsWanted().all().contains(partition)) {
      throw new VecraftException(ErrorCode.NOT_FOUND, "no partition " + partition, "partition");
    }
    CurrentRequest.takeTurn(Cost.ofRecords(limit, true, "journal"), call.deadline());
    PullResponse page = lineage.records(partition, from, limit);
    call.audit()
        .shows(
            call,
            AuditKind.JOURNAL_READ,
            event ->
                event
                    .number("partition", partition)
                    .number("offset", from)
                    .number("count", page.getRecordsCount()));
    return call.principal().access().allows(Permission.RECORDS_READ) ? page : shown(call, page);
  }

  private PullResponse shown(Call call, PullResponse page) {
    PullResponse.Builder shown = page.toBuilder();
    for (Record.Builder record : shown.getRecordsBuilderList()) {
      for (int i = 0; i < record.getOperationsCount(); i++) {
        Operation operation = record.getOperations(i);
        if (HiddenContents.areIn(operation) && !mayRead(call, operation)) {
          record.setOperations(i, HiddenContents.of(operation));
          call.warnings().add(HiddenContents.warning("records", "some of these records"));
        }
      }
    }
    return shown.build();
  }

  private boolean mayRead(Call call, Operation write) {
    // Whether a dropped collection had tenants is not known, so it needs a right on all of them.
    String tenant =
        catalog
            .get()
            .collection(write.getCollectionId())
            .map(known ->
                known.getDefinition().getTenancy()
                    ? Tenants.tenantOf(OperationEffect.id(write))
                    : Allowance.NO_TENANT)
            .orElse(Allowance.EVERY_TENANT);
    return collection(write)
        .filter(name -> call.principal().access().readsAllOf(name, tenant))
        .isPresent();
  }

  /**
   * The name of the collection that an operation of {@link #records} concerns; if it has been
   * dropped, its last one.
   */
  public Optional<String> collection(Operation operation) {
    if (operation.hasCreateCollection()) {
      return Optional.of(operation.getCreateCollection().getDefinition().getName());
    }
    if (operation.hasAlterCollection()) {
      return Optional.of(operation.getAlterCollection().getDefinition().getName());
    }
    long id =
        operation.hasDropCollection()
            ? operation.getDropCollection().getCollectionId()
            : operation.getCollectionId();
    return id == 0 ? Optional.empty() : lineage.collectionName(id);
  }

  /**
   * Opens a tail of decided records; it counts as a subscription until it is closed, and fails with
   * {@code unauthenticated} once the caller's key has been revoked.
   *
   * @param collection only records that touch it
   */
  public Lineage.Tail tail(Call call, Optional<String> collection, long afterStamp) {
    call.permit().checkCollectionOrCluster(collection);
    Gate.Place place = subscriptions.enter(call.share(), 1);
    try {
      // A tail stays with the collection that an alias stands for now.
      Optional<String> behind = collection.map(name -> admin.aliases().getOrDefault(name, name));
      call.permit().checkCollectionOrCluster(behind);
      call.audit().shows(call, AuditKind.TAIL_OPENED, event -> {});
      Lineage.Tail tail = lineage.tail(behind, call.permit().tenant(), afterStamp);
      return new Guarded(
          tail, () -> call.permit().requireStillAllowed(keys.current(call.principal())), place);
    } catch (RuntimeException e) {
      place.close();
      throw e;
    }
  }

  /** A tail that checks before each answer, and gives back its place when it is closed. */
  private record Guarded(Lineage.Tail tail, Runnable check, Gate.Place place)
      implements Lineage.Tail {
    @Override
    public List<Lineage.DecidedRecord> next(Deadline deadline) {
      List<Lineage.DecidedRecord> records = tail.next(deadline);
      check.run();
      return records;
    }

    @Override
    public void close() {
      try (place) {
        tail.close();
      }
    }
  }
}
