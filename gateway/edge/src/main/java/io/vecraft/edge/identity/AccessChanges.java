package io.vecraft.edge.identity;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.edge.access.Change;
import io.vecraft.edge.access.Draft;
import io.vecraft.edge.access.HandOut;
import io.vecraft.edge.access.LastAdmin;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.call.Audit;
import io.vecraft.edge.call.Call;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.proto.journal.ExpectAccess;
import io.vecraft.proto.journal.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The one way to change roles, identities and keys. A request edits a copy of the newest state; the
 * difference is checked, and journaled as one record on the condition that access is still as it
 * was. Otherwise the request begins again. Calls block. Safe for concurrent use.
 */
final class AccessChanges {
  private static final int CHANGES_MAX = 2_000;
  private static final int BYTES_MAX = 4 << 20;

  /** No record has this stamp. */
  private static final long NEVER = -1;

  private final CollectionAdmin admin;
  private final CatalogSource catalogs;
  private final Authenticator authenticator;
  private final Audit audit;

  /** Changes at one gateway would only make each other begin again. */
  private final ReentrantLock turn = new ReentrantLock(true);

  AccessChanges(
      CollectionAdmin admin, CatalogSource catalogs, Authenticator authenticator, Audit audit) {
    this.admin = admin;
    this.catalogs = catalogs;
    this.authenticator = authenticator;
    this.audit = audit;
  }

  /**
   * What a request has done.
   *
   * @param changes none for the retry of a request that was carried out
   * @param state of access afterwards
   * @param stamp of its record, or of the catalog if it needed none
   */
  record Done(List<Change> changes, AccessState state, long stamp) {}

  /** The newest state. */
  AccessState state() {
    return catalogs.refresh().access();
  }

  /** What an edit would change, after all checks. */
  Done preview(Call call, Consumer<Draft> edit) {
    Catalog catalog = catalogs.refresh();
    return new Done(checked(call, catalog, edit), catalog.access(), catalog.stamp());
  }

  /**
   * Carries out an edit, which may run several times.
   *
   * @param request the name and the arguments of the call, by which a retry is recognised
   */
  Done commit(Call call, List<String> request, Consumer<Draft> edit) {
    awaitTurn(call);
    try {
      Catalog catalog = catalogs.refresh();
      if (call.idGiven() && catalog.featureLevel() >= FeatureLevels.ACCESS) {
        // The journal recognises a retry before it looks at the condition.
        OptionalLong first =
            admin.changeAccess(call.writeContext(), List.of(expect(NEVER)), request);
        if (first.isPresent()) {
          return new Done(List.of(), catalogs.current().access(), first.getAsLong());
        }
      }
      while (true) {
        Optional<Done> done = attempt(call, catalog, request, edit);
        if (done.isPresent()) {
          return done.get();
        }
        if (call.deadline().passed()) {
          throw busy();
        }
        catalog = catalogs.refresh();
      }
    } finally {
      turn.unlock();
    }
  }

  /** Appends one operation of the first feature level, which the journal checks by itself. */
  long append(Call call, Operation operation, List<String> request) {
    return admin
        .changeAccess(call.writeContext(), List.of(operation), request)
        .orElseThrow(AccessChanges::busy);
  }

  private Optional<Done> attempt(
      Call call, Catalog catalog, List<String> request, Consumer<Draft> edit) {
    List<Change> changes = checked(call, catalog, edit);
    if (changes.isEmpty()) {
      return Optional.of(new Done(changes, catalog.access(), catalog.stamp()));
    }
    var operations = new ArrayList<Operation>();
    changes.forEach(change -> operations.addAll(change.operations()));
    // A plain key is written as every release does it, and does not raise the level.
    if (catalog.featureLevel() >= FeatureLevels.ACCESS
        || operations.stream().anyMatch(o -> FeatureLevels.minimum(o) >= FeatureLevels.ACCESS)) {
      operations.addFirst(expect(catalog.access().stamp()));
    }
    OptionalLong stamp = admin.changeAccess(call.writeContext(), operations, request);
    if (stamp.isEmpty()) {
      return Optional.empty();
    }
    for (Change change : changes) {
      var details = new LinkedHashMap<>(change.fields());
      details.put("action", change.action());
      audit.changed(call, change.kind() + " " + change.name(), details);
    }
    return Optional.of(new Done(changes, catalogs.current().access(), stamp.getAsLong()));
  }

  private List<Change> checked(Call call, Catalog catalog, Consumer<Draft> edit) {
    // The caller may have lost rights that this gateway had not heard of.
    Principal giver = authenticator.current(call.principal());
    call.permit().requireStillAllowed(giver);
    var draft = new Draft(catalog.access(), call.owner().orElse(""), authenticator.nowMs());
    edit.accept(draft);
    HandOut.check(draft, giver);
    if (!authenticator.hasOtherAdmin()) {
      LastAdmin.check(draft);
    }
    List<Change> changes = draft.changes();
    long bytes =
        changes.stream()
            .flatMap(change -> change.operations().stream())
            .mapToLong(Operation::getSerializedSize)
            .sum();
    if (changes.size() > CHANGES_MAX || bytes > BYTES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "%d changes of %d bytes are over the limits of one request, %d and %d; make them in steps"
              .formatted(changes.size(), bytes, CHANGES_MAX, BYTES_MAX));
    }
    return changes;
  }

  private void awaitTurn(Call call) {
    try {
      if (!turn.tryLock(call.deadline().remainingNanos(), TimeUnit.NANOSECONDS)) {
        throw busy();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw busy();
    }
  }

  private static Operation expect(long stamp) {
    return Operation.newBuilder()
        .setExpectAccess(ExpectAccess.newBuilder().setStamp(stamp))
        .build();
  }

  private static VecraftException busy() {
    return new VecraftException(
        ErrorCode.UNAVAILABLE, "other changes of access took all the time of this one; try again");
  }
}
