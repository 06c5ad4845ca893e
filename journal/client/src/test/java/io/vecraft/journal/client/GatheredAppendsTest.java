package io.vecraft.journal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendBatchResponse;
import io.vecraft.proto.journal.AppendResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GatheredAppendsTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<Call> calls = new CopyOnWriteArrayList<>();

  /** Each append is known by its least stamp, which is answered as its offset. */
  private record Call(AppendBatchRequest request, CompletableFuture<AppendBatchResponse> answer) {
    List<Long> appends() {
      return request.getAppendsList().stream().map(Append::getMinStamp).toList();
    }

    void succeed() {
      var response = AppendBatchResponse.newBuilder();
      appends().forEach(number -> response.addResultsBuilder().setOffset(number));
      answer.complete(response.build());
    }
  }

  private GatheredAppends withAllCallsInFlight(Duration waitMax) {
    var appends =
        new GatheredAppends(
            request -> {
              var call = new Call(request, new CompletableFuture<>());
              calls.add(call);
              return call.answer;
            },
            waitMax);
    send(appends, 0, 1);
    send(appends, 0, 2);
    assertThat(calls).extracting(Call::appends).containsExactly(List.of(1L), List.of(2L));
    return appends;
  }

  private static CompletableFuture<List<Long>> send(
      GatheredAppends appends, int bytes, long... numbers) {
    var request = AppendBatchRequest.newBuilder().setPartition(3);
    LongStream.of(numbers)
        .forEach(n -> request.addAppendsBuilder().setMinStamp(n).setTenant("t".repeat(bytes)));
    return appends
        .append(request.build())
        .thenApply(all -> all.getResultsList().stream().map(AppendResult::getOffset).toList());
  }

  @Test
  void thoseThatWaitShareACallAndEachGetsItsOwnResults() {
    var appends = withAllCallsInFlight(NEVER);
    var first = send(appends, 0, 3, 4);
    var second = send(appends, 0, 5);
    assertThat(calls).hasSize(2);

    calls.get(1).succeed();
    assertThat(calls.get(2).appends()).containsExactly(3L, 4L, 5L);
    assertThat(calls.get(2).request.getPartition()).isEqualTo(3);

    calls.get(2).succeed();
    assertThat(first).isCompletedWithValue(List.of(3L, 4L));
    assertThat(second).isCompletedWithValue(List.of(5L));
  }

  @Test
  void aFailureReachesAllOfItsCallAndNoOthers() {
    var appends = withAllCallsInFlight(NEVER);
    var first = send(appends, 0, 3);
    var second = send(appends, 0, 4);
    calls.get(0).succeed();
    var later = send(appends, 0, 5);

    calls.get(2).answer.completeExceptionally(new IllegalStateException());
    calls.get(3).succeed();

    assertThat(List.of(first, second)).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(later).isCompletedWithValue(List.of(5L));
  }

  @Test
  void largeAppendsAndFullCallsDoNotWait() {
    var appends = withAllCallsInFlight(NEVER);
    send(appends, GatheredAppends.BYTES_MAX / 2, 3);
    send(appends, GatheredAppends.BYTES_MAX, 4);
    send(appends, GatheredAppends.BYTES_MAX / 2, 5);

    assertThat(calls).extracting(Call::appends).endsWith(List.of(4L), List.of(3L, 5L));
  }

  @Test
  void callsThatHangHoldBackOthersOnlyForAWhile() {
    send(withAllCallsInFlight(Duration.ofMillis(20)), 0, 3);

    await().atMost(Duration.ofMinutes(1)).until(() -> calls.size() == 3);
  }
}
