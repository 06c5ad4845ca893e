package io.vecraft.program.role;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.catalog.store.ClusterRegistry;
import io.vecraft.journal.catalog.store.NodeLease;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.proto.storage.ReplicaReport;
import io.vecraft.proto.storage.ReportRequest;
import io.vecraft.proto.storage.ReportResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongBiFunction;

/**
 * A storage node without data, which reports every replica that the catalog gives it as caught up.
 * Its sizes are those of the manual for a billion vectors of 768 dimensions.
 */
final class SimulatedStorage extends PlacementServiceGrpc.PlacementServiceImplBase
    implements AutoCloseable {
  private static final long MEMORY_BYTES = 102L << 30;
  private static final long DISK_BYTES = 750L << 30;
  private static final long MEMORY_PER_RECORD = 750;
  private static final long DISK_PER_RECORD = 3_800;

  private final String name;
  private final CatalogSource catalogs;
  private final ToLongBiFunction<CollectionState, ShardPlacement> records;
  private final InternalServer server;
  private final NodeLease lease;

  SimulatedStorage(
      String name,
      String zone,
      ClusterRegistry registry,
      CatalogSource catalogs,
      ToLongBiFunction<CollectionState, ShardPlacement> records) {
    this.name = name;
    this.catalogs = catalogs;
    this.records = records;
    this.server =
        InternalServer.start(new HostAndPort("127.0.0.1", 0), Optional.empty(), List.of(this));
    var registration =
        NodeRegistration.newBuilder()
            .setName(name)
            .setRole("storage")
            .setZone(zone)
            .setAddress("127.0.0.1:" + server.port())
            .setFeatureLevel(FeatureLevels.SUPPORTED)
            .build();
    this.lease = registry.register(() -> registration, Duration.ofHours(1), MachineTime.SYSTEM);
  }

  @Override
  public void report(ReportRequest request, StreamObserver<ReportResponse> answer) {
    var report = ReportResponse.newBuilder().setNode(name);
    report.getCapacityBuilder().setMemoryBytes(MEMORY_BYTES).setDiskBytes(DISK_BYTES);
    for (CollectionState collection : catalogs.current().collections()) {
      ShardSplits.stored(collection).stream()
          .filter(shard -> ReplicaMap.has(shard, name))
          .forEach(shard -> report.addReplicas(replica(collection, shard)));
    }
    answer.onNext(report.build());
    answer.onCompleted();
  }

  private ReplicaReport replica(CollectionState collection, ShardPlacement shard) {
    long count = records.applyAsLong(collection, shard);
    var replica =
        ReplicaReport.newBuilder()
            .setServes(ReplicaMap.serves(shard, name))
            .setFrontier(Stamp.of(Stamp.MAX_MILLIS, 0, 0))
            .setRecords(count);
    replica.getShardBuilder().setCollectionId(collection.getId()).setShard(shard.getShard());
    replica
        .getSizeBuilder()
        .setMemoryBytes(count * MEMORY_PER_RECORD)
        .setDiskBytes(count * DISK_PER_RECORD);
    return replica.build();
  }

  @Override
  public void close() {
    lease.close();
    server.close();
  }
}
