package io.vecraft.journal.log.raft;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;

/**
 * Lets the reply to a heartbeat acknowledge the entry that the heartbeat names, as Raft does.
 *
 * <p>Ratis 3.3.0 acknowledges an entry once, and its leader does not repeat an entry whose
 * acknowledgement was lost with a stream. The entry would wait for the next one. A new leader takes
 * no next entry until its first one is committed, so its partition would stand still for good.
 */
final class HeartbeatReplies<Q, A> extends SimpleForwardingServerCall<Q, A> {
  /** Indexes of entries by the call ids of the heartbeats that are not answered yet. */
  private final Map<Long, Long> flushed = new ConcurrentHashMap<>();

  HeartbeatReplies(ServerCall<Q, A> call) {
    super(call);
  }

  /**
   * Notes that the log is flushed up to the entry that a heartbeat names. Ratis succeeds only if
   * that entry is the leader's.
   */
  void acknowledge(AppendEntriesRequestProto heartbeat) {
    flushed.put(heartbeat.getServerRequest().getCallId(), heartbeat.getPreviousLog().getIndex());
  }

  @Override
  @SuppressWarnings("unchecked") // The changed reply has the type of the message.
  public void sendMessage(A message) {
    if (message instanceof AppendEntriesReplyProto reply) {
      Long index = flushed.remove(reply.getServerReply().getCallId());
      if (index != null && reply.getResult() == AppendResult.SUCCESS) {
        super.sendMessage((A) reply.toBuilder().setMatchIndex(index).build());
        return;
      }
    }
    super.sendMessage(message);
  }
}
