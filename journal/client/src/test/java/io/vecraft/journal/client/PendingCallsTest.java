package io.vecraft.journal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.journal.api.JournalApi;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci_tier")
final class PendingCallsTest {
  @Test
  void aSilentNodeIsWaitedForBrieflyAndItsLateAnswerCounts() {
    var small = StringValue.of("r");
    var large = StringValue.of("r".repeat(PendingCalls.SMALL_BYTES));
    var sent = new ArrayList<CompletableFuture<String>>();
    var calls =
        new PendingCalls<StringValue, String>(
            (_, _) -> {
              sent.add(new CompletableFuture<>());
              return sent.getLast();
            },
            ErrorCode.UNAVAILABLE);
    try (var channels = new InternalChannels(Optional.empty())) {
      // The nodes only stand for themselves: no call uses their channel.
      var channel = channels.to(HostAndPort.of("127.0.0.1:1"));
      JournalApi silent = new GrpcJournalApi(channel, PendingCalls.ATTEMPT);
      JournalApi other = new GrpcJournalApi(channel, PendingCalls.ATTEMPT);

      assertThatThrownBy(calls.attempt(silent, small)::join).hasMessageContaining("in time");
      assertThat(calls.patience(silent, small)).isLessThan(PendingCalls.ATTEMPT);
      assertThat(calls.patience(silent, large)).isEqualTo(PendingCalls.ATTEMPT);
      assertThat(calls.patience(other, small)).isEqualTo(PendingCalls.ATTEMPT);

      // The connection is given up, and the next call waits for a new one.
      sent.getLast().completeExceptionally(new IllegalStateException("closed"));
      assertThatThrownBy(calls.attempt(silent, small)::join).hasMessageContaining("closed");
      assertThat(calls.patience(silent, small)).isLessThan(PendingCalls.ATTEMPT);
      assertThatThrownBy(calls.attempt(silent, small)::join).hasMessageContaining("in time");

      sent.getLast().complete("late");
      assertThat(calls.attempt(silent, small).join()).isEqualTo("late");
      assertThat(sent).hasSize(2);
    }
  }
}
