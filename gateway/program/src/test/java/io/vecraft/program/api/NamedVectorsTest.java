package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.InvalidArgumentException;
import io.vecraft.client.Metric;
import io.vecraft.client.Patch;
import io.vecraft.client.StoredRecord;
import io.vecraft.client.Transaction;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.client.VectorValue;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.GetRequest;
import io.vecraft.proto.api.InsertRequest;
import io.vecraft.proto.api.PatchRequest;
import io.vecraft.proto.api.RecordServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records with named vectors and texts, through the Java client and gRPC. */
class NamedVectorsTest {
  private static final String NAME = "Bücher & 100% Hörspiele";
  private static final Map<String, VectorValue> VALUES =
      Map.of(
          "image", VectorValue.dense(1, 2),
          "terms", VectorValue.sparse(new int[] {3, -1}, new float[] {0.5f, -2}),
          "tokens", VectorValue.multi(List.of(new float[] {1}, new float[] {2})));

  @TempDir static Path directory;
  private static Standalone server;
  private static VecraftClient client;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    client = VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).build();
    channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    client.createCollection(
        NAME,
        CollectionSpec.ofDimension(2)
            .textField("text")
            .denseVector("image", 2, Metric.DOT)
            .sparseVector("terms", true)
            .multiVector("tokens", 1, Metric.L2));
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    client.close();
    server.close();
  }

  private static <B extends Message.Builder> B parsed(B builder, String json) throws IOException {
    JsonFormat.parser().merge(json.replace('\'', '"'), builder);
    return builder;
  }

  @Test
  void theJavaClientWritesCopiesAndPatchesEachKind() {
    Upsert record = Upsert.withoutVector("java").with("year", 1965);
    for (var named : VALUES.entrySet()) {
      record = record.vector(named.getKey(), named.getValue());
    }
    client.upsert(NAME, record);
    client.upsert(NAME, Upsert.of(client.get(NAME, "java")));
    StoredRecord read = client.get(NAME, "java");
    assertThat(read.vectors()).isEqualTo(VALUES);
    assertThat(read.vector()).isEmpty();

    Patch patch = Patch.of("java").vector(1f, 0f).removeVector("terms").removeVector("tokens");
    client.transact(new Transaction().patch(NAME, patch));
    read = client.get(NAME, "java");
    assertThat(read.vectors()).containsOnlyKeys("image");
    assertThat(read.vector()).containsExactly(1, 0);
    assertThat(read.metadata()).isEqualTo(Map.of("year", 1965L));
  }

  @Test
  void grpcWritesAndPatchesEachKind() throws IOException {
    var records = RecordServiceGrpc.newBlockingStub(channel);
    InsertRequest insert =
        parsed(
                InsertRequest.newBuilder().setCollection(NAME),
                """
                {'ack': 'APPLIED', 'record': {
                  'id': 'grpc', 'vector': [1, 0], 'text': 'ä', 'metadata_json': ' { } ', 'vectors': {
                    'image': {'dense': {'values': [1, 2]}},
                    'terms': {'sparse': {'indices': [3, 4294967295], 'values': [0.5, -2]}},
                    'tokens': {'multi': {'rows': [{'values': [1]}, {'values': [2]}]}}}}}
                """)
            .build();
    assertThat(records.insert(insert).getWarningsList()).isEmpty();
    GetRequest get = GetRequest.newBuilder().setCollection(NAME).addIds("grpc").build();
    assertThat(records.get(get).getRecords(0).getVectorsMap())
        .isEqualTo(insert.getRecord().getVectorsMap());
    StoredRecord read = client.get(NAME, "grpc");
    assertThat(read.vectors()).isEqualTo(VALUES);
    assertThat(read.metadata()).isEqualTo(Map.of("text", "ä"));

    String removal = "{'id': 'grpc', 'ack': 'APPLIED', 'vector': {}, 'vectors': {'image': {}}}";
    var unused =
        records.patch(parsed(PatchRequest.newBuilder().setCollection(NAME), removal).build());
    assertThat(records.get(get).getRecords(0).getVectorsMap()).containsOnlyKeys("terms", "tokens");
    assertThat(records.get(get).getRecords(0).getVectorList()).isEmpty();

    InsertRequest textAlone =
        insert.toBuilder()
            .setRecord(insert.getRecord().toBuilder().clearVector().clearVectors())
            .build();
    assertThat(records.insert(textAlone).getWarnings(0).getCode()).isEqualTo("no_vector");
  }

  @Test
  void aTextThatWouldBeLostIsRefused() {
    assertThatThrownBy(
            () -> client.upsert(NAME, Upsert.ofText("two", "one").with("text", "another")))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("metadata.text, which has another value");
  }

  @Test
  void expiryIsSetAndRemoved() {
    CollectionSpec expiring =
        CollectionSpec.withoutDimension().ttl("end").ttlDefault(Duration.ofMillis(1));
    assertThat(client.createCollection("expiring", expiring).details())
        .containsEntry("ttl", Map.of("field", "end", "default_s", 1L));
    var removal =
        AlterCollectionRequest.newBuilder().setName("expiring").setRemoveTtl(true).build();
    assertThat(
            CollectionServiceGrpc.newBlockingStub(channel)
                .alterCollection(removal)
                .getCollection()
                .hasTtl())
        .isFalse();
    client.alterCollection("expiring", expiring);
    assertThat(client.alterCollection("expiring", CollectionSpec.changes().withoutTtl()).details())
        .doesNotContainKey("ttl");
  }
}
