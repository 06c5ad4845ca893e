package io.vecraft.common.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.vecraft.hooks.VanishingProxy;
import io.vecraft.proto.journal.JournalServiceGrpc;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.StatusRequest;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.proto.journal.TailRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InternalServerTest {
  private final CompletableFuture<Void> statusAsked = new CompletableFuture<>();
  private final CompletableFuture<Void> tailCancelled = new CompletableFuture<>();

  /** Answers a status only after its tail has been cancelled. */
  private final class Service extends JournalServiceGrpc.JournalServiceImplBase {
    @Override
    public void tail(TailRequest request, StreamObserver<PullResponse> observer) {
      ((ServerCallStreamObserver<PullResponse>) observer)
          .setOnCancelHandler(() -> tailCancelled.complete(null));
      observer.onNext(PullResponse.getDefaultInstance());
    }

    @Override
    public void pull(PullRequest request, StreamObserver<PullResponse> observer) {
      throw new IllegalStateException("a mistake of the service");
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      statusAsked.complete(null);
      tailCancelled.join();
      observer.onNext(StatusResponse.getDefaultInstance());
      observer.onCompleted();
    }
  }

  @Test
  @Tag("ci_tier")
  void bothEndsGiveUpAVanishedPeerAndTheChannelConnectsAgain() throws Exception {
    HostAndPort any = HostAndPort.of("127.0.0.1:0");
    try (var server = InternalServer.start(any, Optional.empty(), List.of(new Service()));
        var name = new VanishingProxy(server.port());
        var channels = new InternalChannels(Optional.empty())) {
      var stub = JournalServiceGrpc.newBlockingStub(channels.to(any.withPort(name.port())));
      var tail = stub.withWaitForReady().tail(TailRequest.getDefaultInstance());
      tail.next();

      name.vanish();

      assertThatThrownBy(tail::next).hasMessageStartingWith("UNAVAILABLE");
      assertThat(tailCancelled).succeedsWithin(Duration.ofMinutes(1));
      assertThat(stub.withWaitForReady().status(StatusRequest.getDefaultInstance())).isNotNull();
    }
  }

  @Test
  void aCallThatBlocksHoldsUpNoOtherOfItsConnection() throws Exception {
    HostAndPort any = HostAndPort.of("127.0.0.1:0");
    try (var server = InternalServer.start(any, Optional.empty(), List.of(new Service()));
        var channels = new InternalChannels(Optional.empty())) {
      Channel channel = channels.to(any.withPort(server.port()));
      var status =
          JournalServiceGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance());
      statusAsked.join();

      var stub = JournalServiceGrpc.newBlockingStub(channel);
      assertThatThrownBy(() -> stub.pull(PullRequest.getDefaultInstance()))
          .hasMessage("UNKNOWN: the call failed; see the log");

      tailCancelled.complete(null);
      assertThat(status.get()).isEqualTo(StatusResponse.getDefaultInstance());
    }
  }

  @Test
  void aStopEndsTailsFirstAndLetsOtherCallsFinish() throws Exception {
    HostAndPort any = HostAndPort.of("127.0.0.1:0");
    try (var server = InternalServer.start(any, Optional.empty(), List.of(new Service()));
        var channels = new InternalChannels(Optional.empty())) {
      Channel channel = channels.to(any.withPort(server.port()));
      var tail = JournalServiceGrpc.newBlockingStub(channel).tail(TailRequest.getDefaultInstance());
      tail.next();
      var status =
          JournalServiceGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance());
      statusAsked.join();

      server.close();

      assertThat(status.get()).isEqualTo(StatusResponse.getDefaultInstance());
      assertThatThrownBy(tail::next).hasMessage("UNAVAILABLE: the process is stopping");
    }
  }
}
