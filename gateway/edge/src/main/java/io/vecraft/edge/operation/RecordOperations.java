package io.vecraft.edge.operation;

import io.vecraft.coordinator.read.ChecksumAnswer;
import io.vecraft.coordinator.read.CountAnswer;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.QueryBody;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.operation.Operation.Reply;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.response.CollectionResponses;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.proto.api.CountRequest;
import io.vecraft.proto.api.GetRequest;
import io.vecraft.proto.api.ScrollRequest;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.VersionView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads, patches and deletes of records. Upserts have their own handlers, for speed. */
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
              .returns(200, () -> ReadResponses.COUNTED, a -> a.filtered(() -> count(a))));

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
    return a.services().reads();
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
}
