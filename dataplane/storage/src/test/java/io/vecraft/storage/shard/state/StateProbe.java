package io.vecraft.storage.shard.state;

/** Shows the tests of other packages what a state keeps to its own package. */
public final class StateProbe {
  private StateProbe() {}

  public static long bytesOfTables(ShardState state) {
    return state.memory().offHeapBytes();
  }

  public static long bytesOfNamedVectors(ShardState state) {
    return state.named().offHeapBytes();
  }

  public static boolean indexesTenants(ShardState state) {
    return state.tenants().isUsed();
  }
}
