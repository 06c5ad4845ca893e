package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.TestSearch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every option of a search by vector changes the answer of real shards, and the key of the cache.
 * The collection has two shards and the metric l2; record {@code r<i>} has the vector (i, 0) and
 * the metadata {@code {"i": i}}.
 */
class SearchOptionsTest {
  private static final int RECORDS = 400;

  /** It walks the graphs and finds r0, r1 and r2. */
  private static final QueryTree PLAIN =
      PlainSearches.tree(TestSearch.near(0, 0).k(3).ef(4).build());

  private static RealCluster cluster;

  /** A change of the options, and what holds for the answer only with that change. */
  private record Case(Consumer<QueryTree.Builder> change, Predicate<QueryAnswer> effect) {}

  private static Case caseOf(String option) {
    return switch (option) {
      case "k" -> new Case(o -> o.setK(2), a -> ids(a).equals(List.of("r0", "r1")));
      case "ef" -> new Case(o -> nearest(o).setEf(RECORDS), a -> a.info().visited() >= RECORDS);
      case "exact" -> new Case(o -> nearest(o).setExact(true), a -> a.info().exact());
      case "include" ->
          new Case(
              o -> o.setInclude(Include.ALL.message()),
              a ->
                  a.pages().getFirst().getHitsList().getFirst().getRecord().getVector().size()
                      == 2 * Float.BYTES);
      case "score_threshold" ->
          new Case(o -> o.getQueryBuilder().setMinScore(0.9f), a -> ids(a).equals(List.of("r0")));
      default -> throw new AssertionError("add a case that shows the effect of " + option);
    };
  }

  private static NearestSource.Builder nearest(QueryTree.Builder tree) {
    return tree.getQueryBuilder().getNearestBuilder();
  }

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new RealCluster(directory, 1);
    cluster.admin.create(
        request("create"),
        CollectionDefinition.newBuilder()
            .setName("docs")
            .setDimension(2)
            .setMetric("l2")
            .setShards(2)
            .build());
    var items = new ArrayList<WriteItem.Upsert>();
    for (int i = 0; i < RECORDS; i++) {
      byte[] metadata = ("{\"i\":" + i + "}").getBytes(UTF_8);
      items.add(new WriteItem.Upsert("r" + i, new float[] {i, 0}, metadata, "", Condition.NONE));
    }
    cluster.writes.upsert(request("fill"), "docs", items, Ack.APPLIED);
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            cluster.nodes.getFirst().readers().stream()
                .allMatch(r -> r.stats().vectorsNotIndexed() == 0));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Three of the tree, and all of {@link NearestSource} that do not name what is compared. */
  static List<String> options() {
    Stream<String> ofVector =
        NearestSource.getDescriptor().getFields().stream()
            .map(FieldDescriptor::getName)
            .filter(name -> !List.of("using", "vector", "id").contains(name));
    return Stream.concat(Stream.of("k", "include", "score_threshold"), ofVector).toList();
  }

  @ParameterizedTest
  @MethodSource("options")
  void theOptionChangesTheAnswer(String option) {
    Case example = caseOf(option);
    QueryTree.Builder changed = PLAIN.toBuilder();
    example.change().accept(changed);
    FieldDescriptor field = NearestSource.getDescriptor().findFieldByName(option);
    if (field != null) {
      assertThat(nearest(changed.clone()).clearField(field).build())
          .as("the case changes no other option")
          .isEqualTo(nearest(PLAIN.toBuilder()).clearField(field).build());
    }

    QueryAnswer plain = search(PLAIN);
    assertThat(ids(plain)).containsExactly("r0", "r1", "r2");
    assertThat(plain).as("without %s", option).matches(example.effect().negate());
    for (boolean cached : List.of(false, true)) {
      QueryAnswer answer = search(changed.build());
      assertThat(answer).as("with %s", option).matches(example.effect());
      assertThat(answer.consistency().cacheHit()).isEqualTo(cached);
    }
  }

  private static QueryAnswer search(QueryTree tree) {
    return cluster.query.read(
        new QuerySpec("docs", List.of(tree), strong(), QueryForm.PLAIN_SEARCH));
  }

  private static List<String> ids(QueryAnswer answer) {
    return answer.pages().getFirst().getHitsList().stream()
        .map(hit -> hit.getRecord().getId())
        .toList();
  }
}
