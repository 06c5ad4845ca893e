package io.vecraft.edge.operation;

import com.google.protobuf.Message;
import io.vecraft.edge.admin.AliasService;
import io.vecraft.edge.admin.CollectionParams;
import io.vecraft.edge.admin.CollectionService;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.AliasBody;
import io.vecraft.edge.body.CollectionBody;
import io.vecraft.edge.body.CollectionMessages;
import io.vecraft.edge.body.ShardBody;
import io.vecraft.edge.body.SwapBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.operation.Operation.Reply;
import io.vecraft.edge.response.CollectionResponses;
import io.vecraft.edge.response.Written;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.CreateCollectionRequest;
import io.vecraft.proto.api.SwapCollectionsRequest;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.List;
import java.util.Optional;

/** Collections and their aliases. */
final class CollectionOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "GET /v1/collections",
                  Endpoint.LIST_COLLECTIONS,
                  "listCollections",
                  "All collections")
              .knows("summary", "models")
              .returns(
                  200,
                  () -> CollectionResponses.LIST,
                  a ->
                      new CollectionResponses.Listing(
                          service(a).withProgress(a.services().records().reads().list(a.call())),
                          a.flag("summary"),
                          a.flag("models")
                              ? Optional.of(service(a).models(a.call()))
                              : Optional.empty())),
          new Operation(
                  "PUT /v1/collections/{collection}",
                  Endpoint.CREATE_COLLECTION,
                  "createCollection",
                  "Make a collection; answers 200 if it exists with the fields that are named")
              .takes(() -> CollectionBody.TABLE)
              .returnsOneOf(
                  List.of(201, 200),
                  () -> List.of(CollectionResponses.CHANGED),
                  CollectionOperations::create),
          new Operation(
                  "GET /v1/collections/{collection}",
                  Endpoint.GET_COLLECTION,
                  "getCollection",
                  "A collection and its shards")
              .returns(
                  200,
                  () -> CollectionResponses.DESCRIPTION,
                  a ->
                      service(a)
                          .withModelWarnings(
                              a.services().records().reads().describe(a.call(), name(a)))),
          new Operation(
                  "PATCH /v1/collections/{collection}",
                  Endpoint.ALTER_COLLECTION,
                  "alterCollection",
                  "Change what may change")
              .takes(() -> CollectionBody.CHANGES)
              .returns(
                  200,
                  () -> CollectionResponses.CHANGED,
                  a ->
                      changed(
                          a,
                          service(a)
                              .alter(
                                  a.call(),
                                  name(a),
                                  a.body(
                                      (b, json) -> new CollectionBody(b).change(json),
                                      AlterCollectionRequest.class,
                                      CollectionMessages::change)))),
          new Operation(
                  "DELETE /v1/collections/{collection}",
                  Endpoint.DROP_COLLECTION,
                  "dropCollection",
                  "Drop a collection")
              .returns(
                  200,
                  () -> CollectionResponses.DROPPED,
                  a -> a.written(name(a), service(a).drop(a.call(), name(a)))),
          new Operation(
                  "POST /v1/collections/swap",
                  Endpoint.SWAP_COLLECTIONS,
                  "swapCollections",
                  "Exchange the names of two collections")
              .about(
                  "All readers see the exchange at one moment, and writes that were sent before go"
                      + " to the collection that had the name then. The owners and aliases of the"
                      + " collections are exchanged, too.")
              .takes(() -> SwapBody.Parts.TABLE)
              .returns(
                  200,
                  () -> CollectionResponses.SWAPPED,
                  a -> {
                    SwapBody.Pair pair =
                        a.body(
                            (b, json) -> new SwapBody(b).read(json),
                            SwapCollectionsRequest.class,
                            (m, checks) -> SwapBody.checked(m.getA(), m.getB(), checks));
                    return a.written(pair, service(a).swap(a.call(), pair.a(), pair.b()));
                  }),
          new Operation(
                  "POST /v1/aliases",
                  Endpoint.CHANGE_ALIASES,
                  "changeAliases",
                  "Set and remove aliases")
              .about(
                  "After the answer no write through an alias reaches the collection that it has"
                      + " left. The permission is also needed on the name of each alias, and on the"
                      + " collection that it leaves.")
              .takes(() -> AliasBody.Parts.TABLE)
              .returns(
                  200,
                  () -> CollectionResponses.ALIASES_CHANGED,
                  a -> {
                    List<AliasService.Action> actions =
                        a.body(
                            (b, json) -> new AliasBody(b).read(json),
                            Message.class,
                            AliasBody::read);
                    return a.written(actions, service(a).aliases().change(a.call(), actions));
                  }),
          new Operation("GET /v1/aliases", Endpoint.LIST_ALIASES, "listAliases", "All aliases")
              .returns(
                  200, () -> CollectionResponses.ALIASES, a -> service(a).aliases().list(a.call())),
          new Operation(
                  "POST /v1/collections/{collection}/compact",
                  Endpoint.COMPACT_COLLECTION,
                  "compactCollection",
                  "Remove old versions now")
              .about(
                  "Starts to remove the versions that are older than the time-travel window from"
                      + " all replicas, one replica of a shard at a time. The server does this by itself"
                      + " when a third of a shard's versions are old. The description of the collection"
                      + " shows which replicas are being compacted.")
              .returns(
                  202,
                  () -> CollectionResponses.COMPACTING,
                  a -> {
                    service(a).compact(a.call(), name(a));
                    return name(a);
                  }),
          new Operation(
                  "PUT /v1/collections/{collection}/shards/{shard}",
                  Endpoint.MOVE_SHARD,
                  "moveShard",
                  "Move a shard to another data partition")
              .about(
                  "A control process moves it there: the answer does not wait for that. The shard"
                      + " takes writes all the while, but for a moment in which they wait.")
              .takes(() -> ShardBody.Parts.TABLE)
              .returns(200, () -> CollectionResponses.MOVING, CollectionOperations::move));

  private CollectionOperations() {}

  private static Reply<?> create(Arguments a) {
    String name = name(a);
    CollectionParams params =
        a.body(
            (b, json) -> new CollectionBody(b).definition(json),
            CreateCollectionRequest.class,
            CollectionMessages::definition);
    var done = changed(a, service(a).create(a.call(), name, params));
    return new Reply<>(done.value().created() ? 201 : 200, CollectionResponses.CHANGED, done);
  }

  private static CollectionService service(Arguments a) {
    return a.services().admin().collections();
  }

  private static String name(Arguments a) {
    return a.path(0, "name", a.services().checks()::collection);
  }

  private static Written<CollectionService.Changed> changed(
      Arguments a, CollectionService.Changed done) {
    return a.written(done, done.stamp());
  }

  private static Written<ShardPlacement> move(Arguments a) {
    String shard = a.path(1, "shard");
    if (!shard.matches("[0-9]{1,9}")) {
      throw Checks.invalid("a shard is a number from 0", "shard");
    }
    CollectionService.Moving moving =
        service(a)
            .move(
                a.call(),
                name(a),
                Integer.parseInt(shard),
                a.body((b, json) -> new ShardBody(b).partition(json)));
    return a.written(moving.shard(), moving.stamp());
  }
}
