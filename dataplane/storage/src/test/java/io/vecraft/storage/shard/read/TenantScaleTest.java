package io.vecraft.storage.shard.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.common.collect.Sets;
import io.vecraft.common.Deadline;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.SearchHits;
import io.vecraft.storage.read.SearchSpec;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.TestSearch;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.state.ShardCut;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.task.TenantReads;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards with very many tenants, and with very large ones. */
@Tag("disk")
class TenantScaleTest {
  private static final ShardId ID = new ShardId(1, 0);
  private static final int DIMENSION = 24;
  private static final int K = 10;
  private static final ShardShape SHAPE =
      ShardShape.of(
          CollectionDefinition.newBuilder()
              .setDimension(DIMENSION)
              .setMetric("l2")
              .setTenancy(true)
              .build());

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private final float[][] topics = new float[50][DIMENSION];
  @TempDir private Path directory;

  TenantScaleTest() {
    for (float[] topic : topics) {
      for (int i = 0; i < DIMENSION; i++) {
        topic[i] = (float) random.nextGaussian();
      }
    }
  }

  private float[] near(int topic) {
    float[] vector = topics[topic].clone();
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] += (float) (0.5 * random.nextGaussian());
    }
    return vector;
  }

  private static Operation upsert(String id, float[] vector) {
    return Operation.newBuilder()
        .setUpsert(Upsert.newBuilder().setId(id).setVector(Floats.bytes(vector)))
        .build();
  }

  private static void apply(ShardState shard, Operation operation) {
    Record record =
        Record.newBuilder().setStamp(shard.appliedStamp() + 1).addOperations(operation).build();
    shard.apply(record, List.of(0), new int[0]);
  }

  private static TenantReads reads(ShardState shard, String tenant, long asOf) {
    return new TenantReads(shard, tenant, asOf, Deadline.afterMillis(600_000));
  }

  private static SearchHits search(ShardState shard, String tenant, float[] query, boolean exact) {
    SearchSpec search = TestSearch.near(query).k(K).exact(exact).include(Include.NOTHING).build();
    return SearchHits.of(reads(shard, tenant, shard.appliedStamp()).run(search.round()));
  }

  /** From some thousand rows on a tenant keeps its bitmap, which reads at other times share. */
  @Test
  void aLargeTenantIsReadAtAnyTimeInAnyOrder() {
    try (ShardState shard = ShardState.create(ID, SHAPE)) {
      var live = new TreeSet<String>();
      var then = new LinkedHashMap<Long, List<String>>();
      for (int step = 1; step <= 12_000; step++) {
        String id = "" + random.nextInt(3_000);
        if (random.nextInt(4) == 0) {
          apply(shard, upsert("a" + random.nextInt(100) + "/" + id, new float[0]));
        } else if (random.nextInt(4) == 0) {
          apply(
              shard,
              Operation.newBuilder().setDelete(Delete.newBuilder().setId("a/" + id)).build());
          live.remove(id);
        } else {
          apply(shard, upsert("a/" + id, new float[0]));
          live.add(id);
        }
        if (step % 1_000 == 0) {
          then.put(shard.appliedStamp(), List.copyOf(live));
          for (long asOf :
              List.of(shard.appliedStamp(), 1_000L * (1 + random.nextInt(then.size())))) {
            TenantReads reads = reads(shard, "a", asOf);
            assertThat(reads.count(Optional.empty())).isEqualTo(then.get(asOf).size());
            assertThat(reads.scroll(Optional.empty(), Optional.empty(), 5_000, Include.NOTHING))
                .extracting(RecordView::id)
                .isEqualTo(then.get(asOf));
          }
        }
      }
    }
  }

  /** What a shard takes, in figures that do not depend on the machine. */
  private record Cost(
      int files, long diskBytes, long allocatedByStart, long offHeapBytes, long compared) {}

  @Test
  @Tag("last_tier")
  void aHundredThousandTenantsCostAsMuchAsOne() throws IOException {
    // The first start also loads classes.
    cost(10, 1_000, "warm");
    Cost one = cost(1, 300_000, "one");
    Cost many = cost(100_000, 300_000, "many");

    assertThat(many.files()).isEqualTo(one.files());
    assertThat(many.diskBytes()).isCloseTo(one.diskBytes(), withinPercentage(1));
    assertThat(many.allocatedByStart()).isLessThan(one.allocatedByStart() * 11 / 10);
    assertThat(many.offHeapBytes()).isCloseTo(one.offHeapBytes(), withinPercentage(1));
    assertThat(many.compared()).isEqualTo(3);
  }

  private Cost cost(int tenants, int records, String name) throws IOException {
    Path files = Files.createDirectory(directory.resolve(name));
    ShardContents contents;
    try (ShardState shard = ShardState.create(ID, SHAPE)) {
      for (int i = 0; i < records; i++) {
        apply(
            shard,
            upsert(
                String.format(Locale.ROOT, "t%06d/%06d", i % tenants, i), near(i % topics.length)));
      }
      contents = shard.cut().write(files, 1);
    }
    var thread = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long allocated = thread.getCurrentThreadAllocatedBytes();
    long began = thread.getCurrentThreadCpuTime();
    try (ShardState shard = ShardCut.open(ID, SHAPE, files, contents, records)) {
      allocated = thread.getCurrentThreadAllocatedBytes() - allocated;
      long opened = thread.getCurrentThreadCpuTime();
      assertThat(reads(shard, "t000000", records).count(Optional.empty()))
          .isEqualTo(records / tenants);
      long counted = thread.getCurrentThreadCpuTime();
      var cost =
          new Cost(
              contents.all().size(),
              contents.all().stream().mapToLong(StoredFile::length).sum(),
              allocated,
              shard.offHeapBytes(),
              search(shard, "t000000", near(0), false).visited());
      System.out.printf(
          Locale.ROOT,
          "%d tenants: %s; processor ms: start %d, first read %d%n",
          tenants,
          cost,
          (opened - began) / 1_000_000,
          (counted - opened) / 1_000_000);
      return cost;
    }
  }

  /** With topics of its own, half of a tenant's queries are about those of its neighbours. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("last_tier")
  void recallHoldsAtEverySize(boolean ownTopics) {
    List<Integer> sizes =
        List.of(
            20, 1_000, SearchPlanner.TENANT_SCAN_MAX, SearchPlanner.TENANT_SCAN_MAX + 1, 50_000);
    int each = topics.length / sizes.size();
    IntUnaryOperator topicOf =
        tenant -> ownTopics ? tenant * each + random.nextInt(each) : random.nextInt(topics.length);
    var order = new ArrayList<Integer>();
    IntStream.range(0, sizes.size())
        .forEach(t -> order.addAll(Collections.nCopies(sizes.get(t), t)));
    Collections.shuffle(order, random);
    try (ShardState shard = ShardState.create(ID, SHAPE)) {
      for (int tenant : order) {
        apply(shard, upsert("t" + tenant + "/" + shard.size(), near(topicOf.applyAsInt(tenant))));
        shard.vectors().linkNext();
      }
      for (int tenant = 0; tenant < sizes.size(); tenant++) {
        int found = 0;
        int walks = 0;
        int queries = 200;
        for (int i = 0; i < queries; i++) {
          float[] query =
              near(i % 2 == 0 ? topicOf.applyAsInt(tenant) : random.nextInt(topics.length));
          SearchHits hits = search(shard, "t" + tenant, query, false);
          walks += hits.exact() ? 0 : 1;
          found +=
              Sets.intersection(ids(hits), ids(search(shard, "t" + tenant, query, true))).size();
        }
        int size = sizes.get(tenant);
        double recall = (double) found / (queries * K);
        System.out.printf(
            Locale.ROOT,
            "%d records: recall %.4f, %d of %d by the graph%n",
            size,
            recall,
            walks,
            queries);
        assertThat(recall).as("of %d records", size).isGreaterThanOrEqualTo(0.99);
        assertThat(walks > queries / 3)
            .as("%d walks in %d records", walks, size)
            .isEqualTo(size > SearchPlanner.TENANT_SCAN_MAX);
      }
    }
  }

  private static Set<String> ids(SearchHits hits) {
    return hits.hits().stream().map(hit -> hit.record().id()).collect(Collectors.toSet());
  }
}
