package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.ClusterResponses.CLUSTER;

import io.grpc.stub.StreamObserver;
import io.vecraft.edge.admin.Cluster;
import io.vecraft.edge.admin.CollectionService;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.limits.Gate;
import io.vecraft.edge.response.ClusterResponses;
import io.vecraft.edge.service.Services;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.journal.api.Standby;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.api.CatalogCollection;
import io.vecraft.proto.api.CatalogDescription;
import io.vecraft.proto.api.ClusterDescription;
import io.vecraft.proto.api.MetaServiceGrpc;
import io.vecraft.proto.api.Placement;
import io.vecraft.proto.api.WatchCatalogRequest;
import io.vecraft.proto.api.WatchClusterRequest;
import io.vecraft.proto.journal.CollectionState;
import java.util.Optional;
import java.util.function.Function;

/** The streams of {@code MetaService}. */
final class MetaGrpc extends MetaServiceGrpc.MetaServiceImplBase {
  private static final long CATALOG_POLL_MS = 50;
  private static final long CLUSTER_POLL_MS = 1_000;

  private final GrpcRunner runner;
  private final Services services;
  private final CollectionService collections;
  private final Cluster cluster;
  private final CallFactory calls;
  private final Gate subscriptions;

  MetaGrpc(GrpcRunner runner, Services services) {
    this.runner = runner;
    this.services = services;
    this.collections = services.admin().collections();
    this.cluster = services.admin().cluster();
    this.calls = services.common().calls();
    this.subscriptions = services.common().traffic().inFlight().subscriptions();
  }

  @Override
  public void watchCluster(WatchClusterRequest request, StreamObserver<ClusterDescription> out) {
    watch(out, this::cluster, CLUSTER_POLL_MS);
  }

  @Override
  public void watchCatalog(WatchCatalogRequest request, StreamObserver<CatalogDescription> out) {
    watch(out, call -> catalog(collections.catalog(call.call())), CATALOG_POLL_MS);
  }

  /** Sends a state, and again whenever it has changed, until the key of the call is revoked. */
  private <A> void watch(StreamObserver<A> out, Function<GrpcCall, A> state, long pollMs) {
    runner.stream(
        out,
        (call, sink) -> {
          Optional<A> last = Optional.of(state.apply(call));
          try (Gate.Place _ = subscriptions.enter(call.call().share(), 1)) {
            sink.send(last.get());
            while (sink.open()) {
              Thread.sleep(pollMs);
              A now = state.apply(call);
              // After the read, so that no state from after a revocation is sent.
              calls.requireValid(call.call());
              if (!now.equals(last.get())) {
                sink.send(now);
                last = Optional.of(now);
              }
            }
          }
        });
  }

  private static CatalogDescription catalog(Catalog catalog) {
    var message = CatalogDescription.newBuilder().setStamp(catalog.stamp());
    for (CollectionState state : catalog.collections()) {
      var collection =
          CatalogCollection.newBuilder()
              .setId(state.getId())
              .setName(state.getDefinition().getName())
              .setDimension(Standby.described(state.getDefinition()).getDimension())
              .setMetric(Manhattan.releasedMetric(Standby.described(state.getDefinition())))
              .setActualMetric(
                  Manhattan.isChosen(Standby.described(state.getDefinition()))
                      ? Manhattan.NAME
                      : "")
              .setSchemaVersion(state.getSchemaStamp());
      ShardSplits.serving(state)
          .forEach(p ->
              collection.addPlacements(
                  Placement.newBuilder()
                      .setShard(p.getShard())
                      .setEpoch(p.getEpoch())
                      .setPartition(p.getPartition())));
      message.addCollections(collection);
    }
    return message.build();
  }

  private ClusterDescription cluster(GrpcCall call) {
    var state = new ClusterResponses.State(cluster.describe(call.call()), services.catalog().get());
    return fill(ClusterDescription.newBuilder(), CLUSTER, state).build();
  }
}
