package io.vecraft.coordinator.read;

import static io.vecraft.coordinator.read.QueryTrees.all;
import static io.vecraft.coordinator.read.QueryTrees.by;
import static io.vecraft.coordinator.read.QueryTrees.dense;
import static io.vecraft.coordinator.read.QueryTrees.descending;
import static io.vecraft.coordinator.read.QueryTrees.facet;
import static io.vecraft.coordinator.read.QueryTrees.fuse;
import static io.vecraft.coordinator.read.QueryTrees.groups;
import static io.vecraft.coordinator.read.QueryTrees.mmr;
import static io.vecraft.coordinator.read.QueryTrees.nearest;
import static io.vecraft.coordinator.read.QueryTrees.recommend;
import static io.vecraft.coordinator.read.QueryTrees.rescore;
import static io.vecraft.coordinator.read.QueryTrees.text;
import static io.vecraft.coordinator.read.QueryTrees.tree;
import static io.vecraft.coordinator.read.QueryTrees.where;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.query.QueryExecutor;
import io.vecraft.coordinator.query.Shards;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.Highlight;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.TextSource;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A bad tree is refused with its place, before any shard is asked. */
class QueryChecksTest {
  private static final CollectionDefinition DOCS =
      QueryModel.definition("docs", 1).toBuilder().putSchema("made", "datetime").build();
  private static final NamedVector POINT = dense(1, 0, 0, 0);

  private static final Shards NOT_ASKED =
      new Shards() {
        @Override
        public long asOf() {
          return 1;
        }

        @Override
        public boolean areRemote() {
          return false;
        }

        @Override
        public int total() {
          return 1;
        }

        @Override
        public int shardOf(String id) {
          return 0;
        }

        @Override
        public List<Integer> readable() {
          return List.of(0);
        }

        @Override
        public Map<Integer, TaskResults> run(Map<Integer, ShardTasks> tasks) {
          throw new AssertionError("a shard was asked");
        }
      };

  private static VecraftException refusal(CollectionDefinition definition, List<QueryTree> trees) {
    CollectionState collection = CollectionState.newBuilder().setDefinition(definition).build();
    return catchThrowableOfType(
        VecraftException.class,
        () -> QueryExecutor.run(trees, collection, NOT_ASKED, RealCluster.soon()));
  }

  private static QueryNode.Builder inField(String field, float weight) {
    return QueryNode.newBuilder()
        .setText(TextSource.newBuilder().setWords("a").putFields(field, weight));
  }

  private static QueryNode.Builder weighted(Float... weights) {
    return fuse(Fuse.newBuilder().addAllWeights(List.of(weights)), text("a"), text("b"));
  }

