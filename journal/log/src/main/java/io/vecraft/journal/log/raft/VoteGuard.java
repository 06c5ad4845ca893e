package io.vecraft.journal.log.raft;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Stands before the Raft port. A vote leaves only when it is durable, its file's name too. Calls
 * that are not those of one replica to another are refused: Ratis would take entries and changes of
 * members from whoever reaches the port. So are calls that are meant for another replica: a node
 * that has lost what it knew has another id at the same address, and must not vote or take entries
 * as who it was. And calls for a partition that is being opened: of these Ratis takes the first
 * notice that files are to be fetched, fails as its log is not there, and from then on believes
 * that the fetching is under way, for good. And a replica that was here before, and has not got as
 * far again, gives no vote.
 */
final class VoteGuard implements GrpcServices.Customizer, ServerInterceptor {
  static final String NOT_OPEN = "the partition is being opened here";

  private static final String SERVICE = "ratis.grpc.RaftServerProtocolService";
  private static final String VOTE = SERVICE + "/requestVote";
  private static final Set<String> SERVICES =
      Set.of(SERVICE, SnapshotSender.SERVICE, PeerTerms.SERVICE);

  private final String self;
  private final Map<RaftGroupId, AppendGate> opened;
  private final Predicate<RaftGroupId> mayVote;
  private final DiskRoom room;
  private final Runnable makeDurable;
  private final List<ServerServiceDefinition> services;

  /**
   * A guard.
   *
   * @param self id of this replica
   * @param opened the groups whose calls are answered, as they change
   * @param mayVote whether the replica of an open one may vote
   * @param room without which no entries are accepted
   * @param makeDurable called before each answer to a request for a vote
   * @param services what else replicas ask of each other here
   */
  VoteGuard(
      String self,
      Map<RaftGroupId, AppendGate> opened,
      Predicate<RaftGroupId> mayVote,
      DiskRoom room,
      Runnable makeDurable,
      List<ServerServiceDefinition> services) {
    this.self = self;
    this.opened = opened;
    this.mayVote = mayVote;
    this.room = room;
    this.makeDurable = makeDurable;
    this.services = services;
  }

  @Override
  public NettyServerBuilder customize(
      NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
    return builder
        .keepAliveTime(ReplicaCalls.PING_AFTER_S, TimeUnit.SECONDS)
        .keepAliveTimeout(ReplicaCalls.PING_TIMEOUT_S, TimeUnit.SECONDS)
        .permitKeepAliveTime(ReplicaCalls.PING_TIMEOUT_S, TimeUnit.SECONDS)
        .intercept(this)
        .addServices(services);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    if (!SERVICES.contains(service)) {
      call.close(
          Status.PERMISSION_DENIED.withDescription("this port is for replicas only"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var replies = new HeartbeatReplies<>(call);
    if (!VOTE.equals(call.getMethodDescriptor().getFullMethodName())) {
      return new ForSelf<>(replies, next.startCall(replies, headers));
    }
    ServerCall.Listener<Q> votes =
        next.startCall(
            new SimpleForwardingServerCall<Q, A>(call) {
              @Override
              public void sendMessage(A message) {
                makeDurable.run();
                super.sendMessage(message);
              }
            },
            headers);
    return new ForSelf<>(replies, votes);
  }

  /** Lets through what is meant for this replica, and ends a call in which something is not. */
  private final class ForSelf<Q> extends SimpleForwardingServerCallListener<Q> {
    private final HeartbeatReplies<Q, ?> call;
    private boolean refused;

    ForSelf(HeartbeatReplies<Q, ?> call, ServerCall.Listener<Q> listener) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (refused) {
        return;
      }
      RaftRpcRequestProto request = request(message);
      if (!isForSelf(request)) {
        refuse("the replica here is " + self);
      } else if (!isForOpen(request)) {
        refuse(NOT_OPEN);
      } else if (message instanceof RequestVoteRequestProto && !mayVote.test(group(request))) {
        refuse("the replica here has less than it has acknowledged once");
      } else if (message instanceof AppendEntriesRequestProto entries) {
        @SuppressWarnings("unchecked") // It has the type of the message.
        Q bounded = (Q) CommitBound.apply(entries);
        if (entries.getEntriesCount() == 0) {
          heartbeat(entries, () -> super.onMessage(bounded));
        } else {
          append(entries, () -> super.onMessage(bounded));
        }
      } else if (message instanceof InstallSnapshotRequestProto notification
          && opened.get(group(request)) instanceof AppendGate gate) {
        @SuppressWarnings("unchecked") // It has the type of the message.
        Q bounded = (Q) CopyBound.apply(notification, gate.committed());
        super.onMessage(bounded);
      } else {
        super.onMessage(message);
      }
    }

    private void heartbeat(AppendEntriesRequestProto request, Runnable deliver) {
      AppendGate gate = opened.get(group(request.getServerRequest()));
      if (gate == null || !request.hasPreviousLog()) {
        deliver.run();
        return;
      }
      gate.passHeartbeat(
          request.getPreviousLog().getIndex(),
          flushed -> {
            if (flushed) {
              call.acknowledge(request);
            }
            deliver.run();
          });
    }

    private void append(AppendEntriesRequestProto entries, Runnable append) {
      AppendGate gate = opened.get(group(entries.getServerRequest()));
      if (gate == null) {
        refuse("the partition is not open here");
      } else if (room.isShort()) {
        refuse("the disk of " + self + " is full");
      } else if (!gate.pass(entries.getEntries(0).getIndex(), append)) {
        refuse("these entries are being written here");
      }
    }

    private void refuse(String why) {
      refused = true;
      call.close(Status.UNAVAILABLE.withDescription(why), new Metadata());
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        super.onHalfClose();
      }
    }
  }

  private static RaftRpcRequestProto request(Object message) {
    return switch (message) {
      case RequestVoteRequestProto m -> m.getServerRequest();
      case AppendEntriesRequestProto m -> m.getServerRequest();
      case InstallSnapshotRequestProto m -> m.getServerRequest();
      case StartLeaderElectionRequestProto m -> m.getServerRequest();
      case ReadIndexRequestProto m -> m.getServerRequest();
      default -> RaftRpcRequestProto.getDefaultInstance();
    };
  }

  private boolean isForSelf(RaftRpcRequestProto request) {
    return request.getReplyId().isEmpty() || request.getReplyId().toStringUtf8().equals(self);
  }

  private boolean isForOpen(RaftRpcRequestProto request) {
    return !request.hasRaftGroupId() || opened.containsKey(group(request));
  }

  private static RaftGroupId group(RaftRpcRequestProto request) {
    return RaftGroupId.valueOf(request.getRaftGroupId().getId());
  }
}
