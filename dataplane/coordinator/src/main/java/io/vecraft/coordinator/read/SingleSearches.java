package io.vecraft.coordinator.read;

import io.vecraft.common.error.VecraftException;

/** A batch as single searches, for query processors of a release that has no call for batches. */
public final class SingleSearches {
  private SingleSearches() {}

  /** The first search is read as the request says, and the others as of its stamp. */
  public static SearchManyAnswer run(QueryProcessor query, SearchManySpec request) {
    var rows = new SearchRows(request);
    ReadOptions asked = request.options();
    SearchAnswer first = search(query, request, 0, asked);
    ReadOptions then = asked.at(first.consistency().asOf());
    return rows.run(true, row -> row == 0 ? first : search(query, request, row, then));
  }

  private static SearchAnswer search(
      QueryProcessor query, SearchManySpec request, int row, ReadOptions options) {
    try {
      return query.search(
          new SearchRequestSpec(request.collection(), request.searches().get(row), options));
    } catch (VecraftException e) {
      throw SearchManyExecutor.ofRow(e, row);
    }
  }
}
