package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.check;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests that make a server build its gRPC service are answered like later ones. */
class FirstGrpcCallTest {
  private static final String CHECK = "/grpc.health.v1.Health/Check";

  @TempDir Path directory;

  private Standalone start() {
    return Standalone.start(StandaloneConfig.builder(directory).port(0).build());
  }

  @Test
  void allCallsThatWaitForTheServiceAreAnswered() throws Exception {
    try (Standalone server = start()) {
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
      try {
        var health = HealthGrpc.newFutureStub(channel);
        var request = HealthCheckRequest.getDefaultInstance();
        for (var call : Stream.generate(() -> health.check(request)).limit(20).toList()) {
          assertThat(call.get().getStatus()).isEqualTo(ServingStatus.SERVING);
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void requestsOfRestToPathsOfGrpcGetErrorsOfRest() {
    try (Standalone server = start()) {
      var http = new RawHttp(server.port());
      for (int i = 0; i < 2; i++) {
        assertThat(http.send("POST", "/vecraft.v1.Nothing/Search", "{}").status()).isEqualTo(404);
      }
      check(http.send("GET", CHECK, ""), 405, "method_not_allowed", "");
      check(http.send("POST", CHECK, "{}"), 415, "unsupported_media_type", "Content-Type");
    }
  }
}
