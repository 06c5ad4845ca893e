package io.vecraft.edge.write;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.ItemPath;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Batch;
import io.vecraft.coordinator.request.Batch.Kind;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.coordinator.write.WritePath;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.Tenants;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Writes of records, for REST and gRPC alike. Calls block. Safe for concurrent use. */
public final class Writes {
  /** Operations of one batch. */
  public static final int CHANGES_MAX = 1_000;

  private final WritePath writes;
  private final TextEmbedder embedder;
  private final TextPlanner planner;

  public Writes(WritePath writes, TextEmbedder texts, QueryProcessor query, Checks checks) {
    this.writes = writes;
    this.embedder = texts;
    this.planner = new TextPlanner(writes, texts, query, checks);
  }

  /** One operation of a transaction before its texts are vectors. */
  public sealed interface Step {
    String collection();

    /** An upsert. */
    record Upsert(String collection, RecordParams record) implements Step {}

    /** A patch or a delete. */
    record Other(String collection, WriteItem item) implements Step {}
  }

  /** One operation of a batch before its texts are vectors. */
  public sealed interface Change {
    /** Upserts; a record that exists must match {@code onlyIf}. */
    record Upsert(List<RecordParams> records, Optional<Filter> onlyIf) implements Change {}

    /** Patches; each record must match {@code onlyIf}. */
    record Patch(List<WriteItem.Patch> patches, Optional<Filter> onlyIf) implements Change {}

    /** Deletes by id. */
    record Delete(List<WriteItem.Delete> items) implements Change {}

    /** One patch, without an id, for all records that match. */
    record PatchMatching(Filter filter, WriteItem.Patch patch) implements Change {}

    /** Deletes all records that match. */
    record DeleteMatching(Filter filter) implements Change {}
  }

