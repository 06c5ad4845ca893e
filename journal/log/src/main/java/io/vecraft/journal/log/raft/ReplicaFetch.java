package io.vecraft.journal.log.raft;

import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.journal.log.segment.SegmentFile;
import io.vecraft.proto.journal.AppliedPosition;
import io.vecraft.proto.journal.ReplicaFile;
import io.vecraft.proto.journal.ReplicaFilesPart;
import io.vecraft.proto.journal.ReplicaFilesRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;

/** Copies the files of another replica into an empty directory, durably. */
final class ReplicaFetch {
  private static final int MESSAGE_BYTES = 4 << 20;

  private final FileAccess files;
  private final Path directory;
  private final Room room;
  private final Optional<RaftTls> tls;

  /** Space on the disk. */
  interface Room {
    /** Frees so many bytes, unless they are free. */
    void make(long bytes) throws IOException;
  }

  ReplicaFetch(FileAccess files, Path directory, Room room, Optional<RaftTls> tls) {
    this.files = files;
    this.directory = directory;
    this.room = room;
    this.tls = tls;
  }

  /**
   * Gets everything.
   *
   * @param from the replica that has the files
   * @return the position that the segments reach according to the sender; they are not checked yet
   * @throws IOException if the transfer breaks off
   */
  AppliedPosition run(RaftMember from, ReplicaFilesRequest request) throws IOException {
    ManagedChannel channel =
        ReplicaCalls.channel(from, tls)
            .keepAliveTime(ReplicaCalls.PING_AFTER_S, TimeUnit.SECONDS)
            .keepAliveTimeout(ReplicaCalls.PING_TIMEOUT_S, TimeUnit.SECONDS)
            .maxInboundMessageSize(MESSAGE_BYTES)
            .build();
    try {
      Iterator<byte[]> parts =
          ClientCalls.blockingServerStreamingCall(
              channel, SnapshotSender.COPY, CallOptions.DEFAULT, request.toByteArray());
      return receive(parts);
    } catch (StatusRuntimeException e) {
      throw new IOException("cannot copy the files of " + from.id(), e);
    } finally {
      channel.shutdownNow();
    }
  }

  private AppliedPosition receive(Iterator<byte[]> parts) throws IOException {
    AppliedPosition position = AppliedPosition.getDefaultInstance();
    OpenFile open = files.create(directory.resolve("receiving"));
    long written = 0;
    long wanted = 0;
    boolean ended = false;
    try {
      while (parts.hasNext()) {
        ReplicaFilesPart part = ReplicaFilesPart.parseFrom(parts.next());
        switch (part.getPartCase()) {
          case POSITION -> position = part.getPosition();
          case FILE -> {
            finish(open, written, wanted);
            ReplicaFile file = part.getFile();
            if (!SegmentFile.isSegment(file.getName())) {
              throw new IOException("unexpected file name " + file.getName());
            }
            room.make(file.getBytes());
            open = files.create(directory.resolve(file.getName()));
            written = 0;
            wanted = file.getBytes();
          }
          case DATA -> {
            open.write(part.getData().asReadOnlyByteBuffer(), written);
            written += part.getData().size();
          }
          case END -> ended = true;
          case PART_NOT_SET -> throw new IOException("a part of an unknown kind");
        }
      }
      finish(open, written, wanted);
    } finally {
      open.close();
    }
    if (!ended) {
      throw new IOException("the transfer ended early");
    }
    files.delete(directory.resolve("receiving"));
    SegmentFile.beginWithFirst(files, directory);
    files.syncDirectory(directory);
    return position;
  }

  private static void finish(OpenFile file, long written, long wanted) throws IOException {
    if (written != wanted) {
      throw new IOException("received %2$d bytes of a file of %1$d".formatted(wanted, written));
    }
    file.sync();
    file.close();
  }
}
