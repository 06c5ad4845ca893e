package io.vecraft.common.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import io.grpc.stub.StreamObserver;
import io.vecraft.proto.journal.JournalServiceGrpc;
import io.vecraft.proto.journal.StatusRequest;
import io.vecraft.proto.journal.StatusResponse;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("It resolves all names of gRPC.")
class InternalChannelsTest {
  private static final class Service extends JournalServiceGrpc.JournalServiceImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      observer.onNext(StatusResponse.getDefaultInstance());
      observer.onCompleted();
    }
  }

  /** Like DNS, it answers when it is asked, and announces no change. */
  private static final class Names extends NameResolverProvider {
    final CompletableFuture<Void> forgotten = new CompletableFuture<>();
    volatile int port;

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return new NameResolver() {
        private Optional<Listener2> listener = Optional.empty();

        @Override
        public void start(Listener2 started) {
          listener = Optional.of(started);
          refresh();
        }

        @Override
        public void refresh() {
          var address = new EquivalentAddressGroup(new InetSocketAddress("127.0.0.1", port));
          var result =
              ResolutionResult.newBuilder()
                  .setAddressesOrError(StatusOr.fromValue(List.of(address)));
          listener.orElseThrow().onResult(result.build());
        }

        @Override
        public String getServiceAuthority() {
          return "peer";
        }

        @Override
        public void shutdown() {
          forgotten.complete(null);
        }
      };
    }

    @Override
    public String getDefaultScheme() {
      return "dns";
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return 10;
    }
  }

  private static InternalServer server() {
    return InternalServer.start(
        HostAndPort.of("127.0.0.1:0"), Optional.empty(), List.of(new Service()));
  }

  @Test
  void theFirstCallAfterAPeerHasMovedGoesToItsNewAddress() {
    var names = new Names();
    NameResolverRegistry.getDefaultRegistry().register(names);
    try (var moved = server();
        var channels = new InternalChannels(Optional.empty())) {
      var stub = JournalServiceGrpc.newBlockingStub(channels.to(HostAndPort.of("peer:1")));
      try (var former = server()) {
        names.port = former.port();
        assertThat(stub.status(StatusRequest.getDefaultInstance())).isNotNull();
      }
      assertThat(names.forgotten).succeedsWithin(Duration.ofMinutes(1));

      names.port = moved.port();

      assertThat(stub.status(StatusRequest.getDefaultInstance())).isNotNull();
    } finally {
      NameResolverRegistry.getDefaultRegistry().deregister(names);
    }
  }
}
