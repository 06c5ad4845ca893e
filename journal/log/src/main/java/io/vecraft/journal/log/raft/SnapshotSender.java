package io.vecraft.journal.log.raft;

import com.google.protobuf.ByteString;
import io.vecraft.common.Threads;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.journal.log.segment.SegmentFile;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.ReplicaFile;
import io.vecraft.proto.journal.ReplicaFilesPart;
import io.vecraft.proto.journal.ReplicaFilesRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the files of a replica to another one, on the Raft port: the segments as they are, so that
 * a new replica does not replay the log from its beginning. At most {@value #COPIES} copies at a
 * time; each waits for its receiver.
 */
final class SnapshotSender {
  static final String SERVICE = "vecraft.journal.v1.ReplicaFiles";
  static final MethodDescriptor<byte[], byte[]> COPY =
      ReplicaCalls.method(MethodDescriptor.MethodType.SERVER_STREAMING, SERVICE + "/Copy");

  private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);
  private static final int COPIES = 2;
  private static final int PART_BYTES = 1 << 20;

  private final String clusterId;
  private final Function<Integer, Optional<Replica>> replicas;
  private final Semaphore copies = new Semaphore(COPIES);

  SnapshotSender(String clusterId, Function<Integer, Optional<Replica>> replicas) {
    this.clusterId = clusterId;
    this.replicas = replicas;
  }

  ServerServiceDefinition service() {
    return ServerServiceDefinition.builder(SERVICE)
        .addMethod(COPY, ServerCalls.asyncServerStreamingCall(this::copy))
        .build();
  }

  private void copy(byte[] bytes, StreamObserver<byte[]> observer) {
    var call = (ServerCallStreamObserver<byte[]>) observer;
    var ready = new Semaphore(0);
    call.setOnReadyHandler(ready::release);
    call.setOnCancelHandler(ready::release);
    Threads.start(
        "journal-copy",
        () -> {
          try {
            copy(ReplicaFilesRequest.parseFrom(bytes), call, ready);
          } catch (Throwable e) {
            log.warn("cannot copy files to another replica", e);
            if (!call.isCancelled()) {
              call.onError(Status.UNAVAILABLE.withDescription(e.toString()).asRuntimeException());
            }
          }
        });
  }

  private void copy(
      ReplicaFilesRequest request, ServerCallStreamObserver<byte[]> call, Semaphore ready)
      throws IOException {
    Replica replica =
        replicas
            .apply(request.getPartition())
            .filter(r -> request.getClusterId().equals(clusterId))
            .orElseThrow(() ->
                new IOException("this node has no replica of partition " + request.getPartition()));
    if (!copies.tryAcquire()) {
      throw new IOException(COPIES + " copies are in progress");
    }
    SegmentStore store = replica.store();
    Runnable letGo = store.keepFiles();
    try {
      ReplicaDirectory.Copy copy = replica.copy();
      CopyHolds.Hold hold = replica.copies().hold(copy.position().getIndex());
      try {
        send(call, ready, replica, copy);
        hold.complete();
      } catch (Throwable e) {
        hold.release();
        throw e;
      }
      call.onCompleted();
    } finally {
      letGo.run();
      copies.release();
    }
  }

  private static void send(
      ServerCallStreamObserver<byte[]> call,
      Semaphore ready,
      Replica replica,
      ReplicaDirectory.Copy copy)
      throws IOException {
    send(call, ready, ReplicaFilesPart.newBuilder().setPosition(copy.position()));
    for (SegmentFile file : copy.files()) {
      send(
          call,
          ready,
          ReplicaFilesPart.newBuilder()
              .setFile(ReplicaFile.newBuilder().setName(file.name()).setBytes(file.bytes())));
      try (OpenFile open = replica.store().open(file)) {
        send(call, ready, open, file.bytes());
      }
    }
    send(call, ready, ReplicaFilesPart.newBuilder().setEnd(true));
  }

  private static void send(
      ServerCallStreamObserver<byte[]> call, Semaphore ready, OpenFile file, long end)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(PART_BYTES);
    for (long at = 0; at < end; ) {
      buffer.clear().limit((int) Math.min(PART_BYTES, end - at));
      int got = file.read(buffer, at);
      if (got <= 0) {
        throw new IOException("a file ended at byte " + at + " of " + end);
      }
      at += got;
      send(call, ready, ReplicaFilesPart.newBuilder().setData(ByteString.copyFrom(buffer.flip())));
    }
  }

  private static void send(
      ServerCallStreamObserver<byte[]> call, Semaphore ready, ReplicaFilesPart.Builder part)
      throws IOException {
    while (!call.isReady() && !call.isCancelled()) {
      ready.acquireUninterruptibly();
    }
    if (call.isCancelled()) {
      throw new IOException("the receiver has cancelled");
    }
    call.onNext(part.build().toByteArray());
  }
}
