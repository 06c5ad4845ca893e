package io.vecraft.coordinator.query;

import io.vecraft.proto.storage.FilterNode;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.storage.read.VectorKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The search of a {@code nearest} or {@code recommend} node.
 *
 * @param vector what the records are compared with
 * @param ef 0 lets the index choose
 * @param exact whether every record is compared
 * @param tree counts the work
 */
record VectorSearch(QueryVector vector, int ef, boolean exact, TreeState tree)
    implements Source.Search {
  @Override
  public Fusion.Extent extent() {
    boolean isSparse = vector.kind() == VectorKind.SPARSE && vector.isOneVector();
    return isSparse ? Fusion.Extent.ALL : Fusion.Extent.BEST;
  }

  @Override
  public void ask(int limit, Optional<FilterNode> filter, Consumer<List<TaskResult>> then) {
    var task = NearestTask.newBuilder().setLimit(limit).setEf(ef).setExact(exact);
    filter.ifPresent(task::setFilter);
    Consumer<List<TaskResult>> counted =
        results -> {
          results.forEach(result -> tree.searched(result.getRanked()));
          then.accept(results);
        };
    vector.resolve(query -> {
      task.setQuery(query);
      if (!exact && vector.hasDistances() && tree.rounds().shards() >= WinnersOnly.SHARDS_MIN) {
        WinnersOnly.search(task.build(), tree, counted);
      } else {
        tree.rank(tree.rounds().forAll(ShardTask.newBuilder().setNearest(task)), counted);
      }
    });
  }
}
