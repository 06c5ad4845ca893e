package io.vecraft.journal.catalog;

import com.google.common.base.Suppliers;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Embed;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds and removes erased contents in journal records. A blank operation keeps its kind, id,
 * precondition and position, so conditions on its record are decided as before. Immutable.
 */
public final class Blanks {

  /**
   * The largest timeout of a request. For so long after an erasure, a gateway may still write the
   * whole record that it had read before, to embed the text of a patch.
   */
  private static final long REQUEST_MS_MAX = 3_600_000;

  private final Erasures erasures;
  private final Supplier<ListMultimap<Target, Erasures>> byTarget = Suppliers.memoize(this::index);

  private record Target(long collection, EraseScope scope, String name) {}

  private Blanks(Erasures erasures) {
    this.erasures = erasures;
  }

  public static Blanks of(Erasures erasures) {
    return new Blanks(erasures);
  }

  /** The record without erased contents, and then without its digest, which confirms guesses. */
  public Record blank(Record record) {
    return blank(record, _ -> false);
  }

  /** The same, but for some operations. */
  public Record blank(Record record, Predicate<Operation> spared) {
    Predicate<Operation> erased =
        operation -> isErased(operation, record.getStamp()) && !spared.test(operation);
    if (record.getOperationsList().stream().noneMatch(erased)) {
      return record;
    }
    Record.Builder blank = record.toBuilder().clearRequestDigest().clearOperations();
    record
        .getOperationsList()
        .forEach(one -> blank.addOperations(erased.test(one) ? withoutContents(one) : one));
    return blank.build();
  }

  /** The ids of the erasures of which a record still has something. */
  public Set<String> heldBy(Record record) {
    return record.getOperationsList().stream()
        .filter(one -> isErased(one, record.getStamp()))
        .filter(one -> !record.getRequestDigest().isEmpty() || !withoutContents(one).equals(one))
        .flatMap(one -> owners(one, source(one, record.getStamp())))
        .collect(Collectors.toSet());
  }

  private boolean isErased(Operation operation, long stamp) {
    return !operation.hasDelete() && erasures.covers(operation, source(operation, stamp));
  }

  /** An embedding is made of the text of its version, however late it is written. */
  private static long source(Operation operation, long stamp) {
    return operation.hasEmbed() ? operation.getEmbed().getIfVersion() : stamp;
  }

  private Stream<String> owners(Operation operation, long stamp) {
    long collection = operation.getCollectionId();
    String id = OperationEffect.id(operation);
    return Stream.of(
            new Target(collection, EraseScope.ERASE_RECORDS, id),
            new Target(collection, EraseScope.ERASE_TENANT, Tenants.tenantOf(id)),
            new Target(collection, EraseScope.ERASE_COLLECTION, ""))
        .flatMap(target -> byTarget.get().get(target).stream())
        .filter(one -> one.covers(operation, stamp))
        .map(one -> one.all().getFirst())
        // A client may send conditional writes for an erased version for ever.
        .filter(one ->
            one.getErase().getScope() == EraseScope.ERASE_COLLECTION
                || one.getCleaningStamp() == 0
                || stamp <= one.getCleaningStamp()
                || Stamp.millis(stamp) <= Stamp.millis(one.getErase().getUpTo()) + REQUEST_MS_MAX)
        .map(one -> one.getErase().getId());
  }

  private ListMultimap<Target, Erasures> index() {
    ListMultimap<Target, Erasures> index = ArrayListMultimap.create();
    for (PendingErasure erasure : erasures.all()) {
      Erase erase = erasure.getErase();
      Erasures alone = Erasures.of(List.of(erasure));
      List<String> names =
          switch (erase.getScope()) {
            case ERASE_RECORDS -> erase.getIdsList();
            case ERASE_TENANT -> List.of(erase.getTenant());
            case ERASE_COLLECTION, UNRECOGNIZED -> List.of("");
          };
      names.forEach(
          name -> index.put(new Target(erase.getCollectionId(), erase.getScope(), name), alone));
    }
    return index;
  }

  /** It names what stays, so a field that is added later is removed. */
  public static Operation withoutContents(Operation operation) {
    return switch (OperationEffect.of(operation)) {
      case UPSERT -> {
        Upsert upsert = operation.getUpsert();
        Upsert.Builder blank = Upsert.newBuilder().setId(upsert.getId());
        yield operation.toBuilder()
            .setUpsert(
                upsert.hasPrecondition() ? blank.setPrecondition(upsert.getPrecondition()) : blank)
            .build();
      }
      case PATCH -> {
        Patch patch = operation.getPatch();
        Patch.Builder blank =
            Patch.newBuilder()
                .setId(patch.getId())
                .setMetadataBytesMax(patch.getMetadataBytesMax());
        yield operation.toBuilder()
            .setPatch(
                patch.hasPrecondition() ? blank.setPrecondition(patch.getPrecondition()) : blank)
            .build();
      }
      case EMBED ->
          operation.toBuilder()
              .setEmbed(
                  Embed.newBuilder()
                      .setId(operation.getEmbed().getId())
                      .setIfVersion(operation.getEmbed().getIfVersion()))
              .build();
      case DELETE, NONE -> operation;
    };
  }
}
