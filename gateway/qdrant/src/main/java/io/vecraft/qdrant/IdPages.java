package io.vecraft.qdrant;

import io.vecraft.common.load.CurrentRequest;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.Optional;

/** Reads any number of points in the order of their ids, at one timestamp. For one thread. */
final class IdPages {
  private final Database database;
  private final QdrantCall call;
  private final String collection;
  private final ReadParams read;
  private final QueryTree.Builder tree = QueryTree.newBuilder().setNumericIds(true);
  private boolean ended;

  IdPages(
      Database database,
      QdrantCall call,
      String collection,
      Optional<Filter> filter,
      ReadParams read) {
    this.database = database;
    this.call = call;
    this.collection = collection;
    this.read = read;
    filter.ifPresent(given -> tree.setFilter(WireFilters.toWire(given)));
  }

  /** Begins at that id. */
  void from(String id) {
    tree.setFromId(id);
  }

  void skip(int points) {
    for (int left = points; left > 0 && !ended; ) {
      int wanted = left;
      left -= CurrentRequest.temporarily(() -> next(wanted, Include.NOTHING)).getHitsCount();
    }
  }

  /** The next points, each with the score 1. */
  Scrolled take(int limit, Selection selection) {
    var points = new ArrayList<Point>();
    while (points.size() < limit && !ended) {
      QueryPage page = next(limit - points.size(), selection.include());
      call.keeps(page, database.limits());
      for (QueryHit hit : page.getHitsList()) {
        points.add(selection.point(hit, 1));
      }
    }
    return new Scrolled(points, ended ? Optional.empty() : Optional.of(tree.getFromId()));
  }

  private QueryPage next(int wanted, Include include) {
    var params = new QueryParams();
    int k = Math.min(wanted, Trees.hitsMax(database.limits()));
    params.only(tree.clone().setK(k).setInclude(include.message()));
    Pages answer =
        database.services().records().queries().run(call.call(), collection, params, read);
    if (call.consistency().isEmpty()) {
      call.hasRead(answer.consistency());
    }
    read.asOf(answer.consistency().asOf());
    QueryPage page = answer.pages().getFirst();
    ended = !page.hasNextId();
    tree.setFromId(page.getNextId());
    return page;
  }
}
