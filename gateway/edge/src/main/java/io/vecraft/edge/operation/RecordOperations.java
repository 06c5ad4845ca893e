package io.vecraft.edge.operation;

import io.vecraft.coordinator.read.ChecksumAnswer;
import io.vecraft.coordinator.read.CountAnswer;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.BatchBody;
import io.vecraft.edge.body.BatchMessages;
import io.vecraft.edge.body.DeleteBody;
import io.vecraft.edge.body.DeleteBody.Delete;
import io.vecraft.edge.body.QueryBody;
import io.vecraft.edge.body.RecordBody;
import io.vecraft.edge.body.RecordMessages;
import io.vecraft.edge.body.TransactionBody;
import io.vecraft.edge.body.TransactionMessages;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.operation.Operation.Reply;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.response.CollectionResponses;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.edge.response.WriteResponses;
import io.vecraft.edge.response.Written;
import io.vecraft.edge.write.Writes;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.api.CountRequest;
import io.vecraft.proto.api.DeleteManyRequest;
import io.vecraft.proto.api.DeleteRequest;
import io.vecraft.proto.api.GetRequest;
import io.vecraft.proto.api.PatchManyRequest;
import io.vecraft.proto.api.PatchRequest;
import io.vecraft.proto.api.ScrollRequest;
import io.vecraft.proto.api.TransactionRequest;
import io.vecraft.proto.api.WriteBatchRequest;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.VersionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The operations on records, except for upserts, whose handlers are written by hand for speed. */
final class RecordOperations {
  private static final String VECTORS = " /v1/collections/{collection}/vectors";
  private static final String ABOUT_HISTORY =
      "Versions of a record that the journal still has, newest first";

  static final List<Operation> ALL =
      List.of(
          new Operation("GET" + VECTORS + "/{id}", Endpoint.GET_RECORDS, "get", "One record")
              .onlyRest()
              .knows("as_of")
              .returns(200, () -> ReadResponses.WHOLE, RecordOperations::one),
          new Operation(
                  "PATCH" + VECTORS + "/{id}",
                  Endpoint.PATCH_RECORD,
                  "patch",
                  "Change the metadata of a record")
              .takes(() -> RecordBody.Parts.PATCH)
              .returns(200, () -> WriteResponses.ONE, RecordOperations::patch),
          new Operation(
                  "DELETE" + VECTORS + "/{id}",
                  Endpoint.DELETE_RECORDS,
                  "delete",
                  "Delete a record")
              .knows("if_version", "ack")
              .returns(200, () -> WriteResponses.ONE, RecordOperations::delete),
          new Operation(
                  "GET" + VECTORS + "/{id}/history", Endpoint.HISTORY, "history", ABOUT_HISTORY)
              .knows("limit", "cursor")
              .returns(200, () -> ReadResponses.HISTORY, RecordOperations::history),
          new Operation(
                  "POST" + VECTORS + "/get",
                  Endpoint.GET_RECORDS,
                  "getMany",
                  "Records by id; with id instead of ids the answer is that of GET .../vectors/{id}")
              .onlyReads()
              .knows("as_of")
              .takes(() -> QueryBody.Parts.GET)
              .returnsOneOf(
                  List.of(200),
                  () -> List.of(ReadResponses.BY_IDS, ReadResponses.ONE),
                  RecordOperations::get),
          new Operation(
                  "POST" + VECTORS + "/history",
                  Endpoint.HISTORY,
                  "historyOf",
                  ABOUT_HISTORY + "; for ids that a path cannot carry")
              .onlyRest()
              .takes(() -> QueryBody.Parts.HISTORY)
              .returns(
                  200,
                  () -> ReadResponses.HISTORY,
                  a ->
                      history(
                          a,
                          a.collectionOrDefault(),
                          a.body((b, json) -> new QueryBody(b).history(json)))),
          new Operation(
                  "POST" + VECTORS + "/delete",
                  Endpoint.DELETE_RECORDS,
                  "deleteMany",
                  "Delete by ids or by filter; with id the answer is that of DELETE .../vectors/{id}")
              .asMethod("DeleteMany")
              .takes(() -> DeleteBody.Parts.TABLE)
              .returnsOneOf(
                  List.of(200),
                  () ->
                      List.of(
                          WriteResponses.DELETED_BY_IDS,
                          WriteResponses.DELETED_BY_FILTER,
                          WriteResponses.ONE),
                  RecordOperations::deleteMany),
          new Operation(
                  "POST" + VECTORS + "/patch",
                  Endpoint.PATCH_RECORD,
                  "patchOne",
                  "Change one record, also if a path cannot carry its id, or the metadata of all"
                      + " that match a filter")
              .asMethod("PatchMany")
              .takes(() -> RecordBody.Parts.PATCH_ONE)
              .returnsOneOf(
                  List.of(200),
                  () -> List.of(WriteResponses.ONE, WriteResponses.PATCHED_BY_FILTER),
                  RecordOperations::patchMany),
          new Operation(
                  "POST" + VECTORS + "/batch",
                  Endpoint.WRITE_BATCH,
                  "writeBatch",
                  "Apply upserts, patches and deletes in order")
              .takes(() -> BatchBody.Parts.TABLE)
              .returns(200, () -> WriteResponses.BATCH, RecordOperations::batch),
          new Operation(
                  "POST" + VECTORS + "/scroll",
                  Endpoint.SCROLL,
                  "scroll",
                  "Every record of one instant, page by page")
              .onlyReads()
              .knows("as_of")
              .takes(() -> QueryBody.Parts.SCROLL)
              .returns(200, () -> ReadResponses.SCROLLED, a -> a.filtered(() -> scroll(a))),
          new Operation(
                  "POST" + VECTORS + "/count", Endpoint.COUNT, "count", "How many records match")
              .onlyReads()
              .knows("as_of")
              .takes(() -> QueryBody.Parts.COUNT)
              .returns(200, () -> ReadResponses.COUNTED, a -> a.filtered(() -> count(a))),
          new Operation(
                  "POST /v1/transactions",
                  Endpoint.TRANSACTION,
                  "commit",
                  "All or nothing, visible at one instant")
              .takes(() -> TransactionBody.Parts.TABLE)
              .returns(200, () -> WriteResponses.COMMITTED, RecordOperations::commit));

