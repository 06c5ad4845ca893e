package io.vecraft.journal.catalog.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** From version 3.6.9 on, etcd checks the token when a lease is renewed. A mock has that rule. */
@Tag("ci_tier")
class EtcdTokenTest {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private volatile String valid = "first";

  @Test
  void aLeaseIsRenewedAfterItsTokenHasExpired() throws Exception {
    Server etcd =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Tokens())
            .addService(ServerInterceptors.intercept(new Leases(), new TokenCheck()))
            .build()
            .start();
    var settings =
        new EtcdSettings(
            List.of(URI.create("http://127.0.0.1:" + etcd.getPort())),
            "/",
            Optional.of(new EtcdSettings.Credentials("user", "password")),
            Optional.empty(),
            Duration.ofMinutes(1));
    try (var store = EtcdMetaStore.open(settings)) {
      MetaStore.Lease lease = store.grant(Duration.ofSeconds(10));
      assertThat(lease.keepAlive()).isTrue();

      valid = "second";

      assertThat(lease.keepAlive()).isTrue();
    } finally {
      etcd.shutdownNow();
    }
  }

  private final class Tokens extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      answer.onNext(AuthenticateResponse.newBuilder().setToken(valid).build());
      answer.onCompleted();
    }
  }

  private final class TokenCheck implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (valid.equals(headers.get(TOKEN))) {
        return next.startCall(call, headers);
      }
      call.close(
          Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  private static final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> answer) {
      answer.onNext(LeaseGrantResponse.newBuilder().setID(1).setTTL(request.getTTL()).build());
      answer.onCompleted();
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          answers.onNext(LeaseKeepAliveResponse.newBuilder().setID(1).setTTL(10).build());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }
  }
}
