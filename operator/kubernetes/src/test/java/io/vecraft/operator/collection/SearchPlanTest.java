package io.vecraft.operator.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.collection.CollectionSpec;
import io.vecraft.operator.collection.CollectionPlan.Action;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Resources with text fields, named vectors and expiry. */
class SearchPlanTest {
  private static final KubernetesSerialization YAML = new KubernetesSerialization();
  private static final String SPEC =
      """
      cluster: main
      textFields: {title: {weight: 0.1}, text: {language: german}}
      vectors: {image: {dimension: 2}, terms: {kind: sparse, weighting: idf}}
      ttl: {field: end, defaultSeconds: 60}
      """;

  /** As a gateway describes that collection after a restore. */
  private static final String DESCRIBED =
      """
      owner: me
      dimension: 0
      metric: cosine
      shards: 1
      schema: {end: datetime}
      time_travel_window_s: 3600
      index: {m: 16, ef_construction: 100, quantization: none}
      text_fields: {title: {weight: 0.1}, text: {language: german}}
      vectors: {image: {dimension: 2, metric: cosine}, terms: {kind: sparse, weighting: idf}}
      ttl: {field: end, default_s: 60, paused: true}
      """;

  private static Action plan(String spec, Optional<JsonNode> present) {
    return CollectionPlan.of(YAML.unmarshal(spec, CollectionSpec.class), "shared", present);
  }

  private static Action edited(String before, String after) {
    assertThat(SPEC).contains(before);
    return plan(
        SPEC.replace(before, after), Optional.of(YAML.unmarshal(DESCRIBED, ObjectNode.class)));
  }

  private static String change(String before, String after) {
    return ((CollectionPlan.Alter) edited(before, after)).change().toString().replace('"', '\'');
  }

  @Test
  void aResourceWithoutAVectorCreatesACollectionWithoutADimension() {
    ObjectNode definition = ((CollectionPlan.Create) plan(SPEC, Optional.empty())).definition();
    assertThat(definition.has("dimension")).isFalse();
    assertThat(definition.retain("text_fields", "vectors", "ttl").toString().replace('"', '\''))
        .isEqualTo(
            "{'text_fields':{'text':{'weight':1.0,'language':'german'},"
                + "'title':{'weight':0.1,'language':'english'}},"
                + "'vectors':{'image':{'dimension':2},'terms':{'kind':'sparse','weighting':'idf'}},"
                + "'ttl':{'field':'end','default_s':60}}");
  }

  @Test
  void theCollectionAsItIsDescribedIsLeftAloneAlsoWhilePaused() {
    assertThat(edited("main", "main")).isEqualTo(new CollectionPlan.Nothing());
  }

  @Test
  void onlyWhatDiffersIsChanged() {
    assertThat(change("{language: german}", "{}"))
        .isEqualTo("{'text_fields':{'text':{'weight':1.0,'language':'english'}}}");
    assertThat(change("vectors: {", "vectors: {more: {kind: multi, dimension: 3}, "))
        .isEqualTo("{'vectors':{'more':{'kind':'multi','dimension':3}}}");
    assertThat(change("defaultSeconds: 60", "paused: false"))
        .isEqualTo("{'ttl':{'field':'end','default_s':0,'paused':false}}");
    assertThat(change("ttl: {field: end, defaultSeconds: 60}", "")).isEqualTo("{'ttl':null}");
  }

  @Test
  void synonymsFollowTheResourceAndSpellingsChangeOnlyIfItNamesThem() {
    String synonyms = "synonyms: [[tv, television]]\n";
    String stored = DESCRIBED.replace("german", "german, spellings: false") + synonyms;
    Optional<JsonNode> present = Optional.of(YAML.unmarshal(stored, ObjectNode.class));

    assertThat(change("ttl:", synonyms + "ttl:")).isEqualTo("{'synonyms':[['tv','television']]}");
    assertThat(plan(SPEC + synonyms, present)).isEqualTo(new CollectionPlan.Nothing());
    assertThat(plan(SPEC.replace("german", "german, spellings: true"), present).toString())
        .contains("{\"text_fields\":{\"text\":{\"spellings\":true}},\"synonyms\":[]}");
    assertThat(edited("german", "german, spellings: true")).isEqualTo(new CollectionPlan.Nothing());
  }

  @Test
  void otherSettingsOfAVectorAreRefused() {
    assertThat(edited("{dimension: 2}", "{dimension: 2, metric: dot}").toString())
        .contains("Conflict", "the vector image");
    assertThat(edited("cluster: main", "cluster: main\nvector: {dimension: 2}").toString())
        .contains("Conflict", "the dimension");
  }

  @Test
  void quotasFollowTheResource() {
    String spec =
        SPEC + "tenantQuotas: {'*': {records: 5, requestsPerSecond: 2}, a: {}, b: {bytes: 7}}";
    String described =
        DESCRIBED
            + "tenant_quotas: {'*': {records: 5, requests_per_second: 2}, b: {bytes: 7, records: 1}, c: {}}";
    var alter =
        (CollectionPlan.Alter) plan(spec, Optional.of(YAML.unmarshal(described, ObjectNode.class)));
    assertThat(alter.change().toString().replace('"', '\''))
        .isEqualTo("{'tenant_quotas':{'a':{},'b':{'bytes':7},'c':null}}");
    assertThat(
            ((CollectionPlan.Create) plan(spec, Optional.empty()))
                .definition()
                .path("tenant_quotas"))
        .hasSize(3);
  }

  @Test
  void theRerankerFollowsTheResource() {
    String spec =
        SPEC + "reranker: {provider: service, url: 'https://r/v2/rerank', model: m, apiKey: k}";
    ObjectNode described = YAML.unmarshal(DESCRIBED, ObjectNode.class);
    ObjectNode change = ((CollectionPlan.Alter) plan(spec, Optional.of(described))).change();
    assertThat(change.at("/reranker/api_key_ref").asText()).startsWith("file:/").endsWith("/k");
    described.setAll(change);
    assertThat(plan(spec, Optional.of(described))).isEqualTo(new CollectionPlan.Nothing());
    assertThat(plan(SPEC, Optional.of(described)).toString()).contains("{\"reranker\":null}");
  }

  @Test
  void aWindowChangesOnlyIfTheResourceNamesIt() {
    assertThat(edited("german", "german, window: 0")).isEqualTo(new CollectionPlan.Nothing());
    assertThat(edited("german", "german, window: 64").toString())
        .contains("{\"text_fields\":{\"text\":{\"window\":64}}}");
  }
}