  static final Operation CHECKSUMS =
      new Operation(
              "GET /v1/collections/{collection}/checksums",
              Endpoint.CHECKSUMS,
              "checksums",
              "Checksums of all replicas at one timestamp")
          .about(
              "Waits until every replica has reached the stamp and reads every record of each,"
                  + " so it is for checks, not for clients. Replicas of a shard that agree have the"
                  + " same checksum of ids, versions, metadata and vectors.")
          .knows("as_of")
          .returns(200, () -> CollectionResponses.CHECKSUMS, RecordOperations::checksums);

  private RecordOperations() {}

  private static Reads reads(Arguments a) {
    return a.services().records().reads();
  }

  private static Writes writes(Arguments a) {
    return a.services().records().writes();
  }

  private static String id(Arguments a) {
    return a.path(1, "id", a.services().checks()::id);
  }

  private static Found<RecordView> one(Arguments a) {
    GetAnswer answer =
        reads(a).one(a.call(), a.collectionOrDefault(), id(a), Include.ALL, a.read());
    return a.found(answer.records().getFirst(), answer.consistency(), answer.warnings());
  }

  private static Reply<?> get(Arguments a) {
    Call call = a.call();
    String collection = a.collectionOrDefault();
    QueryBody.Get p =
        a.body((b, json) -> new QueryBody(b).get(json), GetRequest.class, QueryBody::get);
    ReadParams read = a.read(p.read());
    if (p.single()) {
      GetAnswer one = reads(a).one(call, collection, p.ids().getFirst(), p.include(), read);
      var shown = new ReadResponses.Shown(one.records().getFirst(), p.include());
      return new Reply<>(200, ReadResponses.ONE, a.found(shown, one.consistency(), one.warnings()));
    }
    GetAnswer all = reads(a).get(call, collection, p.ids(), p.include(), read);
    var page = new ReadResponses.Page(all.records(), p.include(), all.missing(), Optional.empty());
    return new Reply<>(200, ReadResponses.BY_IDS, a.found(page, all.consistency(), all.warnings()));
  }

  private static Found<ReadResponses.Page> scroll(Arguments a) {
    Call call = a.call();
    String collection = a.collectionOrDefault();
    QueryBody.Scroll p =
        a.body((b, json) -> new QueryBody(b).scroll(json), ScrollRequest.class, QueryBody::scroll);
    ReadParams read = a.read(p.read());
    ScrollAnswer answer =
        reads(a).scroll(call, collection, p.filter(), p.limit(), p.cursor(), p.include(), read);
    var page = new ReadResponses.Page(answer.records(), p.include(), List.of(), answer.cursor());
    return a.found(page, answer.consistency(), answer.warnings());
  }

  private static Found<ReadResponses.Counted> count(Arguments a) {
    Call call = a.call();
    String collection = a.collectionOrDefault();
    QueryBody.Count p =
        a.body((b, json) -> new QueryBody(b).count(json), CountRequest.class, QueryBody::count);
    CountAnswer answer =
        reads(a).count(call, collection, p.filter(), p.deleteTimes(), a.read(p.read()));
    Optional<List<Long>> times = Optional.of(answer.deleteTimes()).filter(_ -> p.deleteTimes());
    var counted = new ReadResponses.Counted(answer.count(), times);
    return a.found(counted, answer.consistency(), answer.warnings());
  }

  private static Found<ReadResponses.History> history(Arguments a) {
    String collection = a.collectionOrDefault();
    String id = id(a);
    int limit = a.limit();
    Optional<String> cursor = a.text("cursor").map(text -> QueryBody.cursor(text, "cursor"));
    return history(a, collection, new QueryBody.History(id, limit, cursor, new ReadParams()));
  }

