package io.vecraft.edge.body;

import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.search.SearchManyParams;
import io.vecraft.edge.search.SearchParams;
import java.util.ArrayList;
import java.util.List;

/** The body of several searches: the queries, and every option that {@link SearchBody} has. */
public final class SearchManyBody {
  private final Bodies bodies;

  public SearchManyBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields. */
  static final class Parts {
    static final Table<SearchManyParams> TABLE =
        new Table<SearchManyParams>("SearchManyRequest")
            .about("Exactly one of vectors and texts")
            .oneOf("vectors", "texts")
            .example("{\"vectors\": [[0.1, 0.2, 0.3, 0.4], [0.4, 0.3, 0.2, 0.1]], \"k\": 5}")
            .field("vectors", listOf(Types.VECTOR), SearchManyParams::vectors, "The queries")
            .field(
                "texts",
                listOf(Types.TEXT),
                SearchManyParams::texts,
                "The queries, for the collection's text fields and its embedding")
            .takeAllBut(SearchBody.TABLE, p -> p.search, "vector", "text", "collection");

    private Parts() {}
  }

  private static <V> Type<List<V>> listOf(Type<V> item) {
    return Type.of(
        Schemas.list(item.schema(), Limit.BATCH_ITEMS),
        (in, bodies) -> {
          String path = in.path();
          var items = new ArrayList<V>();
          in.array();
          while (in.element()) {
            items.add(item.json().read(in, bodies));
            bodies.bounded(in, Limit.BATCH_ITEMS, items.size(), path);
          }
          return items;
        });
  }

  public SearchManyParams read(byte[] body) {
    return bodies.read(body, Parts.TABLE, new SearchManyParams(new SearchParams()));
  }
}
