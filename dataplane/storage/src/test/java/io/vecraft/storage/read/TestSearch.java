package io.vecraft.storage.read;

import io.vecraft.index.filter.Filter;
import io.vecraft.proto.storage.SearchOptions;
import java.util.Optional;

/** Builds the searches of tests: ten hits with their metadata, unless the test says otherwise. */
public final class TestSearch {
  private final float[] vector;
  private final SearchOptions.Builder options =
      SearchOptions.newBuilder().setK(10).setInclude(Include.METADATA.message());
  private Optional<Filter> filter = Optional.empty();

  private TestSearch(float[] vector) {
    this.vector = vector;
  }

  public static TestSearch near(float... vector) {
    return new TestSearch(vector);
  }

  public TestSearch k(int k) {
    options.setK(k);
    return this;
  }

  public TestSearch ef(int ef) {
    options.setEf(ef);
    return this;
  }

  public TestSearch exact(boolean exact) {
    options.setExact(exact);
    return this;
  }

  public TestSearch include(Include include) {
    options.setInclude(include.message());
    return this;
  }

  public TestSearch scoreThreshold(float score) {
    options.setScoreThreshold(score);
    return this;
  }

  public TestSearch filter(Optional<Filter> value) {
    filter = value;
    return this;
  }

  public SearchSpec build() {
    return new SearchSpec(vector, filter, options.build());
  }
}
