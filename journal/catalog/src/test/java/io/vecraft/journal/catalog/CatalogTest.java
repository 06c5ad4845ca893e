package io.vecraft.journal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.vecraft.proto.journal.ClusterState;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Violated invariants of the catalog do not go unnoticed. */
class CatalogTest {
  private static final Partitions MADE = new Partitions(2);

  @Test
  void aRecordIsNotAppliedTwice() {
    Record record = Record.newBuilder().setStamp(10).build();
    Catalog catalog = Catalog.empty(MADE).apply(record);
    assertThatThrownBy(() -> catalog.apply(record))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("10 after 10");
  }

  @Test
  void aChangeDoesNotCopyTheOtherCollections() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int count = 5_000;
    Catalog catalog = Catalog.empty(MADE);
    long bytes = 0;
    for (int i = 1; i <= count; i++) {
      var definition = CollectionDefinition.newBuilder().setName("c" + i).setShards(1);
      var create = CreateCollection.newBuilder().setDefinition(definition);
      var operation = Operation.newBuilder().setCreateCollection(create);
      Record record = Record.newBuilder().setStamp(i).addOperations(operation).build();
      long before = threads.getCurrentThreadAllocatedBytes();
      catalog = catalog.apply(record);
      bytes = threads.getCurrentThreadAllocatedBytes() - before;
    }
    assertThat(catalog.collections()).hasSize(count);
    assertThat(bytes).as("less than a reference for each").isLessThan(4L * count);
  }

  @Test
  void anIdIsNotUsedAgain() {
    List<CollectionState> collections = List.of(CollectionState.newBuilder().setId(7).build());
    ClusterState cluster = ClusterState.getDefaultInstance();
    Catalog.restore(MADE, 10, 8, collections, List.of(), cluster);
    assertThatThrownBy(() -> Catalog.restore(MADE, 10, 7, collections, List.of(), cluster))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("id 7");
  }
}
