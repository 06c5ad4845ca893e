package io.vecraft.storage.rpc;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.proto.storage.AtRequest;
import io.vecraft.proto.storage.CheckpointPart;
import io.vecraft.proto.storage.CopiedFile;
import io.vecraft.proto.storage.CopyCheckpointRequest;
import io.vecraft.proto.storage.JournalNeed;
import io.vecraft.proto.storage.JournalNeeds;
import io.vecraft.proto.storage.NumberResponse;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.proto.storage.ReportRequest;
import io.vecraft.proto.storage.ReportResponse;
import io.vecraft.storage.checkpoint.OpenCheckpoint;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Tells control which replicas a storage node has and where they stand, and hands checkpoints to
 * nodes that are to have a replica; for the internal port only. The node is the caller's. Safe for
 * concurrent use.
 */
public final class GrpcPlacementService extends PlacementServiceGrpc.PlacementServiceImplBase {
  private static final int COPIES_MAX = 4;
  private static final int PART_BYTES = 1 << 20;
  private static final long READY_POLL_MS = 2;

  private final StorageNode node;
  private final RpcServerCalls calls;
  private final Semaphore copies = new Semaphore(COPIES_MAX);

  public GrpcPlacementService(StorageNode node, StorageRpcSettings settings) {
    this.node = node;
    this.calls = new RpcServerCalls(settings.longest(), settings.callsMax());
  }

  @Override
  public void report(ReportRequest request, StreamObserver<ReportResponse> observer) {
    calls.answer(
        observer,
        deadline -> {
          var report = ReportResponse.newBuilder();
          if (request.getPlacesUnopened()) {
            node.restored().expectPlacement();
            // These come first, so that a shard which is opened meanwhile is not left out.
            report.addAllReplicas(NodeReports.unopened(node));
          } else if (request.getNeedsAtStamp() == 0) {
            node.restored().expectNoPlacement();
          }
          report.mergeFrom(NodeReports.of(node).build());
          if (request.getNeedsAtStamp() > 0) {
            node.awaitCatalog(request.getNeedsAtStamp(), deadline);
            report.setJournalNeeds(needs());
          }
          return report.build();
        });
  }

  @Override
  public void copyCheckpoint(
      CopyCheckpointRequest request, StreamObserver<CheckpointPart> observer) {
    var out = (ServerCallStreamObserver<CheckpointPart>) observer;
    try (Copying one = copying()) {
      Optional<OpenCheckpoint> found =
          node.openCheckpoint(WireReads.fromWire(request.getShard()), request.getWithoutReplay());
      if (found.isPresent()) {
        try (OpenCheckpoint checkpoint = found.get()) {
          send(checkpoint, Set.copyOf(request.getCopiedList()), out);
        }
      }
      out.onCompleted();
    } catch (IOException e) {
      observer.onError(
          RpcServerCalls.toGrpc(
              new VecraftException(ErrorCode.UNAVAILABLE, "the checkpoint cannot be read: " + e)));
    } catch (RuntimeException e) {
      observer.onError(RpcServerCalls.toGrpc(e));
    }
  }

  @Override
  public void checksum(AtRequest request, StreamObserver<NumberResponse> observer) {
    calls.answer(
        observer,
        deadline -> {
          ShardId shard = WireReads.fromWire(request.getShard());
          ShardReader replica =
              node.reader(shard)
                  .orElseThrow(() ->
                      new VecraftException(
                          ErrorCode.UNAVAILABLE, "this node serves no replica of " + shard));
          replica.awaitFrontier(request.getStamp(), deadline);
          return NumberResponse.newBuilder()
              .setNumber(replica.checksum(request.getStamp()))
              .build();
        });
  }

  private JournalNeeds needs() {
    var needs = JournalNeeds.newBuilder();
    for (int partition : node.catalog().partitions().all()) {
      long offset = node.neededOffset(partition);
      if (offset < Long.MAX_VALUE) {
        needs.addPartitions(
            JournalNeed.newBuilder().setPartition(partition).setOffset(offset).build());
      }
    }
    return needs.build();
  }

  /** One of the copies that are made at a time. */
  private interface Copying extends AutoCloseable {
    @Override
    void close();
  }

  private Copying copying() {
    if (!copies.tryAcquire()) {
      throw new VecraftException(
          ErrorCode.BACK_PRESSURE, COPIES_MAX + " checkpoints are being copied, the limit");
    }
    return copies::release;
  }

  private static void send(
      OpenCheckpoint checkpoint,
      Set<CopiedFile> copied,
      ServerCallStreamObserver<CheckpointPart> out)
      throws IOException {
    out.onNext(
        CheckpointPart.newBuilder()
            .setManifest(ByteString.copyFrom(checkpoint.manifest().encode()))
            .build());
    ByteBuffer buffer = ByteBuffer.allocate(PART_BYTES);
    for (StoredFile file : checkpoint.manifest().contents().all()) {
      if (copied.contains(IncomingCheckpoint.wire(file))) {
        continue;
      }
      FileChannel channel = Objects.requireNonNull(checkpoint.files().get(file.name()));
      long at = 0;
      int read;
      do {
        buffer.clear();
        read = channel.read(buffer, at);
        // An empty file is a part too.
        if (read > 0 || at == 0) {
          awaitReady(out);
          out.onNext(
              CheckpointPart.newBuilder()
                  .setFile(file.name())
                  .setData(ByteString.copyFrom(buffer.flip()))
                  .build());
          at += Math.max(0, read);
        }
      } while (read > 0);
    }
  }

  /** Waits until the receiver has taken what was sent before. */
  private static void awaitReady(ServerCallStreamObserver<CheckpointPart> out) {
    while (!out.isReady()) {
      if (out.isCancelled()) {
        throw new VecraftException(ErrorCode.UNAVAILABLE, "the caller has disconnected");
      }
      try {
        Thread.sleep(READY_POLL_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new VecraftException(ErrorCode.UNAVAILABLE, "interrupted while copying");
      }
    }
  }
}
