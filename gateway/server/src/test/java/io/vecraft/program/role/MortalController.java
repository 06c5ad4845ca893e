package io.vecraft.program.role;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.control.Control;
import io.vecraft.control.ControllerContext;
import io.vecraft.control.plan.ReplicaPlan;
import io.vecraft.journal.catalog.store.MetaStoreException;
import io.vecraft.journal.catalog.store.Transaction;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.InstallRequest;
import io.vecraft.proto.journal.ReplaceReplicaRequest;
import io.vecraft.proto.journal.SealRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A controller that takes one step that none of its predecessors took, and dies before the next.
 * From then on nothing that it sends arrives. It may repeat any earlier step.
 */
final class MortalController implements ClientInterceptor, AutoCloseable {
  private static final Control.Settings SETTINGS =
      new Control.Settings(
          new ReplicaPlan.Settings(1, 1, 1),
          Duration.ofHours(1),
          Duration.ofMillis(100),
          JournalNodes.CLOCK_OFFSET,
          0,
          false,
          Optional.empty());

  private final List<String> taken;
  private final int takenBefore;
  private final InternalChannels channels;
  private final Control control;
  private volatile Optional<String> diedBefore = Optional.empty();

  /**
   * Starts it.
   *
   * @param taken the steps of its predecessors, to which it adds its own
   */
  MortalController(JournalNodes nodes, List<String> taken) {
    this.taken = taken;
    this.takenBefore = taken.size();
    this.channels = new InternalChannels(Optional.empty(), List.of(this));
    this.control =
        Control.start(
            new ControllerContext(
                "c" + takenBefore,
                nodes.store(this::transact),
                channels,
                MachineTime.SYSTEM,
                Optional.empty()),
            SETTINGS);
  }

  /** The step that it did not take; empty while it lives. */
  Optional<String> diedBefore() {
    return diedBefore;
  }

  private synchronized boolean survives(Optional<String> step) {
    if (diedBefore.isEmpty() && step.isPresent() && !taken.contains(step.get())) {
      if (taken.size() == takenBefore) {
        taken.add(step.get());
      } else {
        diedBefore = step;
      }
    }
    return diedBefore.isEmpty();
  }

  private void transact(Transaction transaction) {
    boolean record =
        transaction.changes().stream()
            .anyMatch(c -> c instanceof Transaction.Change.Put put && put.key().equals("cluster"));
    if (!survives(Optional.of("record").filter(_ -> record))) {
      throw new MetaStoreException("the controller is dead", new IllegalStateException());
    }
  }

  /** Every controller takes over, so that is no step of a change. Neither are questions. */
  private static Optional<String> step(Object request, String node) {
    return switch (request) {
      case SealRequest _ -> Optional.of("seal at " + node);
      case InstallRequest _ -> Optional.of("install at " + node);
      case ReplaceReplicaRequest replace ->
          Optional.of(
              "replace '%s' in %d at %s".formatted(replace.getId(), replace.getPartition(), node));
      case AppendBatchRequest batch ->
          Optional.of(batch.getAppends(0).getOperations(0))
              .filter(operation -> !operation.hasBeginControl())
              .map(operation ->
                  "%s in %d, epoch %d"
                      .formatted(
                          operation.getKindCase(),
                          batch.getPartition(),
                          operation.getSetPartitionGroup().getGroup().getEpoch()));
      default -> Optional.empty();
    };
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      private boolean sent;

      @Override
      public void sendMessage(Q request) {
        sent = survives(step(request, next.authority()));
        if (sent) {
          super.sendMessage(request);
        }
      }

      @Override
      public void halfClose() {
        if (sent) {
          super.halfClose();
        } else {
          cancel("the controller is dead", null);
        }
      }
    };
  }

  /** Also ends its lease, which spares the successor the wait. */
  @Override
  public void close() {
    control.close();
    channels.close();
  }
}
