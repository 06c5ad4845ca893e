package io.vecraft.coordinator.write;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.request.Batch;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.RecordIds;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.CollectionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes a {@link Batch}. All operations are checked, then each is written and acknowledged before
 * the next begins, which orders them on every shard. Safe for concurrent use.
 */
record OrderedWriter(
    CollectionRouter router,
    ItemOperations.Factory operations,
    ItemsWriter items,
    FilterWriter filtered) {
  /** More skipped records are not matched again: their ids would not fit into a filter. */
  private static final int IDS_MAX = 10_000;

  BatchAnswer write(WriteContext context, String name, Batch batch, ByteString digest) {
    List<Warning> warnings = check(context, name, batch);
    var parts = new Parts(context, digest);
    var wrote = new AtomicBoolean();
    var results = new ArrayList<BatchAnswer.Result>();
    for (Batch.Operation operation : batch.operations()) {
      int position = results.size();
      try {
        results.add(
            operation.kind().isByFilter()
                ? byFilter(context, name, batch, position, parts, wrote, warnings)
                : items.write(
                    new ItemsWriter.Request(
                        context,
                        name,
                        batch,
                        named(context, operation, position),
                        operation.filter(),
                        path(operation, position)),
                    parts,
                    () -> wrote.set(true)));
      } catch (VecraftException e) {
        boolean isJournaled = e.sessionStamp() > 0 && position == batch.operations().size() - 1;
        throw (wrote.get() ? partial(e, position) : e)
            .inSession(isJournaled ? Math.max(e.sessionStamp(), stamp(results)) : 0);
      }
      if (batch.stopAtMissing() && missesRecord(operation, results.getLast())) {
        break;
      }
    }
    long stamp = stamp(results);
    return new BatchAnswer(results, stamp, Math.max(stamp, context.sessionStamp()), warnings);
  }

  private static long stamp(List<BatchAnswer.Result> results) {
    return results.stream().mapToLong(BatchAnswer.Result::stamp).max().orElse(0);
  }

  private static boolean missesRecord(Batch.Operation operation, BatchAnswer.Result result) {
    return operation.kind() == Batch.Kind.PATCH
        && result.items().stream().anyMatch(r -> r.outcome() == ItemResult.Outcome.NOT_FOUND);
  }

  private static VecraftException partial(VecraftException cause, int position) {
    return new VecraftException(
        ErrorCode.OUTCOME_UNKNOWN,
        ("the batch has stopped in operation %d, and those before it are applied: %s; retry with"
                + " the same request id")
            .formatted(position, cause.reason()));
  }

  private static String path(Batch.Operation operation, int position) {
    return "operations[%d].%s".formatted(position, operation.field());
  }

  private static String filterPath(Batch.Operation operation, int position) {
    return switch (operation.kind()) {
      case DELETE_MATCHING -> path(operation, position);
      case PATCH_MATCHING -> path(operation, position) + "." + CheckedFilter.FIELD;
      case UPSERT, PATCH, DELETE -> "operations[%d].if_matches".formatted(position);
    };
  }

  private static List<? extends WriteItem> named(
      WriteContext context, Batch.Operation operation, int position) {
    WriteContext source = position == 0 ? context : context.part(position);
    var named = new ArrayList<WriteItem>(operation.items().size());
    for (WriteItem item : operation.items()) {
      named.add(
          item instanceof WriteItem.Upsert upsert && upsert.id().isEmpty()
              ? upsert.withId(RecordIds.make(source, named.size()))
              : item);
    }
    return named;
  }

  private List<Warning> check(WriteContext context, String name, Batch batch) {
    CollectionState known = router.find(context, name);
    try {
      return check(context, known, batch);
    } catch (VecraftException e) {
      // The definition that the items do not fit may be an old one.
      return check(context, router.newer(context, name, known).orElseThrow(() -> e), batch);
    }
  }

  private List<Warning> check(WriteContext context, CollectionState collection, Batch batch) {
    ItemOperations checks = operations.of(context, collection);
    var warnings = new ArrayList<Warning>();
    for (int position = 0; position < batch.operations().size(); position++) {
      Batch.Operation operation = batch.operations().get(position);
      String path = path(operation, position);
      String ofFilter = filterPath(operation, position);
      try {
        CheckedFilter.of(operation.filter(), collection)
            .warnings()
            .forEach(w -> warnings.add(new Warning(w.code(), ofFilter, w.message())));
      } catch (VecraftException e) {
        throw e.about(ofFilter);
      }
      if (operation.kind() == Batch.Kind.PATCH_MATCHING) {
        WriteItem.Patch change = change(operation);
        FilterWriter.requireNoValues(change, path + ".vectors");
        checks.check(change.of("any", Condition.NONE), path);
        continue;
      }
      WriteValidation.checkIds(operation.items(), path);
      // These are checked as a whole when they are written, and nothing is written before them.
      boolean checksItself =
          position == 0 && operation.kind() == Batch.Kind.UPSERT && operation.filter().isEmpty();
      for (int i = 0; !checksItself && i < operation.items().size(); i++) {
        checks.check(operation.items().get(i), path + "[" + i + "]");
      }
    }
    return warnings;
  }

  private static WriteItem.Patch change(Batch.Operation operation) {
    return (WriteItem.Patch) operation.items().getFirst();
  }

  /** A record that has changed since it was matched is matched again, so no write is lost. */
  private BatchAnswer.Result byFilter(
      WriteContext context,
      String name,
      Batch batch,
      int position,
      Parts parts,
      AtomicBoolean wrote,
      List<Warning> warnings) {
    Batch.Operation operation = batch.operations().get(position);
    Filter asked = operation.filter().orElseThrow();
    Filter filter = asked;
    long changed = 0;
    for (int round = 1; ; round++) {
      Optional<FilterPatch> patch =
          operation.kind() == Batch.Kind.PATCH_MATCHING
              ? Optional.of(new FilterPatch(filter, change(operation), batch.texts()))
              : Optional.empty();
      FilterWriter.Done done =
          filtered.write(
              new FilterWriter.Request(context, name, filter, patch, batch.ack()), parts);
      parts.nextStep();
      // The other warnings need no records, so the check of the batch has them already.
      for (Warning warning : done.answer().warnings()) {
        if (round == 1 && warning.code().equals(Warning.FIELD_MISSING)) {
          warnings.add(
              new Warning(warning.code(), filterPath(operation, position), warning.message()));
        }
      }
      changed += done.answer().changed();
      wrote.compareAndSet(false, changed > 0);
      List<String> skipped = done.skipped();
      if (skipped.isEmpty() || round == ItemsWriter.ROUNDS_MAX || skipped.size() > IDS_MAX) {
        return new BatchAnswer.Result(List.of(), changed, skipped.size(), done.answer().stamp());
      }
      filter = new Filter.And(List.of(new Filter.Ids(skipped), asked));
    }
  }
}
