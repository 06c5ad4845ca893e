package io.vecraft.coordinator.read;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static io.vecraft.coordinator.read.QueryModel.cosine;
import static io.vecraft.coordinator.read.QueryTrees.all;
import static io.vecraft.coordinator.read.QueryTrees.by;
import static io.vecraft.coordinator.read.QueryTrees.dense;
import static io.vecraft.coordinator.read.QueryTrees.descending;
import static io.vecraft.coordinator.read.QueryTrees.facet;
import static io.vecraft.coordinator.read.QueryTrees.fuse;
import static io.vecraft.coordinator.read.QueryTrees.groups;
import static io.vecraft.coordinator.read.QueryTrees.ids;
import static io.vecraft.coordinator.read.QueryTrees.mmr;
import static io.vecraft.coordinator.read.QueryTrees.nearest;
import static io.vecraft.coordinator.read.QueryTrees.recommend;
import static io.vecraft.coordinator.read.QueryTrees.rescore;
import static io.vecraft.coordinator.read.QueryTrees.text;
import static io.vecraft.coordinator.read.QueryTrees.tree;
import static io.vecraft.coordinator.read.QueryTrees.where;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.QueryWiring;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.read.QueryModel.Doc;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.FacetRequest;
import io.vecraft.proto.query.FacetResult;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.Highlight;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.Passage;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.SourceScore;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.rpc.WireBytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What query trees find in real shards, against a model. Every query runs on one shard and on five,
 * on each replica and through the remote calls, and all these pages must be equal.
 */
