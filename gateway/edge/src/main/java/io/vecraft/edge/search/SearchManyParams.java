package io.vecraft.edge.search;

import java.util.List;
import java.util.Optional;

/** Several queries with the same options, as a client asks for them. For one thread. */
public final class SearchManyParams {
  /** What all queries share; it has no vector and no text. */
  public final SearchParams search;

  Optional<List<float[]>> vectors = Optional.empty();
  Optional<List<String>> texts = Optional.empty();

  public SearchManyParams(SearchParams search) {
    this.search = search;
  }

  public void vectors(List<float[]> values) {
    vectors = Optional.of(values);
  }

  public void texts(List<String> values) {
    texts = Optional.of(values);
  }
}
