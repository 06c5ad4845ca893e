package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1alpha.ServerReflectionGrpc;
import io.grpc.reflection.v1alpha.ServerReflectionRequest;
import io.grpc.stub.MetadataUtils;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.qdrant.client.grpc.PointsGrpc;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Health, reflection, tracing ids and the age of connections. */
class GrpcRulesTest {
  private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

  private static Standalone server;
  private static Iterator<HealthCheckResponse> watch;

  @BeforeAll
  static void start(@TempDir Path data) {
    Limits limits =
        Limits.defaults().with(Limit.CONNECTION_AGE_MS, 200).with(Limit.IDLE_CONNECTION_MS, 5_000);
    server =
        Standalone.start(
            StandaloneConfig.builder(data).port(0).qdrantPorts(List.of(0)).limits(limits).build());
    new RawHttp(server.port()).send("PUT", "/v1/collections/c", "{\"dimension\":1}");
    watch =
        HealthGrpc.newBlockingStub(channel(server.port()))
            .watch(HealthCheckRequest.getDefaultInstance());
    assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
  }

  /** The watch has outlived the renewals of its connection. */
  @AfterAll
  static void stopAndEndTheWatch() {
    server.close();
    assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    assertThat(watch.hasNext()).isFalse();
    CHANNELS.forEach(ManagedChannel::shutdownNow);
  }

  private static ManagedChannel channel(int port) {
    var credentials = InsecureChannelCredentials.create();
    CHANNELS.add(Grpc.newChannelBuilderForAddress("127.0.0.1", port, credentials).build());
    return CHANNELS.getLast();
  }

  @Test
  void aBusyChannelIsRenewedWithoutAFailedCall() {
    ManagedChannel channel = CHANNELS.getFirst();
    var searches = VectorSearchServiceGrpc.newBlockingStub(channel);
    var request = SearchRequest.newBuilder().setCollection("c").addVector(1).build();
    for (int renewals = 0; renewals < 3; renewals++) {
      var renewed = new AtomicBoolean();
      searches.search(request);
      channel.notifyWhenStateChanged(ConnectivityState.READY, () -> renewed.set(true));
      while (!renewed.get()) {
        searches.search(request);
      }
    }
  }

  @Test
  void aConnectionOfRestEndsWithAnAnswerThatSaysSo() throws IOException {
    byte[] search = RawHttp.request("POST", "/v1/collections/c/search", "{\"vector\":[1]}");
    try (var socket = new Socket("127.0.0.1", server.port())) {
      RawHttp.Response answer;
      do {
        socket.getOutputStream().write(search);
        answer = RawHttp.read(socket.getInputStream(), false);
        assertThat(answer.status()).isEqualTo(200);
      } while (answer.header("connection").isEmpty());
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void theOlderReflectionDescribesEachPort() throws Exception {
    for (int port : List.of(server.port(), server.qdrantPorts().getFirst())) {
      var call = ServerReflectionGrpc.newBlockingV2Stub(channel(port)).serverReflectionInfo();
      call.write(ServerReflectionRequest.newBuilder().setListServices("").build());
      var services = call.read().getListServicesResponse().getServiceList();
      assertThat(services.toString())
          .contains(port == server.port() ? "vecraft.v1.RecordService" : "qdrant.Points");
      for (var service : services) {
        call.write(
            ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol(service.getName())
                .build());
        assertThat(call.read().hasFileDescriptorResponse()).as(service.getName()).isTrue();
      }
      call.halfClose();
      assertThat(call.read()).isNull();
    }
  }

  @Test
  void aTracingIdFailsNoWriteOfQdrant() {
    var points = PointsGrpc.newBlockingStub(channel(server.qdrantPorts().getFirst()));
    int number = 0;
    for (String id : List.of("same", "same", "web-1/Ab3dE-000001")) {
      var traced = new Metadata();
      traced.put(Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER), id);
      var point =
          PointStruct.newBuilder()
              .setId(PointIdFactory.id(number++))
              .setVectors(VectorsFactory.vectors(1));
      var request = UpsertPoints.newBuilder().setCollectionName("c").addPoints(point).build();
      var stub = points.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(traced));
      assertThat(stub.upsert(request).getResult().getOperationId()).isPositive();
    }
  }
}
