package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.LineageServiceGrpc;
import io.vecraft.proto.api.MetaServiceGrpc;
import io.vecraft.proto.api.TailRequest;
import io.vecraft.proto.api.WatchCatalogRequest;
import io.vecraft.proto.api.WatchClusterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys and the streams of gRPC. */
class GrpcAccessTest {
  private static final String VECTORS = "/v1/collections/x/vectors";
  private static final String RECORD = "{\"vectors\":[{\"id\":\"%s\",\"vector\":[1,2]}]}";

  @TempDir Path directory;

  @Test
  void openStreamsEndWhenTheirKeyIsRevoked() throws IOException {
    try (Standalone server =
        Standalone.start(StandaloneConfig.builder(directory).port(0).requireKeys(true).build())) {
      var http = new RawHttp(server.port());
      String admin = "X-Api-Key: " + Files.readString(directory.resolve("admin.key")).strip();
      http.send("PUT", "/v1/collections/x", "{\"dimension\":2}", admin);
      long written =
          json(http.send("POST", VECTORS, RECORD.formatted("a"), admin)).findPath("hlc").asLong();
      String key =
          json(http.send("POST", "/v1/keys", "{\"name\":\"k\",\"grants\":[\"admin\"]}", admin))
              .path("key")
              .asText();
      ManagedChannel channel = channel(server, key);
      try {
        List<Iterator<?>> streams = streams(channel, written);
        streams.forEach(stream -> assertThat(stream.next()).isNotNull());

        http.send("DELETE", "/v1/keys/" + key.substring(3, 19), "", admin);
        http.send("POST", VECTORS, RECORD.formatted("secret"), admin);
        http.send("PUT", "/v1/collections/secret", "{\"dimension\":2}", admin);

        for (Iterator<?> stream : streams) {
          var received = new StringBuilder();
          assertThatThrownBy(() -> stream.forEachRemaining(received::append))
              .extracting(failure -> Status.fromThrowable(failure).getCode())
              .isEqualTo(Status.Code.UNAUTHENTICATED);
          assertThat(received).doesNotContain("secret");
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static ManagedChannel channel(Standalone server, String key) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER), key);
    return ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
        .usePlaintext()
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .build();
  }

  private static List<Iterator<?>> streams(ManagedChannel channel, long from) {
    var meta = MetaServiceGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.MINUTES);
    return List.of(
        meta.watchCatalog(WatchCatalogRequest.getDefaultInstance()),
        meta.watchCluster(WatchClusterRequest.getDefaultInstance()),
        LineageServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(5, TimeUnit.MINUTES)
            .tail(TailRequest.newBuilder().setCollection("x").setFrom(from).build()));
  }
}
