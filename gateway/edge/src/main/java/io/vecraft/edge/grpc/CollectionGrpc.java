package io.vecraft.edge.grpc;

import io.grpc.stub.StreamObserver;
import io.vecraft.edge.call.CollectionParams;
import io.vecraft.edge.call.CollectionService;
import io.vecraft.edge.call.Reads;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.CollectionDescription;
import io.vecraft.proto.api.CollectionResponse;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.CompactCollectionRequest;
import io.vecraft.proto.api.CompactCollectionResponse;
import io.vecraft.proto.api.CreateCollectionRequest;
import io.vecraft.proto.api.DropCollectionRequest;
import io.vecraft.proto.api.DropCollectionResponse;
import io.vecraft.proto.api.GetCollectionRequest;
import io.vecraft.proto.api.IndexSettings;
import io.vecraft.proto.api.ListCollectionsRequest;
import io.vecraft.proto.api.ListCollectionsResponse;
import io.vecraft.proto.api.ReplicaState;
import io.vecraft.proto.api.ShardState;
import io.vecraft.proto.api.SwapCollectionsRequest;
import io.vecraft.proto.api.SwapCollectionsResponse;
import io.vecraft.proto.journal.CollectionDefinition;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** {@code CollectionService}. */
final class CollectionGrpc extends CollectionServiceGrpc.CollectionServiceImplBase {
  private final GrpcRunner runner;
  private final Convert convert;
  private final CollectionService collections;
  private final Reads reads;

  CollectionGrpc(GrpcRunner runner, Convert convert, CollectionService collections, Reads reads) {
    this.runner = runner;
    this.convert = convert;
    this.collections = collections;
    this.reads = reads;
  }

  @Override
  public void createCollection(
      CreateCollectionRequest request, StreamObserver<CollectionResponse> out) {
    runner.write(
        out,
        call -> {
          String name = convert.checks().collection(request.getName(), "name");
          return changed(call, collections.create(call.call(), name, definition(request)));
        });
  }

  private CollectionParams definition(CreateCollectionRequest request) {
    var params = new CollectionParams(convert.checks());
    if (request.getDimension() != 0) {
      params.dimension(request.getDimension(), "dimension");
    }
    if (!request.getMetric().isEmpty()) {
      params.metric(request.getMetric(), "metric");
    }
    if (request.getShards() != 0) {
      params.shards(request.getShards(), "shards");
    }
    if (request.getReplicas() != 0) {
      params.replicas(request.getReplicas(), "replicas");
    }
    if (!request.getPool().isEmpty()) {
      params.pool(request.getPool(), "pool");
    }
    schema(request.getSchemaMap(), params);
    if (request.getTimeTravelWindowS() != 0) {
      params.timeTravelWindowS(request.getTimeTravelWindowS(), "time_travel_window_s");
    }
    IndexSettings index = request.getIndex();
    if (index.getM() != 0) {
      params.m(index.getM(), "index.m");
    }
    if (index.getEfConstruction() != 0) {
      params.efConstruction(index.getEfConstruction(), "index.ef_construction");
    }
    if (!index.getQuantization().isEmpty()) {
      params.quantization(index.getQuantization(), "index.quantization");
    }
    if (!index.getLayout().isEmpty()) {
      params.layout(index.getLayout(), "index.layout");
    }
    if (request.hasEmbedding()) {
      params.embedding(
          new String(Structs.json(request.getEmbedding(), "embedding"), StandardCharsets.UTF_8));
    }
    return params;
  }

  private static void schema(Map<String, String> schema, CollectionParams params) {
    schema.forEach((name, type) -> params.schema(name, type, "schema." + name));
  }

  @Override
  public void alterCollection(
      AlterCollectionRequest request, StreamObserver<CollectionResponse> out) {
    runner.write(
        out,
        call -> {
          String name = convert.checks().collection(request.getName(), "name");
          var params = new CollectionParams(convert.checks());
          schema(request.getSchemaMap(), params);
          if (request.getTimeTravelWindowS() != 0) {
            params.timeTravelWindowS(request.getTimeTravelWindowS(), "time_travel_window_s");
          }
          if (request.getEfConstruction() != 0) {
            params.efConstruction(request.getEfConstruction(), "ef_construction");
          }
          if (!request.getLayout().isEmpty()) {
            params.layout(request.getLayout(), "layout");
          }
          if (request.getReplicas() != 0) {
            params.replicas(request.getReplicas(), "replicas");
          }
          if (!request.getPool().isEmpty()) {
            params.pool(request.getPool(), "pool");
          }
          return changed(call, collections.alter(call.call(), name, params));
        });
  }

