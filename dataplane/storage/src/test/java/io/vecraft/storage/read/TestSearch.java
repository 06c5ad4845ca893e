package io.vecraft.storage.read;

import io.vecraft.index.filter.Filter;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.storage.rpc.WireBytes;
import java.util.Optional;

/** Builds the searches of tests: ten hits with their metadata, unless the test says otherwise. */
public final class TestSearch {
  private final NearestTask.Builder task = NearestTask.newBuilder().setLimit(10);
  private Include include = Include.METADATA;
  private Optional<Float> scoreThreshold = Optional.empty();

  private TestSearch(float[] vector) {
    task.getQueryBuilder().getVectorBuilder().setDense(WireBytes.of(vector));
  }

  public static TestSearch near(float... vector) {
    return new TestSearch(vector);
  }

  public TestSearch k(int k) {
    task.setLimit(k);
    return this;
  }

  public TestSearch ef(int ef) {
    task.setEf(ef);
    return this;
  }

  public TestSearch exact(boolean exact) {
    task.setExact(exact);
    return this;
  }

  public TestSearch estimatesSuffice() {
    task.setEstimatesSuffice(true);
    return this;
  }

  public TestSearch include(Include value) {
    include = value;
    return this;
  }

  public TestSearch scoreThreshold(float score) {
    scoreThreshold = Optional.of(score);
    return this;
  }

  public TestSearch filter(Optional<Filter> value) {
    value.map(WireFilters::toWire).ifPresentOrElse(task::setFilter, task::clearFilter);
    return this;
  }

  public SearchSpec build() {
    return new SearchSpec(task.build(), include, scoreThreshold);
  }
}
