package io.vecraft.e2e.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.vecraft.common.error.VecraftException;
import io.vecraft.program.assembly.Telemetry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Platforms set {@code OTEL_EXPORTER_OTLP_PROTOCOL=grpc} for all their Pods. */
@Tag("ci_tier")
class OtlpOverGrpcTest {
  private static final String ENDPOINT = "otel.exporter.otlp.endpoint";
  private static final String PROTOCOL = "otel.exporter.otlp.protocol";

  @AfterEach
  void forgetSettings() {
    System.clearProperty(ENDPOINT);
    System.clearProperty(PROTOCOL);
  }

  @Test
  void spansReachACollectorThatSpeaksGrpc() throws Exception {
    BlockingQueue<ExportTraceServiceRequest> received = new LinkedBlockingQueue<>();
    Server collector =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new TraceServiceGrpc.TraceServiceImplBase() {
                  @Override
                  public void export(
                      ExportTraceServiceRequest request,
                      StreamObserver<ExportTraceServiceResponse> response) {
                    received.add(request);
                    response.onNext(ExportTraceServiceResponse.getDefaultInstance());
                    response.onCompleted();
                  }
                })
            .build()
            .start();
    try {
      System.setProperty(ENDPOINT, "http://127.0.0.1:" + collector.getPort());
      System.setProperty(PROTOCOL, "grpc");
      try (var telemetry = Telemetry.ofEnvironment("gateway", "g1")) {
        telemetry.tracing().telemetry().getTracer("test").spanBuilder("one").startSpan().end();
      }
      ExportTraceServiceRequest request = received.poll(30, TimeUnit.SECONDS);
      assertThat(request).isNotNull();
      assertThat(request.getResourceSpans(0).getScopeSpans(0).getSpans(0).getName())
          .isEqualTo("one");
    } finally {
      collector.shutdownNow();
    }
  }

  @Test
  void aProtocolThatDoesNotExistIsNamed() {
    System.setProperty(ENDPOINT, "http://127.0.0.1:1");
    System.setProperty(PROTOCOL, "carrier-pigeon");
    assertThatThrownBy(() -> Telemetry.ofEnvironment("gateway", "g1"))
        .isInstanceOf(VecraftException.class)
        .hasMessageContaining("carrier-pigeon");
  }
}
