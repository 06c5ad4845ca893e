package io.vecraft.storage.rpc;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.vecraft.proto.storage.CheckpointPart;
import io.vecraft.proto.storage.CopiedFile;
import io.vecraft.proto.storage.CopyCheckpointRequest;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.config.CheckpointSource;
import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of a storage node in another process. What comes is put into a directory beside
 * that of the shard, verified against the manifest when all of it is there, and counts only then. A
 * copy that breaks off continues with the files that are missing. Thread-safe.
 */
public final class RemoteCheckpoints implements CheckpointSource {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCheckpoints.class);
  private static final Duration LONGEST_CALL = Duration.ofHours(1);
  private static final Duration MANIFEST_CALL = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** With the pauses between them, enough for the other node to restart. */
  private static final int CALLS_WITHOUT_PROGRESS = 30;

  private final String name;
  private final Channel channel;

  /**
   * @param name of the node
   * @param channel to it; stays the caller's
   */
  public RemoteCheckpoints(String name, Channel channel) {
    this.name = name;
    this.channel = channel;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Optional<Manifest> copyCheckpoint(ShardId shard, ShardDirectory into) throws IOException {
    return copy(shard, into, /* withoutReplay= */ false);
  }

  @Override
  public Optional<Manifest> copyWithoutReplay(ShardId shard, ShardDirectory into)
      throws IOException {
    return copy(shard, into, /* withoutReplay= */ true);
  }

  private Optional<Manifest> copy(ShardId shard, ShardDirectory into, boolean withoutReplay)
      throws IOException {
    ShardDirectory incoming = into.incoming();
    try {
      Optional<Manifest> manifest = receive(shard, new IncomingCheckpoint(incoming), withoutReplay);
      return manifest.isEmpty()
          ? manifest
          : Optional.of(into.takeOver(incoming.path(), manifest.get()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the copy from storage node " + name + " was interrupted");
    } finally {
      incoming.discard();
    }
  }

  /** The manifest comes first, so the copy is cancelled after it. */
  @Override
  public Optional<Manifest> lastCheckpoint(ShardId shard) throws IOException {
    Context.CancellableContext call = Context.current().withCancellation();
    Context before = call.attach();
    try {
      return manifest(shard, parts(shard, List.of(), /* withoutReplay= */ true, MANIFEST_CALL));
    } catch (StatusRuntimeException e) {
      throw new IOException("storage node " + name + ": " + e.getStatus(), e);
    } finally {
      call.detachAndCancel(before, null);
    }
  }

  private Optional<Manifest> receive(ShardId shard, IncomingCheckpoint files, boolean withoutReplay)
      throws IOException, InterruptedException {
    int mostCopied = 0;
    int failures = 0;
    while (true) {
      try {
        return call(shard, files, withoutReplay);
      } catch (StatusRuntimeException e) {
        int copied = files.copied().size();
        if (copied > mostCopied) {
          LOG.info(
              "the copy of {} from {} continues after {} files: {}",
              shard,
              name,
              copied,
              e.getStatus());
          mostCopied = copied;
          failures = 0;
        } else if (copied == 0 || ++failures == CALLS_WITHOUT_PROGRESS) {
          throw new IOException("storage node " + name + ": " + e.getStatus(), e);
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private Optional<Manifest> call(ShardId shard, IncomingCheckpoint files, boolean withoutReplay)
      throws IOException {
    Iterator<CheckpointPart> parts = parts(shard, files.copied(), withoutReplay, LONGEST_CALL);
    Optional<Manifest> manifest = manifest(shard, parts);
    if (manifest.isPresent()) {
      files.receive(manifest.get(), parts);
    }
    return manifest;
  }

  private Iterator<CheckpointPart> parts(
      ShardId shard, Iterable<CopiedFile> copied, boolean withoutReplay, Duration time) {
    return PlacementServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(time)
        .copyCheckpoint(
            CopyCheckpointRequest.newBuilder()
                .setShard(WireReads.toWire(shard))
                .addAllCopied(copied)
                .setWithoutReplay(withoutReplay)
                .build());
  }

  private static Optional<Manifest> manifest(ShardId shard, Iterator<CheckpointPart> parts)
      throws IOException {
    if (!parts.hasNext()) {
      return Optional.empty();
    }
    Manifest manifest = Manifest.decode(parts.next().getManifest().toByteArray());
    if (!manifest.shard().equals(shard)) {
      throw new IOException("the checkpoint is of " + manifest.shard() + ", not of " + shard);
    }
    return Optional.of(manifest);
  }
}
