package io.vecraft.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.client.grpc.GrpcClients;
import com.linecorp.armeria.server.Server;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.channelz.v1.GetServersRequest;
import io.grpc.channelz.v1.GetServersResponse;
import io.grpc.stub.StreamObserver;
import io.vecraft.edge.BareServices;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.CatalogDescription;
import io.vecraft.proto.api.ListKeysRequest;
import io.vecraft.proto.api.ListKeysResponse;
import io.vecraft.proto.api.MetaServiceGrpc;
import io.vecraft.proto.api.WatchCatalogRequest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A method that is not declared, or does not check, serves no caller, whatever the grants. */
class UncheckedMethodTest {
  private final AtomicBoolean undeclaredRan = new AtomicBoolean();

  private final class Undeclared extends ChannelzGrpc.ChannelzImplBase {
    @Override
    public void getServers(GetServersRequest request, StreamObserver<GetServersResponse> out) {
      undeclaredRan.set(true);
      out.onNext(GetServersResponse.getDefaultInstance());
      out.onCompleted();
    }
  }

  private static final class Unchecked extends MetaServiceGrpc.MetaServiceImplBase {
    @Override
    public void listKeys(ListKeysRequest request, StreamObserver<ListKeysResponse> out) {
      out.onNext(ListKeysResponse.getDefaultInstance());
      out.onCompleted();
    }

    @Override
    public void watchCatalog(WatchCatalogRequest request, StreamObserver<CatalogDescription> out) {
      out.onNext(CatalogDescription.getDefaultInstance());
    }
  }

  @Test
  void itIsRefused() {
    Services services = BareServices.create();
    try (Server server =
        Server.builder()
            .http(new InetSocketAddress("127.0.0.1", 0))
            .service(
                GrpcInterface.serve(
                    services,
                    Runnable::run,
                    () -> false,
                    List.of(new Undeclared(), new Unchecked()),
                    Endpoint::ofGrpcMethod))
            .build()) {
      server.start().join();
      String url = "http://127.0.0.1:" + server.activeLocalPort();
      var undeclared = GrpcClients.newClient(url, ChannelzGrpc.ChannelzBlockingStub.class);
      assertThatThrownBy(() -> undeclared.getServers(GetServersRequest.getDefaultInstance()))
          .hasMessageStartingWith(
              "PERMISSION_DENIED: grpc.channelz.v1.Channelz/GetServers declares no permission");
      assertThat(undeclaredRan).isFalse();

      var unchecked = GrpcClients.newClient(url, MetaServiceGrpc.MetaServiceBlockingStub.class);
      assertThatThrownBy(() -> unchecked.listKeys(ListKeysRequest.getDefaultInstance()))
          .hasMessageStartingWith("PERMISSION_DENIED: LIST_KEYS has not checked");
      assertThatThrownBy(
              () -> unchecked.watchCatalog(WatchCatalogRequest.getDefaultInstance()).next())
          .hasMessageStartingWith("PERMISSION_DENIED: WATCH_CATALOG has not checked");
    }
    assertThat(services.common().traffic().inFlight().requests().taken()).isZero();
  }
}
