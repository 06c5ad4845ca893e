package io.vecraft.program.api;

import static io.qdrant.client.ConditionFactory.match;
import static io.qdrant.client.ConditionFactory.matchKeyword;
import static io.qdrant.client.ConditionFactory.matchText;
import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.QueryFactory.fusion;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.QueryFactory.orderBy;
import static io.qdrant.client.ValueFactory.value;
import static io.qdrant.client.VectorFactory.multiVector;
import static io.qdrant.client.VectorFactory.vector;
import static io.qdrant.client.VectorsFactory.namedVectors;
import static io.qdrant.client.VectorsFactory.vectors;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.within;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.WithPayloadSelectorFactory;
import io.qdrant.client.WithVectorsSelectorFactory;
import io.qdrant.client.grpc.Collections.CollectionInfo;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorsConfig;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.CreateVectorNameRequest;
import io.qdrant.client.grpc.Points.DeleteVectorNameRequest;
import io.qdrant.client.grpc.Points.DiscoverPoints;
import io.qdrant.client.grpc.Points.FacetCounts;
import io.qdrant.client.grpc.Points.Fusion;
import io.qdrant.client.grpc.Points.PointGroup;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.qdrant.client.grpc.Points.ScrollResponse;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.UpdateBatchPoints;
import io.qdrant.client.grpc.Points.UpdateStatus;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Qdrant's own Java client against a server with keys. */
@SuppressWarnings("deprecation")
class QdrantClientTest {
  /** Small, so that a few points need several pages of the engine. */
  private static final int HITS_MAX = 20;

  private static final List<QdrantClient> CLIENTS = new ArrayList<>();

  /** While it is taken, the replicas apply only what a read waits for. */
  private static final ReentrantLock LAG = new ReentrantLock();

  @TempDir static Path directory;
  private static Standalone server;
  private static String admin;
  private static QdrantClient client;

  @BeforeAll
  static void start() throws IOException {
    server =
        Standalone.start(
            StandaloneConfig.builder(directory)
                .port(0)
                .qdrantPorts(List.of(0, 0))
                .requireKeys(true)
                .gates(_ ->
                    new ReplayGate() {
                      @Override
                      public void beforeBackground(int partition) throws InterruptedException {
                        LAG.lockInterruptibly();
                        LAG.unlock();
                      }
                    })
                .limits(Limits.defaults().with(Limit.K, HITS_MAX))
                .build());
    admin = Files.readString(directory.resolve("admin.key")).strip();
    client = connect(admin);
  }

  @AfterAll
  static void stop() {
    CLIENTS.forEach(QdrantClient::close);
    server.close();
  }

  private static QdrantClient connect(String key) {
    CLIENTS.add(
        new QdrantClient(
            QdrantGrpcClient.newBuilder("127.0.0.1", server.qdrantPorts().getLast(), false)
                .withApiKey(key)
                .build()));
    return CLIENTS.getLast();
  }

