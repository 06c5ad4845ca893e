package io.vecraft.storage.read;

/**
 * A shard of a collection.
 *
 * @param collectionId id of the collection in the catalog
 * @param shard number of the shard, from 0
 */
public record ShardId(long collectionId, int shard) {
  // Those of a record go through method handles, which are slow until they are fully compiled.
  @Override
  public boolean equals(Object other) {
    return other instanceof ShardId id && collectionId == id.collectionId && shard == id.shard;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(collectionId) + shard;
  }

  /** As messages say it after the word shard. */
  @Override
  public String toString() {
    return shard + " of collection " + collectionId;
  }
}
