package io.vecraft.client;

import static io.vecraft.client.MockServer.failed;
import static io.vecraft.client.MockServer.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Answers with values and fields that this client does not know. */
class NewerServerTest {
  private final MockServer server = new MockServer(ok("{}"));
  private final VecraftClient client = server.client();

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void collectionsKeepTheTextsOfUnknownValues() {
    server.answer(
        ok(
            """
            {"collections": [{"name": "a", "dimension": 3, "metric": "hamming", "tenant": {"id": 1},
              "schema": {"body": "text", "place": {"type": "geo"}, "year": "integer"},
              "index": {"layout": "disk"}, "shard_states": [{"state": "splitting"}]}]}
            """));
    CollectionInfo info = client.collections().get(0);
    assertThat(info.metric()).isEqualTo(Metric.UNKNOWN);
    assertThat(info.schema())
        .isEqualTo(
            Map.of(
                "body", FieldType.UNKNOWN, "place", FieldType.UNKNOWN, "year", FieldType.INTEGER));
    assertThat(info.details())
        .containsEntry("metric", "hamming")
        .containsEntry("index", Map.of("layout", "disk"));
    assertThat(info.details().get("schema").toString()).contains("body=text");
  }

  @Test
  void unknownIsNeverSent() {
    assertThatExceptionOfType(InvalidArgumentException.class)
        .isThrownBy(() -> CollectionSpec.ofDimension(3).metric(Metric.UNKNOWN))
        .withMessageContaining("upgrade the client");
    assertThatExceptionOfType(InvalidArgumentException.class)
        .isThrownBy(() -> CollectionSpec.changes().field("body", FieldType.UNKNOWN))
        .withMessageContaining("schema.body");
  }

  @Test
  void aSearchReturnsItsHits() {
    server.answer(
        ok(
            """
            {"results": [{"id": "a", "score": 1, "version": "7", "reasons": ["x"]}], "totals": {},
             "consistency_info": {"level_requested": "regional", "level_achieved": "regional"},
             "search_info": {"strategy": "hybrid"}, "warnings": [{"code": "new", "message": "m"}]}
            """));
    SearchResponse response = client.search("a", Search.nearest(1f));
    assertThat(response.hits()).extracting(SearchHit::id).containsExactly("a");
    assertThat(response.consistency().achieved()).isEqualTo(ConsistencyLevel.EVENTUAL);
    assertThat(response.warnings()).extracting(ResponseWarning::code).containsExactly("new");
  }

  @Test
  void historiesAndWritesHaveNewKinds() {
    server.answer(
        ok(
            """
            {"versions": [{"kind": "expire", "version": "7", "time": "2026-01-01T00:00:00Z"}],
             "results": [{"id": "a", "version": "7", "outcome": "unchanged"}]}
            """));
    assertThat(client.history("a", "a")).extracting(VersionEntry::kind).containsExactly("expire");
    assertThat(client.upsert("a", Upsert.of("a", 1f)).items())
        .extracting(ItemResult::outcome)
        .containsExactly(Outcome.OTHER);
  }

  @Test
  void anErrorKeepsItsCodeAndGetsTheClassOfItsStatus() {
    server.answer(failed(403, "tenant_suspended"), failed(402, "quota_exceeded"));
    assertThatExceptionOfType(PermissionDeniedException.class)
        .isThrownBy(client::collections)
        .returns("tenant_suspended", VecraftException::code);
    assertThatExceptionOfType(VecraftException.class)
        .isThrownBy(client::collections)
        .returns("quota_exceeded", VecraftException::code);
    assertThat(server.requests()).hasSize(2);
  }

  /** Released programs may have stored ordinals. */
  @Test
  void releasedConstantsKeepTheirPlaces() {
    assertThat(List.of(Metric.L2, FieldType.DATETIME, ConsistencyLevel.STRONG))
        .extracting(constant -> constant.ordinal())
        .containsExactly(2, 4, 3);
  }

  /** A record pattern names all components. */
  @Test
  void releasedRecordsKeepTheirComponents() {
    assertThat(StoredRecord.class.getRecordComponents())
        .extracting(RecordComponent::getName)
        .containsExactly("id", "version", "metadata", "vector");
    assertThat(SearchHit.class.getRecordComponents())
        .extracting(RecordComponent::getName)
        .containsExactly("record", "score", "distance");
    assertThat(SearchResponse.class.getRecordComponents())
        .extracting(RecordComponent::getName)
        .containsExactly("hits", "consistency", "isExact", "took", "warnings", "sessionToken");
  }

  @Test
  void laterPartsAreReadAndComparedButAreNoMetadata() {
    String answer =
        """
        {"results": [{"id": "a", "score": 1, "version": "7", "metadata": {"tag": "x"},
           "vectors": {"image": [2]}, "scores": {"text": 3.5}, "group": "x",
           "highlights": {"text": [{"text": "red hat", "ranges": [[0, 3]], "start": 0}]}}],
         "facets": {"tag": {"values": [{"value": "x", "count": 4}], "scope": "matches"}},
         "consistency_info": {"level_requested": "strong", "level_achieved": "strong"}}
        """;
    server.answer(
        ok(answer),
        ok(answer),
        ok(answer.replace("[2]", "[5]")),
        ok(answer.replace("3.5", "5.5")),
        ok(answer.replace(": 4", ": 5")));
    SearchResponse response = client.search("a", Search.text("red"));
    SearchHit hit = response.hits().get(0);
    assertThat(hit.metadata()).isEqualTo(Map.of("tag", "x"));
    assertThat(hit.record().vectors()).isEqualTo(Map.of("image", VectorValue.dense(2)));
    assertThat(hit.scores()).isEqualTo(Map.of("text", 3.5));
    assertThat(hit.group()).contains("x");
    assertThat(hit.highlights()).containsOnlyKeys("text");
    assertThat(response.facets().values())
        .extracting(Facet::counts)
        .containsExactly(Map.of("x", 4L));
    assertThat(client.search("a", Search.text("red"))).isEqualTo(response);
    for (int changed = 0; changed < 3; changed++) {
      assertThat(client.search("a", Search.text("red"))).isNotEqualTo(response);
    }
  }
}
