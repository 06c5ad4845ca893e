package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.PATCH;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static com.linecorp.armeria.common.HttpMethod.PUT;

import io.vecraft.coordinator.read.ChecksumAnswer;
import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.CollectionBody;
import io.vecraft.edge.body.ShardBody;
import io.vecraft.edge.body.SwapBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.CollectionService;
import io.vecraft.edge.call.Reads;
import io.vecraft.edge.response.CollectionResponses;
import java.util.List;
import java.util.Optional;

/** Collections. */
final class CollectionRoutes {
  private static final String COLLECTION = "/v1/collections/{collection}";

  private final CollectionBody bodies;
  private final ShardBody shardBodies;
  private final SwapBody swapBodies;
  private final CollectionService collections;
  private final Reads reads;
  private final Writers writers;
  private final Checks checks;

  CollectionRoutes(
      CollectionBody bodies,
      ShardBody shardBodies,
      SwapBody swapBodies,
      CollectionService collections,
      Reads reads,
      Writers writers,
      Checks checks) {
    this.bodies = bodies;
    this.shardBodies = shardBodies;
    this.swapBodies = swapBodies;
    this.collections = collections;
    this.reads = reads;
    this.writers = writers;
    this.checks = checks;
  }

  List<Route> routes() {
    return List.of(
        Route.of(PUT, COLLECTION, Endpoint.CREATE_COLLECTION, this::create),
        Route.of(
            GET, "/v1/collections", Endpoint.LIST_COLLECTIONS, this::list, "summary", "models"),
        Route.of(GET, COLLECTION, Endpoint.GET_COLLECTION, this::get),
        Route.of(PATCH, COLLECTION, Endpoint.ALTER_COLLECTION, this::alter),
        Route.of(DELETE, COLLECTION, Endpoint.DROP_COLLECTION, this::drop),
        Route.of(POST, "/v1/collections/swap", Endpoint.SWAP_COLLECTIONS, this::swap),
        Route.of(POST, COLLECTION + "/compact", Endpoint.COMPACT_COLLECTION, this::compact),
        Route.of(PUT, COLLECTION + "/shards/{shard}", Endpoint.MOVE_SHARD, this::move),
        Route.of(GET, COLLECTION + "/checksums", Endpoint.CHECKSUMS, this::checksums, "as_of"));
  }

  private String collection(Exchange x) {
    return checks.collection(x.parameter(0), "collection");
  }

  private Answer create(Exchange x, byte[] body) {
    CollectionService.Changed done =
        collections.create(x.call(), collection(x), bodies.definition(body));
    return changed(x, done.created() ? 201 : 200, done);
  }

  private Answer alter(Exchange x, byte[] body) {
    return changed(x, 200, collections.alter(x.call(), collection(x), bodies.change(body)));
  }

  private Answer changed(Exchange x, int status, CollectionService.Changed done) {
    return writers.written(status, x, CollectionResponses.CHANGED, done, done.stamp());
  }

  private Answer drop(Exchange x, byte[] body) {
    String name = collection(x);
    return writers.written(
        200, x, CollectionResponses.DROPPED, name, collections.drop(x.call(), name));
  }

  private Answer swap(Exchange x, byte[] body) {
    SwapBody.Pair pair = swapBodies.read(body);
    long stamp = collections.swap(x.call(), pair.a(), pair.b());
    return writers.written(200, x, CollectionResponses.SWAPPED, pair, stamp);
  }

  private Answer compact(Exchange x, byte[] body) {
    String name = collection(x);
    collections.compact(x.call(), name);
    return Answer.json(202, CollectionResponses.COMPACTING, name);
  }

  private Answer move(Exchange x, byte[] body) {
    int shard = shard(x.parameter(1));
    CollectionService.Moving moving =
        collections.move(x.call(), collection(x), shard, shardBodies.partition(body));
    return writers.written(200, x, CollectionResponses.MOVING, moving.shard(), moving.stamp());
  }

  private static int shard(String text) {
    boolean number =
        !text.isEmpty() && text.length() <= 9 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    if (!number) {
      throw Checks.invalid("a shard is a number from 0", "shard");
    }
    return Integer.parseInt(text);
  }

  private Answer get(Exchange x, byte[] body) {
    CollectionDescription description =
        collections.withModelWarnings(reads.describe(x.call(), collection(x)));
    return Answer.json(200, CollectionResponses.DESCRIPTION, description);
  }

  private Answer list(Exchange x, byte[] body) {
    boolean summary = x.queryFlag("summary");
    List<CollectionDescription> all = reads.list(x.call());
    Optional<List<String>> models =
        x.queryFlag("models") ? Optional.of(collections.models(x.call())) : Optional.empty();
    return Answer.json(
        200, CollectionResponses.LIST, new CollectionResponses.Listing(all, summary, models));
  }

  private Answer checksums(Exchange x, byte[] body) {
    ChecksumAnswer answer = reads.checksums(x.call(), collection(x), x.read());
    return writers.read(CollectionResponses.CHECKSUMS.json(answer), answer.consistency());
  }
}