  private static Found<ReadResponses.History> history(
      Arguments a, String collection, QueryBody.History p) {
    Call call = a.call();
    HistoryAnswer answer =
        reads(a).history(call, collection, p.id(), p.limit(), p.cursor(), a.read(p.read()));
    Stream<String> writers = answer.versions().stream().map(VersionView::principal);
    Map<String, String> names = a.services().callers().names(call).of(writers);
    var history = new ReadResponses.History(p.id(), answer, names);
    return a.found(history, answer.consistency(), answer.warnings());
  }

  private static Found<ChecksumAnswer> checksums(Arguments a) {
    ChecksumAnswer answer = reads(a).checksums(a.call(), a.collectionOrDefault(), a.read());
    return a.found(answer, answer.consistency(), List.of());
  }

  private static Written<ItemResult> patch(Arguments a) {
    String collection = a.collectionOrDefault();
    RecordBody.Patch p =
        a.body(
            (b, json) -> new RecordBody(b).patch(json, id(a)),
            PatchRequest.class,
            RecordMessages::patch);
    return written(a, writes(a).patch(a.call(), collection, p.item(), p.ack()));
  }

  private static Reply<?> patchMany(Arguments a) {
    String collection = a.collectionOrDefault();
    RecordBody.Patch p =
        a.body(
            (b, json) -> new RecordBody(b).patchOne(json),
            PatchManyRequest.class,
            RecordMessages::patchMany);
    if (p.filter().isEmpty()) {
      Writes.Single done = writes(a).patch(a.call(), collection, p.item(), p.ack());
      return new Reply<>(200, WriteResponses.ONE, written(a, done));
    }
    Filter filter = p.filter().get();
    FilterAnswer answer =
        a.filtered(() -> writes(a).patchByFilter(a.call(), collection, filter, p.item(), p.ack()));
    return new Reply<>(200, WriteResponses.PATCHED_BY_FILTER, written(a, answer));
  }

  private static Written<ItemResult> delete(Arguments a) {
    String collection = a.collectionOrDefault();
    Delete.One p = a.body((_, _) -> deleteOfQuery(a), DeleteRequest.class, DeleteBody::one);
    return written(a, writes(a).delete(a.call(), collection, p.item(), p.ack()));
  }

  private static Delete.One deleteOfQuery(Arguments a) {
    long version = a.text("if_version").map(v -> StampText.decimal(v, "if_version")).orElse(0L);
    var item = new WriteItem.Delete(id(a), a.services().checks().condition(false, version, ""));
    return switch (a.text("ack").orElse("journal")) {
      case "journal" -> new Delete.One(item, Ack.JOURNAL);
      case "applied" -> new Delete.One(item, Ack.APPLIED);
      default -> throw Checks.invalid("ack is journal or applied", "ack");
    };
  }

  private static Reply<?> deleteMany(Arguments a) {
    String collection = a.collectionOrDefault();
    Delete p =
        a.body(
            (b, json) -> new DeleteBody(b).read(json), DeleteManyRequest.class, DeleteBody::many);
    return switch (p) {
      case Delete.One(var item, var ack) -> {
        Writes.Single done = writes(a).delete(a.call(), collection, item, ack);
        yield new Reply<>(200, WriteResponses.ONE, written(a, done));
      }
      case Delete.Ids(var items, var ack) -> {
        WriteAnswer answer = writes(a).deleteAll(a.call(), collection, items, ack);
        var written = a.written(answer.results(), answer.stamp(), answer.sessionStamp());
        yield new Reply<>(200, WriteResponses.DELETED_BY_IDS, written);
      }
      case Delete.Matching(var filter, var ack) -> {
        FilterAnswer answer =
            a.filtered(() -> writes(a).deleteByFilter(a.call(), collection, filter, ack));
        yield new Reply<>(200, WriteResponses.DELETED_BY_FILTER, written(a, answer));
      }
    };
  }

  private static Written<List<BatchAnswer.Result>> batch(Arguments a) {
    String collection = a.collectionOrDefault();
    BatchBody.Request p =
        a.body(
            (b, json) -> new BatchBody(b).read(json), WriteBatchRequest.class, BatchMessages::read);
    BatchAnswer answer =
        writes(a).apply(a.call(), collection, p.changes(), p.ack(), /* stopAtMissing= */ false);
    a.warn(answer.warnings());
    return a.written(answer.results(), answer.stamp(), answer.sessionStamp());
  }

  private static Written<List<WriteResponses.Item>> commit(Arguments a) {
    TransactionBody.Transaction p =
        a.body(
            (b, json) -> new TransactionBody(b).read(json),
            TransactionRequest.class,
            TransactionMessages::read);
    WriteAnswer answer = writes(a).transaction(a.call(), p.steps(), p.ack());
    var items = new ArrayList<WriteResponses.Item>();
    for (ItemResult result : answer.results()) {
      items.add(new WriteResponses.Item(p.steps().get(items.size()).collection(), result));
    }
    return a.written(items, answer.stamp(), answer.sessionStamp());
  }

  private static Written<ItemResult> written(Arguments a, Writes.Single done) {
    return a.written(done.result(), done.stamp(), done.sessionStamp());
  }

  private static Written<FilterAnswer> written(Arguments a, FilterAnswer answer) {
    a.warn(answer.warnings());
    return a.written(answer, answer.stamp(), answer.sessionStamp());
  }
}