  private CollectionResponse changed(GrpcCall call, CollectionService.Changed done) {
    return CollectionResponse.newBuilder()
        .setCollection(description(done.description()))
        .setCreated(done.created())
        .setHlc(done.stamp())
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(convert.tokens().encode(done.stamp())))
        .build();
  }

  @Override
  public void getCollection(
      GetCollectionRequest request, StreamObserver<CollectionDescription> out) {
    runner.read(
        out,
        call ->
            description(
                reads.describe(
                    call.call(), convert.checks().collection(request.getName(), "name"))));
  }

  @Override
  public void listCollections(
      ListCollectionsRequest request, StreamObserver<ListCollectionsResponse> out) {
    runner.read(
        out,
        call ->
            ListCollectionsResponse.newBuilder()
                .addAllCollections(
                    reads.list(call.call()).stream().map(CollectionGrpc::description).toList())
                .build());
  }

  @Override
  public void dropCollection(
      DropCollectionRequest request, StreamObserver<DropCollectionResponse> out) {
    runner.write(
        out,
        call -> {
          String name = convert.checks().collection(request.getName(), "name");
          long stamp = collections.drop(call.call(), name);
          return DropCollectionResponse.newBuilder()
              .setName(name)
              .setHlc(stamp)
              .setRequestId(call.call().requestId())
              .setSessionToken(call.token(convert.tokens().encode(stamp)))
              .build();
        });
  }

  @Override
  public void swapCollections(
      SwapCollectionsRequest request, StreamObserver<SwapCollectionsResponse> out) {
    runner.write(
        out,
        call -> {
          long stamp =
              collections.swap(
                  call.call(),
                  convert.checks().collection(request.getA(), "a"),
                  convert.checks().collection(request.getB(), "b"));
          return SwapCollectionsResponse.newBuilder()
              .setHlc(stamp)
              .setRequestId(call.call().requestId())
              .setSessionToken(call.token(convert.tokens().encode(stamp)))
              .build();
        });
  }

  @Override
  public void compactCollection(
      CompactCollectionRequest request, StreamObserver<CompactCollectionResponse> out) {
    runner.write(
        out,
        call -> {
          collections.compact(call.call(), convert.checks().collection(request.getName(), "name"));
          return CompactCollectionResponse.newBuilder()
              .setRequestId(call.call().requestId())
              .build();
        });
  }

  private static CollectionDescription description(
      io.vecraft.coordinator.read.CollectionDescription description) {
    CollectionDefinition definition = description.state().getDefinition();
    var message =
        CollectionDescription.newBuilder()
            .setName(definition.getName())
            .setId(description.state().getId())
            .setDimension(definition.getDimension())
            .setMetric(definition.getMetric())
            .setShards(definition.getShards())
            .setReplicas(definition.getReplicas())
            .setPool(definition.getPool())
            .putAllSchema(definition.getSchemaMap())
            .setTimeTravelWindowS(definition.getTimeTravelWindowS())
            .setIndex(
                IndexSettings.newBuilder()
                    .setM(definition.getHnswM())
                    .setEfConstruction(definition.getHnswEfConstruction())
                    .setQuantization(definition.getQuantization())
                    .setLayout(definition.getLayout()))
            .setOwner(definition.getOwner())
            .addAllWarnings(Convert.warnings(description.warnings(), ""))
            .setCreated(description.state().getCreatedStamp())
            .setSchemaVersion(description.state().getSchemaStamp())
            .setRecords(description.records());
    if (!definition.getEmbeddingJson().isEmpty()) {
      message.setEmbedding(
          Structs.struct(definition.getEmbeddingJson().getBytes(StandardCharsets.UTF_8)));
    }
    description.shards().forEach(shard -> message.addShardStates(shard(shard)));
    return message.build();
  }

  private static ShardState shard(
      io.vecraft.coordinator.read.CollectionDescription.ShardDescription description) {
    var shard =
        ShardState.newBuilder()
            .setShard(description.shard())
            .setPartition(description.partition())
            .setEpoch(description.epoch());
    description
        .replicas()
        .forEach(replica ->
            shard.addReplicas(
                ReplicaState.newBuilder()
                    .setNode(replica.node())
                    .setRecords(replica.records())
                    .setAppliedOffset(replica.appliedOffset())
                    .setFrontier(replica.frontier())
                    .setStalenessMs(replica.stalenessMs())
                    .setIndexedVectors(replica.vectorsIndexed())
                    .setNotIndexedVectors(replica.vectorsNotIndexed())
                    .setOffHeapBytes(replica.offHeapBytes())
                    .setCompacting(replica.compacting())));
    return shard.build();
  }
}
