package io.vecraft.operator.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.cluster.GatewayEmbeddingSpec;
import io.vecraft.crd.cluster.GatewayServiceSpec;
import io.vecraft.crd.cluster.GatewaySpec;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.collection.CollectionSpec;
import io.vecraft.operator.collection.CollectionPlan.Action;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CollectionPlanTest {
  private static final String OWNER = "kubernetes/data/docs";
  private static final String PRESENT =
      """
      {"name":"docs","id":7,"dimension":3,"metric":"cosine","shards":1,"schema":{"year":"integer"},
       "time_travel_window_s":3600,"index":{"m":16,"ef_construction":100,"quantization":"none"},
       "owner":"kubernetes/data/docs"}
      """;

  private static CollectionSpec spec(String more) {
    return new KubernetesSerialization()
        .unmarshal(
            "apiVersion: vecraft.io/v1alpha1\nkind: Collection\nmetadata: {name: docs}\n"
                + "spec: {cluster: main, vector: {dimension: 3}"
                + more
                + "}\n",
            Collection.class)
        .getSpec();
  }

  private static Action plan(String more, String present) throws Exception {
    JsonNode is = new ObjectMapper().readTree(present);
    Action action = CollectionPlan.of(spec(more), "shared", Optional.of(is));
    return action instanceof CollectionPlan.Nothing
        ? ModelChange.next(spec(more), is)
            .flatMap(ModelChange::change)
            .<Action>map(CollectionPlan.Alter::new)
            .orElse(action)
        : action;
  }

  @Test
  void whatIsNotThereIsMadeWithItsDefaultsWrittenOut() {
    assertThat(CollectionPlan.of(spec(", schema: {year: integer}"), "shared", Optional.empty()))
        .hasToString(
            """
            Create[definition={"dimension":3,"metric":"cosine","shards":1,"time_travel_window_s":3600,\
            "index":{"m":16,"ef_construction":100},"schema":{"year":"integer"}}]\
            """);
  }

  @Test
  void theLayoutOfTheGraphCanChange() throws Exception {
    String fast = ", index: {layout: fast}";
    assertThat(CollectionPlan.of(spec(fast), "shared", Optional.empty()).toString())
        .contains("\"layout\":\"fast\"");
    assertThat(plan(fast, PRESENT).toString()).contains("{\"index\":{\"layout\":\"fast\"}}");
    String present = PRESENT.replace("\"none\"}", "\"none\",\"layout\":\"fast\"}");
    assertThat(plan(fast, present)).isEqualTo(new CollectionPlan.Nothing());
    assertThat(plan("", present).toString()).contains("{\"index\":{\"layout\":\"compact\"}}");
  }

  @Test
  void onlyAResourceThatNamesALayoutChangesBetweenAutoAndCompact() throws Exception {
    String auto = ", index: {layout: auto}";
    String compact = ", index: {layout: compact}";
    String automatic = PRESENT.replace("\"owner\"", "\"auto_layout\":true,\"owner\"");
    assertThat(
            List.of(
                plan("", PRESENT),
                plan("", automatic),
                plan(compact, PRESENT),
                plan(auto, automatic)))
        .containsOnly(new CollectionPlan.Nothing());
    assertThat(plan(auto, PRESENT)).hasToString("Alter[change={\"index\":{\"layout\":\"auto\"}}]");
    assertThat(plan(compact, automatic))
        .hasToString("Alter[change={\"index\":{\"layout\":\"compact\"}}]");
    assertThat(CollectionPlan.of(spec(auto), "shared", Optional.empty()).toString())
        .contains("\"layout\":\"auto\"");
    // Gateways of the first release refuse a layout.
    assertThat(CollectionPlan.of(spec(compact), "shared", Optional.empty()).toString())
        .contains("\"quantization\":\"none\"")
        .doesNotContain("layout");
  }

  @Test
  void whatIsAsItShouldBeIsLeftAlone() throws Exception {
    assertThat(plan(", schema: {year: integer}", PRESENT)).isEqualTo(new CollectionPlan.Nothing());
    // Fields that were declared before and are not said any more stay declared.
    assertThat(plan("", PRESENT)).isEqualTo(new CollectionPlan.Nothing());
  }

  @Test
  void replicasOfWhichTheResourceSaysNothingAreLeftToControl() throws Exception {
    assertThat(plan(", replicas: 3", PRESENT)).hasToString("Alter[change={\"replicas\":3}]");
    String three = PRESENT.replace("\"shards\"", "\"replicas\":3,\"shards\"");
    assertThat(plan(", replicas: 3", three)).isEqualTo(new CollectionPlan.Nothing());
    assertThat(plan("", three)).isEqualTo(new CollectionPlan.Nothing());
    assertThat(CollectionPlan.of(spec(", replicas: 1"), "shared", Optional.empty()).toString())
        .contains("\"replicas\":1");
  }

  @Test
  void theStorageNodesOfItsOwnAreAPoolOfItsName() throws Exception {
    JsonNode shared = new ObjectMapper().readTree(PRESENT);
    JsonNode own =
        new ObjectMapper().readTree(PRESENT.replace("\"shards\"", "\"pool\":\"docs\",\"shards\""));
    assertThat(own.path("pool").asText()).isEqualTo("docs");
    assertThat(CollectionPlan.of(spec(""), "docs", Optional.empty()).toString())
        .contains("\"pool\":\"docs\"");
    assertThat(CollectionPlan.of(spec(""), "docs", Optional.of(shared)))
        .hasToString("Alter[change={\"pool\":\"docs\"}]");
    assertThat(CollectionPlan.of(spec(""), "docs", Optional.of(own)))
        .isEqualTo(new CollectionPlan.Nothing());
    assertThat(CollectionPlan.of(spec(""), "shared", Optional.of(own)))
        .hasToString("Alter[change={\"pool\":\"shared\"}]");
  }

  @Test
  void onlyWhatIsAnotherIsChanged() throws Exception {
    assertThat(
            plan(
                ", schema: {year: integer, price: float}, timeTravelWindowSeconds: 60,"
                    + " index: {efConstruction: 200}",
                PRESENT))
        .hasToString(
            """
            Alter[change={"schema":{"price":"float"},"time_travel_window_s":60,\
            "index":{"ef_construction":200}}]\
            """);
  }

  @Test
  void moreShardsAreRequested() throws Exception {
    assertThat(plan(", shards: 2", PRESENT)).hasToString("Alter[change={\"shards\":2}]");
  }

  @Test
  void whatCannotChangeIsRefusedByName() throws Exception {
    assertThat(plan("", PRESENT.replace("cosine", "l2")))
        .isInstanceOfSatisfying(
            CollectionPlan.Refuse.class,
            refuse -> assertThat(refuse.message()).contains("the metric"));
    assertThat(plan(", schema: {year: float}", PRESENT)).isInstanceOf(CollectionPlan.Refuse.class);
  }

  @Test
  void aCollectionIsTakenOverOnlyOnRequestAndNeverFromALivingOwner() {
    var plain = new Collection();
    plain.getMetadata().setName("docs");
    plain.setSpec(spec(""));
    var adopting = new Collection();
    adopting.setMetadata(plain.getMetadata());
    adopting.setSpec(spec(", adopt: true"));
    Function<String, Ownership> of =
        owner -> new Ownership(new ObjectMapper().createObjectNode().put("owner", owner));

    assertThat(of.apply("kubernetes/elsewhere/docs").isOf(plain)).isTrue();
    for (String owner : List.of("", "kubernetes/data/gone")) {
      assertThat(of.apply(owner).obstacle(plain, Set.of()).orElseThrow()).contains("spec.adopt");
      assertThat(of.apply(owner).obstacle(adopting, Set.of("other"))).isEmpty();
    }
    for (String owner : List.of("terraform", "kubernetes/data/other")) {
      assertThat(of.apply(owner).obstacle(adopting, Set.of("other")).orElseThrow()).contains(owner);
    }
    var renamed = new Ownership(of.apply(OWNER).handOver("kubernetes/data/renamed"));
    assertThat(new Ownership(renamed.handOver("")).obstacle(plain, Set.of())).isEmpty();
  }

  @Test
  void whatCannotShrinkIsKeptAndNamed() throws Exception {
    String grown = PRESENT.replace("\"shards\":1", "\"shards\":4");
    assertThat(plan("", grown)).isEqualTo(new CollectionPlan.Nothing());
    assertThat(CollectionPlan.kept(spec(""), new ObjectMapper().readTree(grown)))
        .containsExactly("the declared field year", "4 shards");
  }

  private static final String OPEN_AI =
      ", embedding: {provider: OpenAI, url: 'https://e.example.org/v1', model: m%s}";

  /** A collection that was made with that embedding. */
  private static String present(String embedding) {
    return PRESENT.replace("\"owner\"", "\"embedding\":{" + embedding + "},\"owner\"");
  }

  private static void assertChanges(Action action, String field) {
    assertThat(((CollectionPlan.Alter) action).change().fieldNames())
        .toIterable()
        .containsExactly(field);
  }

  @Test
  void aModelIsPreparedSwitchedToAndItsPredecessorRemovedUnlessItIsKept() throws Exception {
    String old = "{\"provider\":\"hashing\",\"dimension\":8}";
    String next =
        "{\"provider\":\"hashing\",\"dimension\":3,\"passages\":{\"tokens\":256,\"revision\":1}}";
    String wanted = ", schema: {year: integer}, embedding: {provider: Hashing, passages: {}}";
    String both =
        PRESENT.replace(
            "\"dimension\":3",
            "\"dimension\":8,\"embedding\":%s,\"standby_embedding\":%s,\"standby\":{\"ready\":%s}");

    assertThat(plan(wanted, present("\"provider\":\"hashing\",\"dimension\":3")))
        .asString()
        .contains("standby_embedding", "\"passages\":true");
    JsonNode filling =
        new ObjectMapper()
            .readTree(both.formatted(old, next, "false,\"missing\":7,\"error\":\"429\""));
    assertThat(ModelChange.next(spec(wanted), filling))
        .contains(new ModelChange(Optional.empty(), "the standby lacks 7 records: 429"));
    assertThat(plan(wanted, both.formatted(old, next, true)))
        .asString()
        .contains("{\"embedding\":" + next);
    assertThat(plan(wanted, both.formatted(next, old, true)))
        .asString()
        .contains("{\"standby_embedding\":null}");
    assertThat(
            plan(
                wanted + ", standbyEmbedding: {provider: Hashing, dimension: 8}",
                both.formatted(next, old, true)))
        .isEqualTo(new CollectionPlan.Nothing());
  }

  @Test
  void aConflictOfAnEarlierOperatorStartsNoChangeUntilTheResourceIsEdited() {
    var resource = new Collection();
    resource.setSpec(spec(", embedding: {provider: Hashing}"));
    resource.getMetadata().setName("docs");
    resource.getMetadata().setGeneration(1L);
    var earlier = new CollectionReport(resource, Clock.systemUTC());
    earlier.refused("Conflict", "embedding.provider differs");
    resource.setStatus(earlier.status());

    assertThat(new CollectionReport(resource, Clock.systemUTC()).repeatsConflict()).isTrue();
    resource.getMetadata().setGeneration(2L);
    assertThat(new CollectionReport(resource, Clock.systemUTC()).repeatsConflict()).isFalse();
  }

  private static void assertConflict(Action action, String what) {
    assertThat(action)
        .isEqualTo(
            new CollectionPlan.Refuse(
                "Conflict",
                what
                    + " of the existing collection differs and cannot be changed: declare it as it is, or choose another name"));
  }

  @Test
  void theGatewaysAreToldWhoMakesVectorsAndWhereTheKeyIs() {
    assertThat(
            CollectionPlan.of(
                    spec(OPEN_AI.formatted(", apiKey: big.one, sendDimension: true")),
                    "shared",
                    Optional.empty())
                .toString())
        .endsWith(
            """
            ,"embedding":{"provider":"openai","dimension":3,"url":"https://e.example.org/v1","model":"m",\
            "api_key_ref":"file:/etc/vecraft/embedding/big.one","send_dimension":true}}]\
            """);
    assertThat(
            CollectionPlan.of(spec(", embedding: {provider: Hashing}"), "shared", Optional.empty())
                .toString())
        .endsWith(",\"embedding\":{\"provider\":\"hashing\",\"dimension\":3}}]");
  }

  @Test
  void whatWasMadeIsLeftAloneHoweverItsEmbeddingIs() throws Exception {
    for (String embedding :
        List.of(
            "",
            ", embedding: {provider: Hashing, sendDimension: false}",
            OPEN_AI.formatted(""),
            OPEN_AI.formatted(", apiKey: e, sendDimension: true"))) {
      var made =
          (CollectionPlan.Create) CollectionPlan.of(spec(embedding), "shared", Optional.empty());
      String answer = made.definition().put("owner", OWNER).toString();
      assertThat(plan(embedding, answer)).as(answer).isEqualTo(new CollectionPlan.Nothing());
    }
    // What is written out is the same as what is left to its default.
    assertThat(
            plan(
                OPEN_AI.formatted(""),
                present(
                    """
                    "model":"m","provider":"openai","dimension":3,"send_dimension":false,
                    "url":"https://e.example.org/v1"
                    """)))
        .isEqualTo(new CollectionPlan.Nothing());
  }

  @Test
  void anotherModelIsPreparedAndAnotherAddressIsApplied() throws Exception {
    String hashing = "\"provider\":\"hashing\",\"dimension\":3";
    String openAi =
        """
        "provider":"openai","url":"https://e.example.org/v1","model":"m","dimension":3,
        "api_key_ref":"file:/etc/vecraft/embedding/e","send_dimension":true
        """;
    String same = OPEN_AI.formatted(", apiKey: e, sendDimension: true");
    assertThat(plan(same, present(openAi))).isEqualTo(new CollectionPlan.Nothing());
    assertConflict(plan("", present(hashing)), "the embedding");
    assertConflict(plan(", embedding: {provider: Hashing}", PRESENT), "the embedding");
    assertChanges(plan(same, present(hashing)), "standby_embedding");
    assertChanges(plan(same.replace("/v1", "/v2"), present(openAi)), "embedding");
    assertChanges(plan(same.replace("model: m", "model: n"), present(openAi)), "standby_embedding");
    assertChanges(plan(same.replace("apiKey: e", "apiKey: f"), present(openAi)), "embedding");
    assertChanges(plan(OPEN_AI.formatted(", sendDimension: true"), present(openAi)), "embedding");
    assertChanges(plan(OPEN_AI.formatted(", apiKey: e"), present(openAi)), "standby_embedding");
  }

  @Test
  void aLocalModelMatchesWhateverTheGatewaysAddFromItsFiles() throws Exception {
    String wanted = ", embedding: {provider: ONNX, model: a/b, options: {queryPrefix: 'q: '%s}}";
    assertThat(CollectionPlan.of(spec(wanted.formatted("")), "shared", Optional.empty()))
        .asString()
        .contains(
            """
            "embedding":{"provider":"onnx","dimension":3,"model":"a/b","query_prefix":"q: "}\
            """);
    String completed =
        present(
            """
            "provider":"onnx","model":"a/b","dimension":3,"digest":"sha256:0","pooling":"mean",
            "normalize":true,"max_tokens":256,"query_prefix":"q: ","document_prefix":""
            """);
    assertThat(plan(wanted.formatted(", maxTokens: 256"), completed))
        .isEqualTo(new CollectionPlan.Nothing());
    assertChanges(plan(wanted.formatted(", maxTokens: 128"), completed), "standby_embedding");

    String idle =
        ", includePrompt: true, doLowerCase: false, truncationSide: right, truncateDim: 3";
    assertThat(plan(wanted.formatted(idle), completed)).isEqualTo(new CollectionPlan.Nothing());
    for (String option :
        List.of(
            "includePrompt: false",
            "doLowerCase: true",
            "truncationSide: left",
            "truncateDim: 2")) {
      assertChanges(plan(wanted.formatted(", " + option), completed), "standby_embedding");
    }
    String rare = wanted.formatted(", includePrompt: false, truncationSide: left");
    String sent = "\"include_prompt\":false,\"truncation_side\":\"left\"";
    assertThat(CollectionPlan.of(spec(rare), "shared", Optional.empty())).asString().contains(sent);
    assertThat(plan(rare, completed.replace("\"digest\"", sent + ",\"digest\"")))
        .isEqualTo(new CollectionPlan.Nothing());
  }

  @Test
  void aKeyWaitsForTheClusterToHaveKeys() {
    var with = spec(OPEN_AI.formatted(", apiKey: big.one")).texts();
    var urls = List.of("https://models.example.org");
    assertThat(EmbeddingPlan.lacking(with, gateway(new GatewayEmbeddingSpec(urls, "keys"))))
        .isEmpty();
    assertThat(EmbeddingPlan.lacking(with, gateway(new GatewayEmbeddingSpec(urls, null))))
        .contains(
            "embedding.apiKey names the entry big.one, but the VecraftCluster has no"
                + " gateway.embedding.secret");
    assertThat(EmbeddingPlan.lacking(with, GatewaySpec.DEFAULT)).isPresent();
    assertThat(EmbeddingPlan.lacking(spec("").texts(), GatewaySpec.DEFAULT)).isEmpty();
    assertThat(EmbeddingPlan.lacking(spec(OPEN_AI.formatted("")).texts(), GatewaySpec.DEFAULT))
        .isEmpty();
  }

  @Test
  void aCollectionWaitsForThePartitionsOfTheSpecification() {
    ObjectNode journal = JsonNodeFactory.instance.objectNode();
    assertThat(CollectionPlan.missingPartitions(2, journal)).isEmpty();
    assertThat(CollectionPlan.missingPartitions(2, journal.put("data_partitions", 1)))
        .contains("the journal opens its partitions first: 1 of 2 are open");
    assertThat(CollectionPlan.missingPartitions(2, journal.put("data_partitions", 2))).isEmpty();
  }

  private static GatewaySpec gateway(GatewayEmbeddingSpec embedding) {
    return new GatewaySpec(2, GatewayServiceSpec.DEFAULT, null, embedding, null, null);
  }
}
