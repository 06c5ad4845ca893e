package io.vecraft.journal.client;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.api.WireErrors;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ArchiveServiceGrpc;
import io.vecraft.proto.journal.ArchiveServiceGrpc.ArchiveServiceBlockingStub;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.proto.journal.Cleaning;
import io.vecraft.proto.journal.CreateSnapshotRequest;
import io.vecraft.proto.journal.DeleteSnapshotRequest;
import io.vecraft.proto.journal.DeleteSnapshotResponse;
import io.vecraft.proto.journal.DescribeArchiveRequest;
import io.vecraft.proto.journal.DescribeArchiveResponse;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.ListSnapshotsRequest;
import io.vecraft.proto.journal.ListSnapshotsResponse;
import io.vecraft.proto.journal.RekeyRequest;
import io.vecraft.proto.journal.RekeyResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The archive of a journal of several nodes: every call goes to the node that leads SYSTEM. A node
 * that does not respond, or does not lead, is no reason to give up before the deadline; every other
 * error is that of the call.
 */
final class RoutedArchive implements ArchiveApi {
  private static final long PAUSE_MS = 250;

  private final Supplier<Map<String, Channel>> nodes;
  private final Leaders leaders = new Leaders();

  /**
   * An archive behind its nodes.
   *
   * @param nodes those that may lead SYSTEM now, by name
   */
  RoutedArchive(Supplier<Map<String, Channel>> nodes) {
    this.nodes = nodes;
  }

  @Override
  public ArchivedSnapshot createSnapshot(CreateSnapshotRequest request, Deadline deadline) {
    return ask(deadline, node -> node.createSnapshot(request));
  }

  @Override
  public ListSnapshotsResponse listSnapshots(ListSnapshotsRequest request, Deadline deadline) {
    return ask(deadline, node -> node.listSnapshots(request));
  }

  @Override
  public void deleteSnapshot(DeleteSnapshotRequest request, Deadline deadline) {
    DeleteSnapshotResponse unused = ask(deadline, node -> node.deleteSnapshot(request));
  }

  @Override
  public List<ErasureFinding> clean(Cleaning cleaning, Deadline deadline) {
    return ask(deadline, node -> node.clean(cleaning)).getFindingsList();
  }

  @Override
  public RekeyResponse rekey(Deadline deadline) {
    return ask(deadline, node -> node.rekey(RekeyRequest.getDefaultInstance()));
  }

  @Override
  public DescribeArchiveResponse describe(Deadline deadline) {
    return ask(deadline, node -> node.describe(DescribeArchiveRequest.getDefaultInstance()));
  }

  private <T> T ask(Deadline deadline, Function<ArchiveServiceBlockingStub, T> call) {
    while (true) {
      var last = new VecraftException(ErrorCode.UNAVAILABLE, "no node of the journal is known");
      Map<String, Channel> now = nodes.get();
      for (String node : leaders.order(Partitions.SYSTEM, new ArrayList<>(now.keySet()))) {
        try {
          T answer =
              call.apply(
                  ArchiveServiceGrpc.newBlockingStub(Objects.requireNonNull(now.get(node)))
                      .withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS));
          leaders.learn(Partitions.SYSTEM, node);
          return answer;
        } catch (StatusRuntimeException e) {
          Optional<VecraftException> sent = WireErrors.fromGrpc(e);
          if (sent.filter(error -> error.code() != ErrorCode.NOT_LEADER).isPresent()) {
            throw sent.get();
          }
          leaders.forget(Partitions.SYSTEM, node);
          last =
              sent.isPresent()
                  ? new VecraftException(
                      ErrorCode.UNAVAILABLE, "the journal has no leader that responds")
                  : WireErrors.ofCall(e, "journal node " + node, ErrorCode.UNAVAILABLE);
        }
      }
      if (deadline.remainingNanos() < TimeUnit.MILLISECONDS.toNanos(PAUSE_MS)) {
        throw last;
      }
      pause();
    }
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "interrupted while waiting for the archive");
    }
  }
}
