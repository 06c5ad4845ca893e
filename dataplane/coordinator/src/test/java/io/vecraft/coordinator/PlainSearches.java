package io.vecraft.coordinator;

import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.storage.read.SearchSpec;
import java.util.List;

/** The reads that a gateway makes of plain searches. */
public final class PlainSearches {
  private PlainSearches() {}

  public static QuerySpec one(String collection, SearchSpec search, ReadOptions options) {
    return new QuerySpec(collection, List.of(tree(search)), options, QueryForm.PLAIN_SEARCH);
  }

  public static QuerySpec batch(String collection, List<SearchSpec> searches, ReadOptions options) {
    List<QueryTree> trees = searches.stream().map(PlainSearches::tree).toList();
    return new QuerySpec(collection, trees, options, QueryForm.PLAIN_BATCH);
  }

  public static QueryTree tree(SearchSpec search) {
    NearestTask task = search.task();
    var tree =
        QueryTree.newBuilder()
            .setK(task.getLimit())
            .setInclude(search.include().message())
            .setShortFirstPage(true);
    tree.getQueryBuilder()
        .getNearestBuilder()
        .setVector(task.getQuery().getVector())
        .setEf(task.getEf())
        .setExact(task.getExact());
    search.scoreThreshold().ifPresent(tree.getQueryBuilder()::setMinScore);
    return (task.hasFilter() ? tree.setFilter(task.getFilter()) : tree).build();
  }

  public static List<String> ids(QueryPage page) {
    return page.getHitsList().stream().map(hit -> hit.getRecord().getId()).toList();
  }
}