  static List<Arguments> badTrees() {
    var seventeen = new QueryNode.Builder[16];
    Arrays.fill(seventeen, text("a"));
    return List.of(
        arguments(tree(QueryNode.newBuilder()), "query", "needs one of text"),
        arguments(tree(fuse(seventeen)), "query.fuse[15]", "is 17, the limit is 16"),
        arguments(
            tree(fuse(fuse(fuse(fuse(fuse(fuse(fuse(mmr(text("a"), 0))))))))),
            "query" + ".fuse[0]".repeat(7) + ".mmr.from",
            "limit is 8"),
        arguments(
            tree(allOf(IntStream.range(0, 1_025).mapToObj(i -> i + " ").collect(joining()))),
            "query.text",
            "is 1025, the limit is 1024"),
        arguments(tree(allOf(" ".repeat(655_360))), "query.text", "limit is 65536"),
        arguments(tree(text("a").setCandidates(-1)), "query.candidates", "is 4294967295"),
        arguments(tree(inField("title", 1)), "query.fields.title", "use one of [text]"),
        arguments(tree(inField("text", Float.NaN)), "query.fields.text", "weight is NaN"),
        arguments(
            tree(fuse(text("a"), nearest(by("image", POINT)))),
            "query.fuse[1].nearest.using",
            "[terms, tokens]"),
        arguments(tree(nearest(1, 2)), "query.nearest.vector", "2 dimensions"),
        arguments(tree(nearest(by("terms", POINT))), "query.nearest.vector", "is sparse"),
        arguments(tree(nearest(NearestSource.newBuilder())), "query.nearest", "needs one of"),
        arguments(
            tree(nearest(NearestSource.newBuilder().setId("a").setUsing("tokens"))),
            "query.nearest.using",
            "rescore"),
        arguments(
            tree(nearest(NearestSource.newBuilder().setId("a").setUsing("terms").setEf(9))),
            "query.nearest.ef",
            "no graph"),
        arguments(tree(fuse()), "query.fuse", "at least one"),
        arguments(tree(weighted(1f)), "query.weights", "2 nodes and 1 weights"),
        arguments(tree(weighted(1f, -1f)), "query.weights[1]", "must be 0 to"),
        arguments(tree(weighted(0f, 0f)), "query.weights", "all weights are 0"),
        arguments(tree(fuse(Fuse.newBuilder().setRrfK(2), text("a"))), "query.rrf_k", "method rrf"),
        arguments(tree(fuse(text("a")).setMinScore(0.5f)), "query.min_score", "on a source"),
        arguments(
            tree(fuse(text("a").setName("x"), text("b").setName("x"))),
            "query.fuse[1].name",
            "two nodes"),
        arguments(
            tree(fuse(text("a").setFilter(where("made > 'soon'")))),
            "query.fuse[0].filters",
            "soon"),
        arguments(
            tree(rescore(text("a"), by("", dense(1)))),
            "query.rescore.nearest.vector",
            "1 dimensions"),
        arguments(
            tree(rescore(text("a"), by("", POINT).setEf(9))),
            "query.rescore.nearest.ef",
            "exactly"),
        arguments(tree(mmr(text("a"), 2)), "query.mmr.diversity", "0 to 1"),
        arguments(
            tree(recommend("", List.of(), List.of("a"))),
            "query.recommend.positive",
            "at least one"),
        arguments(
            tree(recommend("", List.of("a", ""), List.of())),
            "query.recommend.positive[1]",
            "empty"),
        arguments(
            tree(recommend("", Collections.nCopies(101, "a"), List.of())),
            "query.recommend",
            "limit is 100"),
        arguments(all().setK(0), "k", "1 or more"),
        arguments(all().setOffset(9_991), "offset", "is 10001"),
        arguments(all().addFields("a").addFields("a..b"), "fields[1]", "empty key"),
        arguments(all().addFields("a").clearInclude(), "fields", "leaves out"),
        arguments(
            all().addFacets(facet("tags").setLimit(10_001)), "facets.tags.limit", "limit is 10000"),
        arguments(all().addOrderBy(descending("a").clearField()), "order_by[0].field", "keys"),
        arguments(all().setGroupBy(groups("", 1)), "group_by.field", "empty"),
        arguments(all().setK(101).setGroupBy(groups("a", 100)), "group_by.size", "is 10100"),
        arguments(
            tree(nearest(1, 0, 0, 0)).setHighlight(Highlight.newBuilder()),
            "highlight",
            "has none"),
        arguments(
            tree(text("a")).setHighlight(Highlight.newBuilder().setPassages(21)),
            "highlight.passages",
            "limit is 20"));
  }

  @ParameterizedTest(name = "{1}: {2}")
  @MethodSource("badTrees")
  void theErrorNamesThePlace(QueryTree.Builder tree, String place, String reason) {
    VecraftException alone = refusal(DOCS, List.of(tree.build()));
    assertThat(alone.field()).contains(place);
    assertThat(alone.reason()).contains(reason);
    assertThat(alone.code().httpStatus()).isEqualTo(400);

    assertThat(refusal(DOCS, List.of(all().build(), tree.build())).field())
        .contains("queries[1]." + place);
  }

  @Test
  void wordsInACollectionWithoutTextFieldsPointToThePatch() {
    assertThat(
            refusal(DOCS.toBuilder().clearTextFields().build(), List.of(tree(text("a")).build())))
        .hasMessageContaining("PATCH /v1/collections/docs");
    var named = DOCS.toBuilder().clearTextFields().setName("B\u00fccher & Co's");
    assertThat(refusal(named.build(), List.of(tree(text("a")).build())))
        .hasMessageContaining("PATCH /v1/collections/B%C3%BCcher%20%26%20Co%27s and");
  }

  @Test
  void aCallIsLimitedInQueriesAndInCandidates() {
    assertThat(refusal(DOCS, List.of())).hasMessageContaining("at least one");
    assertThat(refusal(DOCS, Collections.nCopies(101, all().build())))
        .hasMessageContaining("is 101");
    assertThat(refusal(DOCS, Collections.nCopies(17, tree(text("a")).setK(10_000).build())))
        .hasMessageContaining("is 170000");
  }

  private static QueryNode.Builder allOf(String words) {
    QueryNode.Builder node = text(words);
    node.getTextBuilder().setMatchAll(true);
    return node;
  }
}
