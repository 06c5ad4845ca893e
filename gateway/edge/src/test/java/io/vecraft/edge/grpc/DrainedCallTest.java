package io.vecraft.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.linecorp.armeria.client.grpc.GrpcClients;
import com.linecorp.armeria.server.Server;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.vecraft.edge.BareServices;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.proto.api.CreateKeyRequest;
import io.vecraft.proto.api.CreateKeyResponse;
import io.vecraft.proto.api.MetaServiceGrpc;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A write that outlasts the drain runs on, so its error must not say that it was not applied. */
class DrainedCallTest {
  private final CountDownLatch stalls = new CountDownLatch(1);

  private final class Stalling extends MetaServiceGrpc.MetaServiceImplBase {
    @Override
    public void createKey(CreateKeyRequest request, StreamObserver<CreateKeyResponse> out) {
      stalls.countDown();
    }
  }

  @Test
  void itsStatusHasNoErrorInfo() throws InterruptedException {
    try (Server server =
        Server.builder()
            .http(new InetSocketAddress("127.0.0.1", 0))
            .gracefulShutdownTimeoutMillis(50, 200)
            .service(
                GrpcInterface.serve(
                    BareServices.create(),
                    Runnable::run,
                    () -> false,
                    List.of(new Stalling()),
                    Endpoint::ofGrpcMethod))
            .build()) {
      server.start().join();
      String url = "http://127.0.0.1:" + server.activeLocalPort();
      var client = GrpcClients.newClient(url, MetaServiceGrpc.MetaServiceFutureStub.class);
      var answer = client.createKey(CreateKeyRequest.getDefaultInstance());
      stalls.await();
      server.stop().join();
      assertThat(StatusProto.fromThrowable(catchThrowable(answer::get)).getDetailsList()).isEmpty();
    }
  }
}