  private static <M extends Message> M parse(Class<M> type, String text) {
    try {
      return TextFormat.parse(text, type);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  private static RawHttp.Response natively(String method, String path, String body) {
    var answer =
        new RawHttp(server.port()).send(method, path, body.replace('\'', '"'), "api-key: " + admin);
    assertThat(answer.status()).as(answer.text()).isBetween(200, 201);
    return answer;
  }

  private static String keyWith(String grants) {
    return ErrorAnswers.json(natively("POST", "/v1/keys", "{'name':'k','grants':[" + grants + "]}"))
        .path("key")
        .asText();
  }

  /** Has the points 1 to 4 at (n, 1), with a number and a parity. */
  private static String fourPoints(String name, Distance distance) throws Exception {
    client
        .createCollectionAsync(
            name, VectorParams.newBuilder().setSize(2).setDistance(distance).build())
        .get();
    client.upsertAsync(name, points(1, 4)).get();
    return name;
  }

  private static List<PointStruct> points(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(n ->
            PointStruct.newBuilder()
                .setId(id(n))
                .setVectors(vectors(n, 1))
                .putPayload("n", value(n))
                .putPayload("parity", value(n % 2 == 0 ? "even" : "odd"))
                .build())
        .toList();
  }

  private static QueryPoints.Builder query(String collection) {
    return QueryPoints.newBuilder().setCollectionName(collection);
  }

  private static List<Long> ids(List<ScoredPoint> points) {
    return points.stream().map(point -> point.getId().getNum()).toList();
  }

  private static Filter must(Condition condition) {
    return Filter.newBuilder().addMust(condition).build();
  }

  private static void assertRefused(ListenableFuture<?> call, Status.Code code, String text) {
    Status status = Status.fromThrowable(catchThrowable(call::get));
    assertThat(status.getDescription()).contains(text);
    assertThat(status.getCode()).isEqualTo(code);
  }

  @Test
  void bothPortsAnswerBothProtocolsAndTheGatewaysOwnNeither() throws Exception {
    assertThat(client.healthCheckAsync().get().getTitle()).isEqualTo("Vecraft");
    for (int port : server.qdrantPorts()) {
      assertThat(new RawHttp(port).send("GET", "/", "").text()).contains("\"1.19.0\"");
    }
    assertThat(
            new RawHttp(server.port())
                .send("GET", "/collections", "", "api-key: " + admin)
                .status())
        .isEqualTo(404);
  }

  @Test
  void aPortInUseIsNamedWithItsFlag(@TempDir Path other) {
    var config = StandaloneConfig.builder(other).port(0).qdrantPorts(server.qdrantPorts()).build();
    assertThatThrownBy(() -> Standalone.start(config).close())
        .hasMessageContaining("is in use; choose another with --qdrant-port");
  }

  @Test
  void settingsComeBackInTheFormInWhichTheyWereSent() throws Exception {
    CreateCollection sent =
        parse(
            CreateCollection.class,
            """
            collection_name: 'Echo' shard_number: 2 hnsw_config {m: 0 payload_m: 16}
            vectors_config {params_map {map {key: '' value {size: 2 distance: Dot on_disk: true}}}}
            sparse_vectors_config {map {key: 'bm25' value {modifier: Idf}}}
            """);
    client.createCollectionAsync(sent).get();
    client
        .updateCollectionAsync(
            parse(UpdateCollection.class, "collection_name: 'Echo' hnsw_config {ef_construct: 64}"))
        .get();

    var config = client.getCollectionInfoAsync("Echo").get().getConfig();
    assertThat(config.getParams().getVectorsConfig()).isEqualTo(sent.getVectorsConfig());
    assertThat(config.getParams().getSparseVectorsConfig())
        .isEqualTo(sent.getSparseVectorsConfig());
    assertThat(config.getParams().getShardNumber()).isEqualTo(2);
    assertThat(config.getHnswConfig().getM()).isZero();
    assertThat(config.getHnswConfig().getPayloadM()).isEqualTo(16);
    assertThat(natively("GET", "/v1/collections/Echo", "").text())
        .contains("\"ef_construction\":64");
    assertRefused(
        client.createCollectionAsync(sent),
        Status.Code.ALREADY_EXISTS,
        "Wrong input: Collection `Echo` already exists!");
    assertThat(client.listCollectionsAsync().get()).contains("Echo");

    client.deleteCollectionAsync("Echo").get();
    assertThat(client.collectionExistsAsync("Echo").get()).isFalse();
    assertRefused(
        client.countAsync("Echo"),
        Status.Code.NOT_FOUND,
        "Not found: Collection `Echo` doesn't exist!");
  }

  @Test
  void aClientWithoutTokensReadsItsOwnWritesFromAReplicaThatLags() throws Exception {
    String name = fourPoints("own", Distance.Dot);
    client.createAliasAsync("own-alias", name).get();
    QdrantClient other = connect(keyWith("'read'"));
    long missedByOther = 0;
    LAG.lock();
    try {
      for (long n = 5; n <= 9; n++) {
        var write =
            UpsertPoints.newBuilder().setCollectionName("own-alias").addAllPoints(points(n, n));
        assertThat(client.upsertAsync(write.build()).get().getStatus())
            .isEqualTo(UpdateStatus.Acknowledged);
        missedByOther += n - other.countAsync(name).get();
        assertThat(
                ids(
                    client
                        .queryAsync(query(name).setQuery(nearest(1, 0)).setLimit(1).build())
                        .get()))
            .containsExactly(n);
      }
    } finally {
      LAG.unlock();
    }
    assertThat(missedByOther).as("the replica has lagged").isPositive();
  }

  @Test
  void aRecordHasOneIdInBothApis() throws Exception {
    natively("PUT", "/v1/collections/ids", "{'dimension':2}");
    natively(
        "POST",
        "/v1/collections/ids/vectors",
        "{'ack':'applied','vectors':[{'id':'007','vector':[3,4]},{'id':'10','vector':[1,0]}]}");
    UUID uuid = UUID.fromString("550e8400-e29b-41d4-a716-446655440000");
    var sent = new ArrayList<PointStruct>();
    for (PointId id : List.of(id(9), id(-1L), text("550E8400E29B41D4A716446655440000"), id(uuid))) {
      sent.add(
          PointStruct.newBuilder()
              .setId(id)
              .setVectors(namedVectors(Map.of()))
              .putPayload("turn", value(sent.size()))
              .build());
    }
    client.upsertAsync("ids", sent).get();

    var all = ScrollPoints.newBuilder().setCollectionName("ids");
    List<RetrievedPoint> found =
        client
            .scrollAsync(all.setWithVectors(WithVectorsSelectorFactory.enable(true)).build())
            .get()
            .getResultList();
    assertThat(found)
        .extracting(RetrievedPoint::getId)
        .containsExactly(id(9), id(10), id(-1L), text("007"), id(uuid));
    assertThat(found.get(3).getVectors().getVector().getDense().getDataList())
        .containsExactly(.6f, .8f);
    assertThat(found.get(3).getVectors().getVector().getDataList()).containsExactly(.6f, .8f);
    assertThat(natively("GET", "/v1/collections/ids/vectors/" + uuid, "").text())
        .contains("\"turn\":3");
    assertRefused(
        client.deleteAsync("ids", List.of(text("10"))),
        Status.Code.INVALID_ARGUMENT,
        "as a number");
  }

  private static PointId text(String id) {
    return PointId.newBuilder().setUuid(id).build();
  }

  @Test
  void euclidAndManhattanScoreByDistance() throws Exception {
    for (Distance distance : List.of(Distance.Euclid, Distance.Manhattan)) {
      String name = fourPoints(distance.name(), distance);
      float second = distance == Distance.Euclid ? (float) Math.sqrt(2) : 2;
      var near = query(name).setQuery(nearest(1, 0)).setScoreThreshold(second + .1f);
      List<ScoredPoint> plain = client.queryAsync(near.build()).get();
      assertThat(ids(plain)).containsExactly(1L, 2L);
      assertThat(plain.getLast().getScore()).isCloseTo(second, within(1e-5f));
      // An offset takes the other path of the engine.
      assertThat(client.queryAsync(near.setOffset(1).build()).get())
          .containsExactly(plain.getLast());
      assertThat(client.queryAsync(near.setScoreThreshold(0).build()).get()).isEmpty();
    }
  }

  @Test
  void theOlderCallsAnswerAsQueriesDo() throws Exception {
    String name = fourPoints("older", Distance.Dot);
    String in = "collection_name: 'older' ";
    var search = parse(SearchPoints.class, in + "vector: [1, 0] limit: 2 score_threshold: 3");
    assertThat(ids(client.searchAsync(search).get())).containsExactly(4L);
    assertThat(client.searchBatchAsync(name, List.of(search, search), null).get())
        .extracting(batch -> ids(batch.getResultList()))
        .containsExactly(List.of(4L), List.of(4L));
    var like = parse(RecommendPoints.class, in + "positive {num: 4} limit: 2 offset: 1");
    assertThat(ids(client.recommendAsync(like).get())).containsExactly(2L, 1L);
    var groups =
        parse(
            SearchPointGroups.class,
            in + "vector: [1, 0] limit: 5 group_by: 'parity' group_size: 1");
    assertThat(client.searchGroupsAsync(groups).get())
        .extracting(group -> group.getId().getStringValue() + ids(group.getHitsList()))
        .containsExactly("even[4]", "odd[3]");
  }

  @Test
  void pagesByIdGoBeyondTheLimitOfTheEngine() throws Exception {
    String name = fourPoints("pages", Distance.Dot);
    client.upsertAsync(name, points(5, 50)).get();
    assertThat(
            ids(client.queryAsync(query(name).setOffset(25).setLimit(999_999_999).build()).get()))
        .containsExactlyElementsOf(LongStream.rangeClosed(26, 50).boxed().toList());
    var scroll = ScrollPoints.newBuilder().setCollectionName(name).setOffset(id(3)).setLimit(41);
    ScrollResponse page = client.scrollAsync(scroll.build()).get();
    assertThat(page.getResultCount()).isEqualTo(41);
    assertThat(page.getNextPageOffset()).isEqualTo(id(44));
    assertThat(client.queryAsync(query(name).setQuery(nearest(1, 0)).setLimit(999).build()).get())
        .hasSize(HITS_MAX);
    assertRefused(
        client.queryAsync(query(name).setQuery(orderBy("n")).setLimit(999).build()),
        Status.Code.INVALID_ARGUMENT,
        "max-k");
  }

  @Test
  void hybridQueriesFuseAndRescore() throws Exception {
    client
        .createCollectionAsync(
            parse(
                CreateCollection.class,
                """
                collection_name: 'hybrid' sparse_vectors_config {map {key: 'words' value {}}}
                vectors_config {params_map {
                  map {key: 'dense' value {size: 2 distance: Dot}}
                  map {key: '' value {size: 2 distance: Dot multivector_config {}}}}}
                """))
        .get();
    var sent = new ArrayList<PointStruct>();
    for (int n = 1; n <= 3; n++) {
      var named =
          Map.of(
              "dense", vector(n, 0),
              "words", vector(List.of(4f - n), List.of(n == 3 ? 8 : 7)),
              "", multiVector(new float[][] {{n % 3, 0}, {0, 1}}));
      sent.add(PointStruct.newBuilder().setId(id(n)).setVectors(namedVectors(named)).build());
    }
    client.upsertAsync("hybrid", sent).get();
    var both =
        query("hybrid")
            .addPrefetch(PrefetchQuery.newBuilder().setUsing("dense").setQuery(nearest(1, 0)))
            .addPrefetch(
                PrefetchQuery.newBuilder()
                    .setUsing("words")
                    .setQuery(nearest(List.of(1f), List.of(7))));

    List<ScoredPoint> fused = client.queryAsync(both.setQuery(fusion(Fusion.RRF)).build()).get();
    assertThat(ids(fused)).containsExactly(1L, 2L, 3L);
    assertThat(fused.getFirst().getScore()).isCloseTo(1 / 4f + 1 / 2f, within(1e-6f));
    both.setQuery(nearest(new float[][] {{1, 0}}))
        .setWithVectors(WithVectorsSelectorFactory.include(List.of("")));
    List<ScoredPoint> rescored = client.queryAsync(both.build()).get();
    assertThat(ids(rescored)).containsExactly(2L, 1L, 3L);
    assertThat(rescored.getFirst().getVectors().getVector().getMultiDense().getVectorsCount())
        .isEqualTo(2);
    assertRefused(
        client.queryAsync(query("hybrid").setUsing("x").setQuery(nearest(1, 0)).build()),
        Status.Code.INVALID_ARGUMENT,
        "Wrong input: Not existing vector name error: x");
  }

  @Test
  void vectorNamesComeAndGo() throws Exception {
    String name = fourPoints("names", Distance.Dot);
    String image = "collection_name: 'names' vector_name: 'image' ";
    var points = client.grpcClient().points();
    points
        .createVectorName(
            parse(CreateVectorNameRequest.class, image + "dense_config {size: 3 distance: Euclid}"))
        .get();
    assertThat(vectorsOf(name).getParamsMap().getMapMap()).containsOnlyKeys("", "image");
    points.deleteVectorName(parse(DeleteVectorNameRequest.class, image)).get();
    assertThat(vectorsOf(name).getParamsMap().getMapMap()).containsOnlyKeys("");
  }

  private static VectorsConfig vectorsOf(String name) throws Exception {
    return client.getCollectionInfoAsync(name).get().getConfig().getParams().getVectorsConfig();
  }

  @Test
  void aBatchRunsInOrderAndEndsAtAnUnknownPoint() throws Exception {
    String name = fourPoints("batch", Distance.Dot);
    String first = "points_selector {points {ids {num: 1}}}";
    var batch =
        parse(
            UpdateBatchPoints.class,
            """
            collection_name: 'batch'
            operations {set_payload {key: 'in' payload {key: 'x' value {double_value: 1}} %s}}
            operations {delete_payload {keys: 'parity' %1$s}}
            operations {delete_points {points {filter {must {field {key: 'n' range {gt: 3}}}}}}}
            operations {clear_payload {points {points {ids {num: 2} ids {num: 4}}}}}
            operations {delete_points {points {filter {}}}}
            """
                .formatted(first));
    assertRefused(
        client.batchUpdateAsync(batch, null), Status.Code.NOT_FOUND, "No point with id 4 found");

    List<RetrievedPoint> left =
        client.retrieveAsync(name, List.of(id(2), id(1), id(4)), null).get();
    assertThat(left).extracting(RetrievedPoint::getId).containsExactly(id(2), id(1));
    assertThat(left.getFirst().getPayloadMap()).isEmpty();
    assertThat(left.getLast().getPayloadMap())
        .isEqualTo(Map.of("n", value(1), "in", value(Map.of("x", value(1.0)))));
  }

  @Test
  void aTextIndexDecidesWhatAWordIs() throws Exception {
    String name = fourPoints("words", Distance.Dot);
    client
        .setPayloadAsync(name, Map.of("t", value("Running shoes")), id(1), true, null, null)
        .get();
    assertThat(client.countAsync(name, must(matchText("t", "SHOES")), true).get()).isOne();
    assertThat(client.countAsync(name, must(matchText("t", "sho")), true).get()).isZero();
    for (var index :
        Map.of(
                "tokenizer: Prefix",
                "sho",
                "stemmer {snowball {language: 'english'}}",
                "runs",
                "tokenizer: Multilingual min_token_len: 2",
                "running")
            .entrySet()) {
      var params = parse(PayloadIndexParams.class, "text_index_params {" + index.getKey() + "}");
      client
          .createPayloadIndexAsync(name, "t", PayloadSchemaType.Text, params, true, null, null)
          .get();
      assertThat(client.countAsync(name, must(matchText("t", index.getValue())), true).get())
          .as(index.getKey())
          .isOne();
    }
    client
        .createPayloadIndexAsync(name, "n", PayloadSchemaType.Integer, null, true, null, null)
        .get();
    CollectionInfo info = client.getCollectionInfoAsync(name).get();
    assertThat(info.getPayloadSchemaOrThrow("t").getDataType()).isEqualTo(PayloadSchemaType.Text);
    assertThat(info.getPayloadSchemaOrThrow("n").getPoints()).isEqualTo(4);
    client.deletePayloadIndexAsync(name, "t", true, null, null).get();
    assertThat(client.getCollectionInfoAsync(name).get().getPayloadSchemaMap())
        .containsOnlyKeys("n");
    var parities = FacetCounts.newBuilder().setCollectionName(name).setKey("parity");
    assertThat(client.facetAsync(parities.setFilter(must(match("n", 2))).build()).get())
        .extracting(hit -> hit.getValue().getStringValue() + hit.getCount())
        .containsExactly("even1");
  }

  @Test
  void aliasesAreMadeRenamedAndRemoved() throws Exception {
    String name = fourPoints("aliased", Distance.Dot);
    client.createAliasAsync("old", name).get();
    client.renameAliasAsync("old", "new").get();
    assertThat(client.listCollectionAliasesAsync(name).get()).containsExactly("new");
    assertThat(client.countAsync("new").get()).isEqualTo(4);
    assertRefused(client.renameAliasAsync("old", "x"), Status.Code.NOT_FOUND, "Alias old");
    client.deleteAliasAsync("new").get();
    client.deleteAliasAsync("new").get();
    assertThat(client.listCollectionAliasesAsync(name).get()).isEmpty();
  }

  @Test
  void lookupsNeedGrantsOnTheOtherCollection() throws Exception {
    String name = fourPoints("chunks", Distance.Dot);
    fourPoints("documents", Distance.Dot);
    var groups =
        parse(
            QueryPointGroups.class,
            """
            collection_name: 'chunks' query {nearest {id {num: 4}}} group_by: 'n' limit: 1
            lookup_from {collection_name: 'documents'} with_lookup {collection: 'documents'}
            """);
    PointGroup best = client.queryGroupsAsync(groups).get().getFirst();
    assertThat(ids(best.getHitsList())).containsExactly(4L);
    assertThat(best.getLookup().getPayloadOrThrow("parity")).isEqualTo(value("even"));

    QdrantClient reader = connect(keyWith("'read:" + name + "'"));
    for (var asked :
        List.of(groups.toBuilder().clearLookupFrom(), groups.toBuilder().clearWithLookup())) {
      assertRefused(
          reader.queryGroupsAsync(asked.build()),
          Status.Code.PERMISSION_DENIED,
          "on collection documents");
    }
  }

  @Test
  void aKeyOfOneTenantSeesItsOwnCollection() throws Exception {
    natively("PUT", "/v1/collections/shared", "{'dimension':2,'tenancy':true,'shards':2}");
    QdrantClient acme = connect(keyWith("'write:shared/acme'"));
    QdrantClient globex = connect(keyWith("'write:shared/globex'"));
    acme.upsertAsync("shared", points(1, 3)).get();
    globex.upsertAsync("shared", points(3, 4)).get();
    globex.deleteAsync("shared", must(matchKeyword("parity", "odd"))).get();

    assertThat(ids(acme.queryAsync(query("shared").build()).get())).containsExactly(1L, 2L, 3L);
    assertThat(ids(globex.queryAsync(query("shared").setQuery(nearest(1, 0)).build()).get()))
        .containsExactly(4L);
    assertThat(globex.getCollectionInfoAsync("shared").get().getPointsCount()).isOne();
    assertThat(client.getCollectionInfoAsync("shared").get().getPointsCount()).isEqualTo(4);
    assertRefused(client.countAsync("shared"), Status.Code.INVALID_ARGUMENT, "X-Tenant");
  }

  @Test
  void theFilterOfARoleHolds() throws Exception {
    String name = fourPoints("filtered", Distance.Dot);
    natively(
        "PUT",
        "/v1/roles/odd",
        "{'permissions':['records.read','collection.read'],'read_filter':{'parity':'odd'}}");
    client
        .createPayloadIndexAsync(name, "n", PayloadSchemaType.Integer, null, true, null, null)
        .get();
    QdrantClient odd = connect(keyWith("'odd:filtered'"));
    var near =
        query(name)
            .setQuery(nearest(1, 0))
            .setWithPayload(WithPayloadSelectorFactory.include(List.of("n")));
    List<ScoredPoint> found = odd.queryAsync(near.build()).get();
    assertThat(ids(found)).containsExactly(3L, 1L);
    assertThat(found.getFirst().getPayloadMap()).isEqualTo(Map.of("n", value(3)));
    assertThat(ids(odd.queryAsync(query(name).build()).get())).containsExactly(1L, 3L);
    CollectionInfo info = odd.getCollectionInfoAsync(name).get();
    assertThat(info.hasPointsCount()).isFalse();
    assertThat(info.getPayloadSchemaOrThrow("n").hasPoints()).isFalse();
  }

  @Test
  void whatIsNotSupportedIsRefusedByName() throws Exception {
    String name = fourPoints("refusals", Distance.Dot);
    Map.of(
            "query {discover {}}", "query.discover",
            "query {nearest {document {text: 'a'}}}", "query.document",
            "prefetch {query {context {}}} query {fusion: RRF}", "prefetch[0].query.context",
            "shard_key_selector {shard_keys {keyword: 'a'}}", "shard_key",
            "filter {must {slice {total: 2}}}", "filter.slice",
            "query {nearest {dense {data: [1, 2]}}} params {idf {corpus {}}}", "params.idf")
        .forEach((text, field) ->
            assertRefused(
                client.queryAsync(parse(QueryPoints.class, "collection_name: 'refusals' " + text)),
                Status.Code.INVALID_ARGUMENT,
                field + ": Vecraft does not support this"));
    var newer =
        UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    assertRefused(
        client.deleteAsync(name, Filter.newBuilder().setUnknownFields(newer).build()),
        Status.Code.INVALID_ARGUMENT,
        "field number 99 of Filter");
    var query = QueryPoints.newBuilder().setCollectionName(name).setUnknownFields(newer);
    assertThat(client.queryAsync(query.build()).get()).hasSize(4);
    assertRefused(
        client.upsertAsync(
            name, List.of(points(1, 1).getFirst().toBuilder().clearVectors().build())),
        Status.Code.INVALID_ARGUMENT,
        "points[0].vector: it is missing");
    assertRefused(
        client.discoverAsync(DiscoverPoints.newBuilder().setCollectionName(name).build()),
        Status.Code.UNIMPLEMENTED,
        "qdrant.Points/Discover");
    assertRefused(
        client.upsertAsync(
            name,
            List.of(points(5, 5).getFirst().toBuilder().setVectors(vectors(1, 2, 3)).build())),
        Status.Code.INVALID_ARGUMENT,
        "Vector dimension error: expected dim: 2, got 3");
    assertThat(client.countAsync(name).get()).isEqualTo(4);
  }
}
