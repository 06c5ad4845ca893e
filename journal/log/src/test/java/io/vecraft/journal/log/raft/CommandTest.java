package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.Proposal;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.ConsensusEntry;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replicas of different releases decide an entry alike, or the older one stops. */
class CommandTest {
  private static Proposal with(Append append) {
    return new Proposal(1 << 8, List.of(Appends.open(1, 0), append));
  }

  private static Proposal raise(int level) {
    return with(
        Appends.of(
            "raise",
            Operation.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level))
                .build()));
  }

  private static Command decoded(Command command) {
    return Command.decode(ByteBuffer.wrap(command.encode()));
  }

  @Test
  void onlyABatchWithARaiseIsOfAKindThatTheFirstReleasesLack() throws Exception {
    assertThat(
            ConsensusEntry.parseFrom(new Command.Batch(with(Appends.open(1, 1))).encode())
                .hasBatch())
        .isTrue();
    var raising = new Command.Batch(raise(2));
    assertThat(ConsensusEntry.parseFrom(raising.encode()).hasRaise()).isTrue();
    assertThat(decoded(raising)).isEqualTo(new Command.Batch(raise(2), 2));
  }

  @Test
  void theLeaderBoundsARaiseAndAnOlderReplicaStopsAtIt() {
    int later = FeatureLevels.SUPPORTED + 1;
    assertThat(decoded(new Command.Batch(raise(later))))
        .isEqualTo(new Command.Batch(raise(later), FeatureLevels.SUPPORTED));
    assertThatThrownBy(() -> decoded(new Command.Batch(raise(later), later)))
        .hasMessageContaining("raises the feature level to " + later);
  }
}