class QueryResultsTest {
  private static final QueryModel MODEL = new QueryModel();
  private static final float[] POINT = MODEL.vector();
  private static final List<QueryProcessor> WAYS = new ArrayList<>();
  private static RealCluster cluster;
  private static QueryWiring wiring;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new RealCluster(directory, 2);
    List<WriteItem.Upsert> first = generate(0, 500);
    List<WriteItem.Upsert> replaced = generate(400, 650);
    List<WriteItem.Delete> deleted =
        IntStream.range(0, 50)
            .mapToObj(i -> new WriteItem.Delete("r" + i, Condition.NONE))
            .toList();
    deleted.forEach(delete -> MODEL.docs.remove(delete.id()));
    Doc far = MODEL.doc(byVector(MODEL.docs.keySet()).getLast());
    var named =
        new Doc(
            far.id(),
            "zanzibar",
            far.tags(),
            far.price(),
            far.product(),
            far.vector(),
            far.sparse(),
            far.rows());
    MODEL.docs.put(named.id(), named);
    for (int shards : List.of(1, 5)) {
      String name = "docs" + shards;
      cluster.admin.create(request("create" + name), QueryModel.definition(name, shards));
      cluster.writes.upsert(request("first" + name), name, first, Ack.APPLIED);
      cluster.writes.upsert(request("replace" + name), name, replaced, Ack.APPLIED);
      cluster.writes.delete(request("delete" + name), name, deleted, Ack.APPLIED);
      cluster.writes.upsert(request("name" + name), name, List.of(named.upsert()), Ack.APPLIED);
    }
    wiring = new QueryWiring(cluster);
    cluster.nodes.forEach(node -> WAYS.add(wiring.over(List.of(node))));
    cluster.nodes.forEach(
        node -> node.awaitCatalog(cluster.access.catalogs().refresh().stamp(), RealCluster.soon()));
    WAYS.add(
        wiring.remote(
            wiring.over(cluster.nodes.stream().map(node -> wiring.remote(node)).toList())));
  }

  private static List<WriteItem.Upsert> generate(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> MODEL.generate("r" + i).upsert()).toList();
  }

  @AfterAll
  static void stop() throws Exception {
    wiring.close();
    cluster.close();
  }

  private static QueryAnswer answer(QueryTree.Builder tree) {
    QueryAnswer one = WAYS.getFirst().read(new QuerySpec("docs1", List.of(tree.build()), strong()));
    for (QueryProcessor way : WAYS) {
      QueryAnswer five = way.read(new QuerySpec("docs5", List.of(tree.build()), strong()));
      assertThat(comparable(five)).isEqualTo(comparable(one));
      assertThat(five.warnings()).isEqualTo(one.warnings());
    }
    return one;
  }

  /** Without what differs between two collections of the same records. */
  private static QueryPage comparable(QueryAnswer answer) {
    QueryPage.Builder page = answer.pages().getFirst().toBuilder().clearVisited();
    page.getHitsBuilderList().forEach(hit -> hit.getRecordBuilder().clearVersion());
    return page.build();
  }

  private static QueryPage page(QueryTree.Builder tree) {
    QueryAnswer answer = answer(tree);
    assertThat(answer.warnings()).isEmpty();
    return answer.pages().getFirst();
  }

  private static QueryNode.Builder hybrid() {
    return fuse(text("blue coat"), nearest(POINT));
  }

  private static List<String> byVector(Collection<String> ids) {
    return MODEL.ranked(ids, doc -> cosine(doc.vector(), POINT));
  }

  private static Map<String, Float> scores(QueryPage page) {
    var scores = new LinkedHashMap<String, Float>();
    page.getHitsList().forEach(hit -> scores.put(hit.getRecord().getId(), hit.getScore()));
    return scores;
  }

  /** The default fusion of lists, written down once more. */
  private static Map<String, Double> fused(List<QueryPage> lists) {
    var sums = new HashMap<String, Double>();
    for (QueryPage list : lists) {
      double max = Collections.max(scores(list).values());
      double min = Collections.min(scores(list).values());
      scores(list)
          .forEach((id, s) -> sums.merge(id, (s - min) / (max - min) / lists.size(), Double::sum));
    }
    return sums;
  }

  private static void assertScores(QueryPage page, Map<String, Double> expected) {
    assertThat(scores(page).keySet()).isEqualTo(expected.keySet());
    scores(page)
        .forEach(
            (id, s) -> assertThat((double) s).as(id).isCloseTo(expected.get(id), within(1e-5)));
    assertThat(List.copyOf(scores(page).values())).isSortedAccordingTo(Comparator.reverseOrder());
  }

  @Test
  void textScoresAreThoseOfTheVisibleRecordsOfAllShards() {
    double average =
        MODEL.docs.values().stream()
            .mapToInt(doc -> doc.text().split(" ").length)
            .average()
            .orElseThrow();
    var expected = new HashMap<String, Double>();
    for (String word : List.of("silk", "hat")) {
      List<String> found = MODEL.matching(doc -> doc.has(word));
      double idf = Math.log(1 + (MODEL.docs.size() - found.size() + 0.5) / (found.size() + 0.5));
      for (String id : found) {
        List<String> words = List.of(MODEL.doc(id).text().split(" "));
        int count = Collections.frequency(words, word);
        expected.merge(
            id, idf * count / (count + 1.2 * (0.25 + 0.75 * words.size() / average)), Double::sum);
      }
    }

    QueryPage page = page(tree(text("Silk hats")).setK(1_000));
    assertScores(page, expected);
    assertThat(ids(page)).isEqualTo(MODEL.ranked(ids(page), doc -> scores(page).get(doc.id())));
  }

  @Test
  void matchAllAndFiltersOfEveryLevelNarrowASource() {
    QueryNode.Builder words = text("silk hat").setFilter(where("price > 5"));
    words.getTextBuilder().setMatchAll(true);

    assertThat(
            ids(
                page(
                    tree(fuse(words).setFilter(where("price < 45")))
                        .setFilter(where("price != 20"))
                        .setK(100))))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            MODEL.matching(d ->
                d.has("silk")
                    && d.has("hat")
                    && d.price() > 5
                    && d.price() < 45
                    && d.price() != 20));
  }

  @Test
  void aWarningAboutAFilterNamesItsNode() {
    assertThat(answer(tree(fuse(text("red"), text("hat").setFilter(where("tags = 1"))))).warnings())
        .extracting(Warning::code, Warning::field)
        .containsExactly(tuple("operand_type", "query.fuse[1].filters"));
  }

  @Test
  void sparseScoresDoNotDependOnTheShards() {
    var query = new TreeMap<>(Map.of(3, 1f, 17, 0.5f));

    assertThat(ids(page(tree(nearest(by("terms", QueryModel.sparse(query)))).setK(1_000))))
        .containsExactlyInAnyOrderElementsOf(
            MODEL.matching(d -> d.sparse().containsKey(3) || d.sparse().containsKey(17)));
  }

  @Test
  void nestedFusionWorksOnListsMergedOverAllShards() {
    QueryPage words = page(tree(text("blue coat")).setK(100));
    QueryPage near = page(tree(nearest(POINT)).setK(100));
    assertThat(ids(near)).isEqualTo(byVector(MODEL.docs.keySet()).subList(0, 100));
    assertScores(page(tree(hybrid().setCandidates(100)).setK(200)), fused(List.of(words, near)));

    List<QueryPage> outer =
        List.of(page(tree(hybrid()).setK(100)), page(tree(text("wool")).setK(100)));
    assertScores(
        page(tree(fuse(hybrid(), text("wool")).setCandidates(100)).setK(200)), fused(outer));
  }

  @Test
  void aWordThatOneRecordHasPutsItFirstAlthoughItsVectorIsFarthest() {
    QueryPage page =
        page(tree(fuse(text("zanzibar"), nearest(POINT))).setDistanceTo(by("", dense(POINT))));

    assertThat(ids(page).getFirst()).isEqualTo(byVector(MODEL.docs.keySet()).getLast());
    assertThat(page.getHits(0).getScore()).isEqualTo(0.5f);
    for (QueryHit hit : page.getHitsList()) {
      double distance = 1 - cosine(MODEL.doc(hit.getRecord().getId()).vector(), POINT);
      assertThat((double) hit.getDistance()).isCloseTo(distance, within(1e-5));
    }
  }

  @Test
  void thresholdsApplyToSourcesAndHitsHaveTheRawScoreOfEach() {
    QueryNode.Builder node =
        fuse(
            text("blue"),
            text("coat"),
            nearest(POINT).setMinScore(0.9f),
            text("hat").setName("text_2"));
    var bySource = new TreeMap<String, Map<String, Float>>();
    for (QueryHit hit :
        page(tree(node.setName("all").setCandidates(100)).setK(400)).getHitsList()) {
      hit.getScoresList()
          .forEach(s ->
              bySource
                  .computeIfAbsent(s.getSource(), _ -> new HashMap<>())
                  .put(hit.getRecord().getId(), s.getScore()));
    }

    assertThat(bySource).containsOnlyKeys("all", "text", "text_2", "text_3", "vector");
    assertThat(bySource.get("text_3")).isEqualTo(scores(page(tree(text("coat")).setK(100))));
    assertThat(bySource.get("vector"))
        .containsOnlyKeys(MODEL.matching(doc -> cosine(doc.vector(), POINT) >= 0.9));
  }

  static List<QueryTree.Builder> pagedQueries() {
    return List.of(
        all(),
        all().addOrderBy(descending("price")),
        tree(text("red")),
        tree(text("red")).addOrderBy(descending("price")),
        tree(nearest(POINT)),
        tree(nearest(POINT)).addOrderBy(descending("price")),
        tree(hybrid()),
        tree(hybrid()).addOrderBy(descending("price")),
        tree(fuse(Fuse.newBuilder().setMethod(Fuse.Method.RRF), text("blue"), nearest(POINT))),
        tree(fuse(Fuse.newBuilder().setMethod(Fuse.Method.DBSF), text("blue"), nearest(POINT))),
        tree(mmr(hybrid(), 0.7f)),
        tree(hybrid()).setGroupBy(groups("product", 2)));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("pagedQueries")
  void pagesJoinedEqualOneLongPageWhateverTheirSize(QueryTree.Builder tree) {
    var joined = new ArrayList<QueryHit>();
    int offset = 0;
    for (int k : List.of(1, 9, 25, 65)) {
      joined.addAll(page(tree.setOffset(offset).setK(k)).getHitsList());
      offset += k;
    }

    assertThat(joined)
        .hasSizeGreaterThan(50)
        .isEqualTo(page(tree.setOffset(0).setK(100)).getHitsList());
  }

  @Test
  void anOrderOrGroupsByAFieldThatNoRecordHasAreReported() {
    for (QueryTree.Builder tree : List.of(all(), tree(text("red")), tree(hybrid()))) {
      assertThat(answer(tree.clone().addOrderBy(descending("price:desc"))).warnings())
          .extracting(Warning::code, Warning::field)
          .containsExactly(tuple("field_missing", "order_by[0]"));
      assertThat(answer(tree.clone().setGroupBy(groups("prodcut", 1)).setK(1)).warnings())
          .extracting(Warning::code, Warning::field)
          .containsExactly(tuple("field_missing", "group_by"));
    }
    var second = tree(hybrid()).addOrderBy(descending("price")).addOrderBy(descending("tgas"));
    assertThat(answer(second).warnings()).extracting(Warning::field).containsExactly("order_by[1]");
    assertThat(answer(tree(text("unheard")).addOrderBy(descending("price"))).warnings()).isEmpty();
    assertThat(answer(tree(text("unheard")).addOrderBy(descending("tgas"))).warnings())
        .extracting(Warning::field)
        .containsExactly("order_by[0]");
  }

  @Test
  void withoutExactAMultivectorIsRefusedAsASourceWhateverTheValue() {
    String multi =
        QueryModel.definition("docs1", 1).getVectorsMap().entrySet().stream()
            .filter(vector -> VectorKind.of(vector.getValue()) == VectorKind.MULTI)
            .findFirst()
            .orElseThrow()
            .getKey();
    assertThatThrownBy(() -> answer(tree(nearest(by(multi, dense(1, 0)).clearExact()))))
        .hasMessageContaining("rank them with rescore");
  }

  @Test
  void aPageBeyondTheCandidatesIsEmptyAndSaysSo() {
    QueryAnswer answer = answer(tree(hybrid()).setOffset(200));

    assertThat(answer.pages().getFirst().getHitsList()).isEmpty();
    assertThat(answer.warnings())
        .extracting(Warning::code, Warning::field)
        .containsExactly(tuple("beyond_candidates", "offset"));
    assertThat(ids(page(tree(nearest(POINT)).setOffset(200))))
        .isEqualTo(byVector(MODEL.docs.keySet()).subList(200, 210));
  }

  @Test
  void orderSortsAllMatchesOfWordsButOnlyTheCandidatesOfAVector() {
    QueryPage words = page(tree(text("red")).addOrderBy(descending("price")).setK(1_000));
    assertThat(ids(words))
        .hasSizeGreaterThan(100)
        .isEqualTo(MODEL.ranked(MODEL.matching(d -> d.has("red")), Doc::price));
    assertThat(scores(words)).isEqualTo(scores(page(tree(text("red")).setK(1_000))));

    assertThat(ids(page(tree(nearest(POINT)).addOrderBy(descending("price")).setK(100))))
        .isEqualTo(MODEL.ranked(byVector(MODEL.docs.keySet()).subList(0, 100), Doc::price));
    QueryPage plain = page(all().setFilter(where("price < 3")).setK(1_000));
    assertThat(ids(plain)).isEqualTo(MODEL.matching(d -> d.price() >= 0 && d.price() < 3));
    assertThat(plain.getHitsList()).noneMatch(QueryHit::hasScore);
  }

  @Test
  void facetsSayWhichRecordsTheyCount() {
    List<String> cheap = MODEL.matching(d -> d.price() >= 0 && d.price() < 30);
    UnaryOperator<QueryTree.Builder> counted =
        tree ->
            tree.setFilter(where("price < 30"))
                .addFacets(facet("tags"))
                .addFacets(facet("tags").setScope(FacetRequest.Scope.FILTER));

    QueryPage words = page(counted.apply(tree(text("red")).setK(0)));
    assertThat(words.getHitsList()).isEmpty();
    assertFacet(
        words.getFacets(0),
        FacetResult.Scope.MATCHES,
        cheap.stream().filter(id -> MODEL.doc(id).has("red")).toList());
    assertFacet(words.getFacets(1), FacetResult.Scope.FILTER, cheap);
    assertFacet(page(counted.apply(all())).getFacets(0), FacetResult.Scope.MATCHES, cheap);
    assertFacet(
        page(counted.apply(tree(nearest(POINT)).setOffset(150))).getFacets(0),
        FacetResult.Scope.CANDIDATES,
        byVector(cheap).subList(0, 100));
    QueryPage both = page(counted.apply(tree(hybrid().setCandidates(100)).setK(200)));
    assertFacet(both.getFacets(0), FacetResult.Scope.CANDIDATES, ids(both));
    assertThat(
            page(all().addFacets(facet("product").setLimit(1)))
                .getFacets(0)
                .getCounts()
                .getValuesList())
        .extracting(FilterValue::getText)
        .containsExactly("big");
  }

  private static void assertFacet(FacetResult facet, FacetResult.Scope scope, List<String> ids) {
    var counts = new HashMap<String, Long>();
    for (int i = 0; i < facet.getCounts().getValuesCount(); i++) {
      counts.put(facet.getCounts().getValues(i).getText(), facet.getCounts().getCounts(i));
    }
    assertThat(facet.getScope()).isEqualTo(scope);
    assertThat(facet.getCounts().getExact()).isTrue();
    assertThat(counts).isEqualTo(MODEL.tags(ids));
  }

  private static List<List<String>> groupsOf(QueryPage page) {
    var groups = new LinkedHashMap<String, List<String>>();
    for (QueryHit hit : page.getHitsList()) {
      groups
          .computeIfAbsent(hit.getGroup().getText(), key -> new ArrayList<>(List.of(key)))
          .add(hit.getRecord().getId());
    }
    return List.copyOf(groups.values());
  }

  private static List<String> product(Doc doc) {
    return doc.product().isEmpty() ? List.of() : List.of(doc.product());
  }

  @Test
  void groupsAreFullAlthoughOneValueHasMostRecords() {
    for (QueryTree.Builder tree :
        List.of(tree(text("red")), tree(nearest(POINT)), all().addOrderBy(descending("price")))) {
      List<String> everything = ids(page(tree.clone().setK(1_000)));
      for (int size : List.of(1, 3)) {
        assertThat(
                groupsOf(
                    page(tree.clone().setGroupBy(groups("product", size)).setOffset(5).setK(20))))
            .isEqualTo(MODEL.grouped(everything, QueryResultsTest::product, size).subList(5, 25));
      }
      assertThat(groupsOf(page(tree.clone().setGroupBy(groups("tags", 4)))))
          .isEqualTo(MODEL.grouped(everything, Doc::tags, 4));
    }
  }

  @Test
  void groupsLookBeyondTheCandidatesWithoutChangingFusedScores() {
    Map<String, Float> fused = scores(page(tree(hybrid().setCandidates(100)).setK(200)));
    var order = new LinkedHashSet<>(fused.keySet());
    order.addAll(ids(page(tree(text("blue coat")).setK(1_000))));
    order.addAll(byVector(MODEL.docs.keySet()));

    QueryPage page = page(tree(hybrid()).setGroupBy(groups("product", 2)).setK(35));
    assertThat(groupsOf(page))
        .isEqualTo(MODEL.grouped(List.copyOf(order), QueryResultsTest::product, 2).subList(0, 35));
    scores(page).forEach((id, score) -> assertThat(score).isEqualTo(fused.getOrDefault(id, 0f)));
    assertThat(
            answer(tree(hybrid().setCandidates(10)).setGroupBy(groups("product", 1)).setK(30))
                .warnings())
        .extracting(Warning::code)
        .containsExactly("groups_incomplete");
  }

  @Test
  void rescoringRanksTheCandidatesThatHaveTheVector() {
    List<String> candidates = ids(page(tree(text("red")).setK(100)));
    assertThat(ids(page(tree(rescore(text("red"), by("", dense(POINT)))).setK(100))))
        .isEqualTo(byVector(candidates));

    List<float[]> rows = List.of(POINT, new float[] {1, 0, -1, 0});
    var maxSim = new HashMap<String, Double>();
    for (String id : candidates) {
      for (float[] row : rows) {
        MODEL.doc(id).rows().stream()
            .mapToDouble(own -> QueryModel.dot(own, row))
            .max()
            .ifPresent(best -> maxSim.merge(id, best, Double::sum));
      }
    }
    QueryPage page =
        page(tree(rescore(text("red"), by("tokens", QueryModel.multi(rows)))).setK(100));
    assertScores(page, maxSim);
    assertThat(page.getHits(0).getScoresList())
        .extracting(SourceScore::getSource)
        .containsExactly("text", "tokens");

    NamedVector sparse = QueryModel.sparse(new TreeMap<>(Map.of(3, 1f, 17, 0.5f)));
    Map<String, Float> searched = scores(page(tree(nearest(by("terms", sparse))).setK(1_000)));
    scores(page(tree(rescore(text("red"), by("terms", sparse)).setMinScore(1e-6f)).setK(100)))
        .forEach((id, score) -> assertThat(score).isEqualTo(searched.get(id)));
  }

  @Test
  void mmrPicksTheLargestMarginalRelevanceEachTime() {
    var left = new ArrayList<>(byVector(MODEL.docs.keySet()).subList(0, 100));
    var picked = new ArrayList<>(List.of(left.removeFirst()));
    while (picked.size() < 10) {
      ToDoubleFunction<Doc> alike =
          doc ->
              picked.stream()
                  .mapToDouble(id -> cosine(MODEL.doc(id).vector(), doc.vector()))
                  .max()
                  .orElseThrow();
      picked.add(
          MODEL
              .ranked(
                  left, doc -> 0.25 * cosine(doc.vector(), POINT) - 0.75 * alike.applyAsDouble(doc))
              .getFirst());
      left.remove(picked.getLast());
    }

    assertThat(ids(page(tree(mmr(nearest(POINT), 0.75f))))).isEqualTo(picked);
  }

  @Test
  void recordsServeAsExamplesAndAreLeftOut() {
    List<String> others = MODEL.matching(doc -> !doc.id().equals("r100"));
    assertThat(ids(page(tree(nearest(NearestSource.newBuilder().setId("r100").setExact(true))))))
        .isEqualTo(
            MODEL
                .ranked(others, doc -> cosine(doc.vector(), MODEL.doc("r100").vector()))
                .subList(0, 10));

    // Cosine is linear in the query's direction, so the sum of the examples ranks like this.
    Map<String, Double> factors = Map.of("r100", 1.0, "r101", 1.0, "r102", -1.0);
    List<String> best =
        MODEL.ranked(
            MODEL.matching(doc -> !factors.containsKey(doc.id())),
            doc ->
                factors.entrySet().stream()
                    .mapToDouble(
                        e -> e.getValue() * cosine(doc.vector(), MODEL.doc(e.getKey()).vector()))
                    .sum());
    // It walks the graphs, so the collections may differ in whether they call it exact.
    for (String collection : List.of("docs1", "docs5")) {
      QueryTree tree = tree(recommend("", List.of("r100", "r101"), List.of("r102"))).build();
      assertThat(
              ids(
                  WAYS.getLast()
                      .read(new QuerySpec(collection, List.of(tree), strong()))
                      .pages()
                      .getFirst()))
          .isEqualTo(best.subList(0, 10));
    }
    assertThat(ids(page(tree(recommend("terms", List.of("r100", "r101"), List.of())).setK(1_000))))
        .containsExactlyInAnyOrderElementsOf(
            MODEL.matching(doc ->
                !List.of("r100", "r101").contains(doc.id())
                    && Stream.of("r100", "r101")
                        .anyMatch(id ->
                            !Collections.disjoint(
                                MODEL.doc(id).sparse().keySet(), doc.sparse().keySet()))));
  }

  @Test
  void hitsCarryOnlyWhatWasAskedForBesideTheirHighlights() {
    QueryTree.Builder tree = tree(text("Zanzibar")).setHighlight(Highlight.getDefaultInstance());
    Passage passage =
        Passage.newBuilder().setField("text").setText("zanzibar").addRanges(0).addRanges(8).build();

    QueryHit some = page(tree.clone().addFields("tags")).getHits(0);
    assertThat(some.getHighlightsList()).containsExactly(passage);
    assertThat(some.getRecord().getMetadata().toStringUtf8()).matches("\\{\"tags\":\\[[^]]*]}");
    assertThat(some.getRecord().getVector().isEmpty()).isTrue();

    QueryHit vectors = page(tree.setInclude(new Include(false, true).message())).getHits(0);
    assertThat(vectors.getHighlightsList()).containsExactly(passage);
    assertThat(vectors.getRecord().getMetadata().isEmpty()).isTrue();
    assertThat(WireBytes.floats(vectors.getRecord().getVector())).hasSize(QueryModel.DIMENSION);
    assertThat(vectors.getRecord().getVectors(0).getName()).isEqualTo("terms");
  }

  @Test
  void severalTreesGiveThePagesThatEachGivesAlone() {
    List<QueryTree> trees = pagedQueries().stream().map(QueryTree.Builder::build).toList();
    QueryProcessor way = WAYS.getLast();

    assertThat(way.read(new QuerySpec("docs5", trees, strong())).pages())
        .extracting(QueryPage::getHitsList)
        .isEqualTo(
            trees.stream()
                .map(tree ->
                    way.read(new QuerySpec("docs5", List.of(tree), strong()))
                        .pages()
                        .getFirst()
                        .getHitsList())
                .toList());
  }
}