  /**
   * Applies changes to one collection in order; see {@link WritePath#batch}.
   *
   * @param stopAtMissing whether a patch of a missing record keeps later changes from running
   */
  public BatchAnswer apply(
      Call call, String collection, List<Change> changes, Ack ack, boolean stopAtMissing) {
    call.permit()
        .checkWrites(
            collection,
            changes.stream().map(Writes::permission).distinct().toList(),
            changes.stream().anyMatch(Writes::hasFilter));
    if (changes.size() > CHANGES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "the batch has %d operations, allowed are %d".formatted(changes.size(), CHANGES_MAX),
          "operations");
    }
    return embedder.preparing(call, () -> applied(call, collection, changes, ack, stopAtMissing));
  }

  private BatchAnswer applied(
      Call call, String collection, List<Change> changes, Ack ack, boolean stopAtMissing) {
    var operations = new ArrayList<Batch.Operation>(changes.size());
    for (Change change : changes) {
      operations.add(operation(call, collection, change, operations.size()));
    }
    relyOnEmbeddings(call, collection);
    var batch = new Batch(operations, texts(call), ack, stopAtMissing);
    return embedder.succeeded(call, writes.batch(call.writeContext(), collection, batch));
  }

  private static Permission permission(Change change) {
    return change instanceof Change.Delete || change instanceof Change.DeleteMatching
        ? Permission.RECORDS_DELETE
        : Permission.RECORDS_WRITE;
  }

  private static boolean hasFilter(Change change) {
    return switch (change) {
      case Change.Upsert upsert -> upsert.onlyIf().isPresent();
      case Change.Patch patch -> patch.onlyIf().isPresent();
      case Change.Delete _ -> false;
      case Change.PatchMatching _, Change.DeleteMatching _ -> true;
    };
  }

  private Batch.Operation operation(Call call, String collection, Change change, int position) {
    return switch (change) {
      case Change.Upsert(var records, var onlyIf) -> {
        IntFunction<String> path = i -> "operations[%d].upsert[%d]".formatted(position, i);
        yield new Batch.Operation(
            Kind.UPSERT, planner.upserts(call, collection, records, path), onlyIf);
      }
      case Change.Patch(var items, var onlyIf) -> new Batch.Operation(Kind.PATCH, items, onlyIf);
      case Change.Delete(var items) -> new Batch.Operation(Kind.DELETE, items, Optional.empty());
      case Change.PatchMatching(var filter, var patch) ->
          new Batch.Operation(Kind.PATCH_MATCHING, List.of(patch), Optional.of(filter));
      case Change.DeleteMatching(var filter) ->
          new Batch.Operation(Kind.DELETE_MATCHING, List.of(), Optional.of(filter));
    };
  }

  /** The write path has patches prepared only after it has got the call's guard. */
  private void relyOnEmbeddings(Call call, String collection) {
    if (embedder.isKnownToEmbed(collection)) {
      var _ = embedder.reliedOn(call, collection);
    }
  }

  private FilterPatch.Texts texts(Call call) {
    return (name, items) -> planner.patches(call, name, items, i -> "metadata");
  }

  /** Writes one record; its fields are not inside of an array. */
  public Single one(Call call, String collection, RecordParams params, Ack ack) {
    call.permit().check(collection);
    WriteAnswer answer;
    try {
      answer = upsert(call, collection, List.of(params), _ -> "", ack);
    } catch (VecraftException e) {
      throw withoutArray(e);
    }
    return single(embedder.succeeded(call, answer));
  }

  /**
   * @param list the name of the records in the request, for messages
   */
  public WriteAnswer batch(
      Call call, String collection, List<RecordParams> batch, String list, Ack ack) {
    call.permit().check(collection);
    try {
      return embedder.succeeded(
          call, upsert(call, collection, batch, i -> list + "[" + i + "]", ack));
    } catch (VecraftException e) {
      throw e.item("vectors").map(item -> e.about(item.in(list))).orElse(e);
    }
  }

  /**
   * A change of the embeddings may refuse some of the records; the journal knows the others again.
   */
  private WriteAnswer upsert(
      Call call, String collection, List<RecordParams> records, IntFunction<String> path, Ack ack) {
    Supplier<WriteAnswer> write =
        () -> {
          List<WriteItem.Upsert> items = planner.upserts(call, collection, records, path);
          return writes.upsert(call.writeContext(), collection, items, ack);
        };
    WriteAnswer answer = embedder.preparing(call, write);
    while (answer.results().stream()
            .anyMatch(result -> result.outcome() == ItemResult.Outcome.UNAVAILABLE)
        && embedder.followEmbeddings(call)) {
      try {
        answer = embedder.preparing(call, write);
      } catch (VecraftException e) {
        if (e.code() == ErrorCode.OUTCOME_UNKNOWN) {
          throw e;
        }
        break; // A refusal would hide the records that are written.
      }
    }
    return answer;
  }

  public Single patch(Call call, String collection, WriteItem.Patch item, Ack ack) {
    call.permit().check(collection);
    return embedder.preparing(call, () -> patched(call, collection, item, ack));
  }

  private Single patched(Call call, String collection, WriteItem.Patch item, Ack ack) {
    try {
      return untilCurrent(
          call,
          context -> {
            WriteItem prepared =
                planner.patches(call, collection, List.of(item), i -> "metadata").getFirst();
            WriteAnswer answer = writes.patch(context, collection, prepared, ack);
            boolean conflict = answer.results().getFirst().outcome() == ItemResult.Outcome.CONFLICT;
            return conflict && TextPlanner.isRetried(prepared)
                ? Optional.empty()
                : Optional.of(single(embedder.succeeded(call, answer)));
          });
    } catch (VecraftException e) {
      throw withoutArray(e);
    }
  }

  /**
   * Repeats a write that was prepared from records which have changed since. Each attempt has an id
   * of its own, so that a repeated request finds all of them, in the same order.
   *
   * @param write gives nothing if it has to be prepared again
   */
  private static <T> T untilCurrent(Call call, Function<WriteContext, Optional<T>> write) {
    Optional<T> done = write.apply(call.writeContext());
    for (int attempt = 1; done.isEmpty(); attempt++) {
      done = write.apply(call.writeContext().part(attempt));
    }
    return done.get();
  }

  /** Deletes one record; a condition that does not hold, and a record that is gone, conflict. */
  public Single delete(Call call, String collection, WriteItem.Delete item, Ack ack) {
    call.permit().check(collection);
    WriteAnswer answer;
    try {
      answer = writes.delete(call.writeContext(), collection, List.of(item), ack);
    } catch (VecraftException e) {
      throw withoutArray(e);
    }
    ItemResult result = answer.results().getFirst();
    if (result.outcome() == ItemResult.Outcome.NOT_FOUND) {
      throw new VecraftException(
          ErrorCode.CONFLICT, "record " + result.id() + " does not exist", "if_version");
    }
    return single(answer);
  }

  public WriteAnswer deleteAll(
      Call call, String collection, List<WriteItem.Delete> items, Ack ack) {
    call.permit().check(collection);
    return writes.delete(call.writeContext(), collection, items, ack);
  }

  public FilterAnswer deleteByFilter(Call call, String collection, Filter filter, Ack ack) {
    call.permit().checkByFilter(collection);
    return writes.deleteByFilter(call.writeContext(), collection, filter, ack);
  }

  /** Deletes all records of a tenant. */
  public FilterAnswer deleteTenant(Call call, String collection, String tenant) {
    call.permit().checkTenant(collection, Tenants.check(tenant, "tenant"));
    return writes.deleteByFilter(call.writeContext(), collection, Filter.ALL, Ack.JOURNAL);
  }

  /** Applies a patch without an id to all records that match. */
  public FilterAnswer patchByFilter(
      Call call, String collection, Filter filter, WriteItem.Patch change, Ack ack) {
    call.permit().checkByFilter(collection);
    relyOnEmbeddings(call, collection);
    var patch = new FilterPatch(filter, change, texts(call));
    try {
      return embedder.succeeded(
          call,
          embedder.preparing(
              call, () -> writes.patchByFilter(call.writeContext(), collection, patch, ack)));
    } catch (VecraftException e) {
      throw withoutArray(e);
    }
  }

  public WriteAnswer transaction(Call call, List<Step> steps, Ack ack) {
    call.permit().checkSteps(steps.stream().map(Writes::need).toList());
    return embedder.preparing(call, () -> committed(call, steps, ack));
  }

  private WriteAnswer committed(Call call, List<Step> steps, Ack ack) {
    Map<Integer, WriteItem> records = upserts(call, steps);
    return untilCurrent(
        call,
        context -> {
          List<TransactionOperation> operations = operations(call, steps, records);
          try {
            return Optional.of(
                embedder.succeeded(call, writes.transaction(context, operations, ack)));
          } catch (VecraftException e) {
            if (isRetried(e, operations)) {
              return Optional.empty();
            }
            throw withKind(e, steps);
          }
        });
  }

  private static Permit.Need need(Step step) {
    boolean deletes = step instanceof Step.Other(String _, WriteItem.Delete _);
    return new Permit.Need(
        step.collection(), deletes ? Permission.RECORDS_DELETE : Permission.RECORDS_WRITE);
  }

  /** Whether a transaction has failed since a record that was read for it has changed. */
  private static boolean isRetried(VecraftException e, List<TransactionOperation> operations) {
    return e.isFailedCondition()
        && TextPlanner.isRetried(
            operations.get(e.item("operations").orElseThrow().position()).item());
  }

  private List<TransactionOperation> operations(
      Call call, List<Step> steps, Map<Integer, WriteItem> records) {
    Map<Integer, WriteItem> prepared = patches(call, steps);
    var operations = new ArrayList<TransactionOperation>(steps.size());
    for (int i = 0; i < steps.size(); i++) {
      operations.add(
          switch (steps.get(i)) {
            case Step.Upsert(String collection, RecordParams _) ->
                new TransactionOperation(collection, Objects.requireNonNull(records.get(i)));
            case Step.Other(String collection, WriteItem item) ->
                new TransactionOperation(collection, prepared.getOrDefault(i, item));
          });
    }
    return operations;
  }

  /** The patches of a transaction as they are written, by position. */
  private Map<Integer, WriteItem> patches(Call call, List<Step> steps) {
    var positions = new LinkedHashMap<String, List<Integer>>();
    var asked = new LinkedHashMap<String, List<WriteItem.Patch>>();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Step.Other(String collection, WriteItem.Patch patch)) {
        positions.computeIfAbsent(collection, c -> new ArrayList<>()).add(i);
        asked.computeIfAbsent(collection, c -> new ArrayList<>()).add(patch);
      }
    }
    var prepared = new LinkedHashMap<Integer, WriteItem>();
    positions.forEach((collection, at) -> {
      List<WriteItem> items =
          planner.patches(
              call,
              collection,
              asked.getOrDefault(collection, List.of()),
              i -> "operations[%d].patch.metadata".formatted(at.get(i)));
      for (int i = 0; i < items.size(); i++) {
        prepared.put(at.get(i), items.get(i));
      }
    });
    return prepared;
  }

  /** The upserts of a transaction, by position; one call of the provider per collection. */
  private Map<Integer, WriteItem> upserts(Call call, List<Step> steps) {
    var positions = new LinkedHashMap<String, List<Integer>>();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Step.Upsert step) {
        positions.computeIfAbsent(step.collection(), c -> new ArrayList<>()).add(i);
      }
    }
    var prepared = new LinkedHashMap<Integer, WriteItem>();
    positions.forEach((collection, at) -> {
      List<RecordParams> records =
          at.stream().map(i -> ((Step.Upsert) steps.get(i)).record()).toList();
      List<WriteItem.Upsert> items =
          planner.upserts(call, collection, records, i -> "operations[" + at.get(i) + "].upsert");
      for (int i = 0; i < items.size(); i++) {
        prepared.put(at.get(i), items.get(i));
      }
    });
    return prepared;
  }

  /**
   * What became of a write of one record; what was not applied is an error.
   *
   * @param result of the record
   * @param stamp of the write
   * @param sessionStamp what the session's next token holds
   */
  public record Single(ItemResult result, long stamp, long sessionStamp) {}

  private static Single single(WriteAnswer answer) {
    ItemResult result = answer.results().getFirst();
    switch (result.outcome()) {
      case WRITTEN, CREATED, UPDATED, DELETED -> {}
      case CONFLICT ->
          throw new VecraftException(
                  ErrorCode.CONFLICT, reason(result, "the condition on record %s does not hold"))
              .inSession(answer.sessionStamp());
      case NOT_FOUND ->
          throw new VecraftException(
                  ErrorCode.RECORD_NOT_FOUND, reason(result, "record %s does not exist"), "id")
              .inSession(answer.sessionStamp());
      case UNAVAILABLE ->
          throw new VecraftException(
              ErrorCode.UNAVAILABLE, reason(result, "record %s was not written"));
      case OUTCOME_UNKNOWN ->
          throw new VecraftException(
              ErrorCode.OUTCOME_UNKNOWN,
              reason(result, "record %s may have been written; retry with the same request id"));
    }
    return new Single(result, answer.stamp(), answer.sessionStamp());
  }

  private static String reason(ItemResult result, String otherwise) {
    return result.message().isEmpty() ? otherwise.formatted(result.id()) : result.message();
  }

  private static VecraftException withoutArray(VecraftException e) {
    return e.item("vectors").or(() -> e.item("ids")).map(item -> e.about(item.field())).orElse(e);
  }

  /** The write path knows no kinds of operations in its paths; the client's body has them. */
  private static VecraftException withKind(VecraftException e, List<Step> steps) {
    Optional<ItemPath> item = e.item("operations").filter(found -> !found.field().isEmpty());
    if (item.isEmpty()) {
      return e;
    }
    int position = item.get().position();
    String kind =
        switch (steps.get(position)) {
          case Step.Upsert _ -> "upsert";
          case Step.Other(String _, WriteItem.Delete _) -> "delete";
          case Step.Other _ -> "patch";
        };
    String rest = item.get().field();
    return rest.startsWith(kind + ".")
        ? e
        : e.about("operations[%d].%s.%s".formatted(position, kind, rest));
  }
}
