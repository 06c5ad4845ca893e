package io.vecraft.journal.log.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.log.Proposal;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.ConsensusEntry;
import io.vecraft.proto.journal.ProposedBatch;
import io.vecraft.proto.journal.ProposedClose;
import io.vecraft.proto.journal.ProposedRaise;
import java.nio.ByteBuffer;

/** What an entry of the consensus log says. */
public sealed interface Command {

  /**
   * Decide these appends.
   *
   * @param raisable the highest feature level that they may raise the partition to. The leader sets
   *     it, so that replicas of different releases decide the same.
   */
  record Batch(Proposal proposal, int raisable) implements Command {
    /** As this program proposes it. */
    public Batch(Proposal proposal) {
      this(proposal, raisable(proposal));
    }

    private static int raisable(Proposal proposal) {
      int level = FeatureLevels.FIRST;
      for (Append append : proposal.appends()) {
        if (append.getOperationsCount() == 1) {
          level = Math.max(level, append.getOperations(0).getRaiseFeatureLevel().getLevel());
        }
      }
      return Math.min(level, FeatureLevels.SUPPORTED);
    }
  }

  /**
   * Decide nothing at or below a stamp any more.
   *
   * @param stamp 0 closes nothing: the entry is there to be committed
   */
  record Close(long stamp) implements Command {}

  /** Take a checkpoint. The entry has that many bytes, at least one, which fill the log's file. */
  record Filler(int bytes) implements Command {}

  /** The entry's bytes. */
  default byte[] encode() {
    var entry = ConsensusEntry.newBuilder();
    switch (this) {
      case Batch(Proposal proposal, int raisable) -> {
        var batch =
            ProposedBatch.newBuilder().setStamp(proposal.stamp()).addAllAppends(proposal.appends());
        if (raisable == FeatureLevels.FIRST) {
          entry.setBatch(batch);
        } else {
          entry.setRaise(ProposedRaise.newBuilder().setLevel(raisable).setBatch(batch));
        }
      }
      case Filler(int bytes) ->
          entry.setClose(
              ProposedClose.newBuilder().setFiller(ByteString.copyFrom(new byte[bytes])));
      case Close c -> entry.setClose(ProposedClose.newBuilder().setStamp(c.stamp()));
    }
    return entry.build().toByteArray();
  }

  /**
   * Reads {@link #encode()}.
   *
   * @throws IllegalArgumentException if it says nothing that this program knows
   */
  static Command decode(ByteBuffer bytes) {
    try {
      ConsensusEntry entry = ConsensusEntry.parseFrom(bytes);
      return switch (entry.getKindCase()) {
        case BATCH -> batch(entry.getBatch(), FeatureLevels.FIRST);
        case RAISE -> batch(entry.getRaise().getBatch(), entry.getRaise().getLevel());
        case CLOSE ->
            entry.getClose().getFiller().isEmpty()
                ? new Close(entry.getClose().getStamp())
                : new Filler(entry.getClose().getFiller().size());
        case KIND_NOT_SET ->
            throw new IllegalArgumentException("an entry of a kind that is not known here");
      };
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("an entry is not protobuf", e);
    }
  }

  private static Batch batch(ProposedBatch batch, int raisable) {
    if (raisable > FeatureLevels.SUPPORTED) {
      throw new IllegalArgumentException(
          "an entry raises the feature level to %d, and this program supports %d: upgrade it"
              .formatted(raisable, FeatureLevels.SUPPORTED));
    }
    return new Batch(new Proposal(batch.getStamp(), batch.getAppendsList()), raisable);
  }
}
