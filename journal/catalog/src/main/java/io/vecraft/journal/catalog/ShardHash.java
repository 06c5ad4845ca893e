package io.vecraft.journal.catalog;

import com.google.common.hash.Hashing;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.journal.CollectionState;
import java.nio.charset.StandardCharsets;

/**
 * Where a record lives: a shard is a range of the hash space of record ids. The hash is MurmurHash3
 * (32 bits, x86 variant) of the id's UTF-8 bytes, read as an unsigned number; it is part of the
 * format on disk. With tenancy it is the hash of the tenant alone, so no range divides a tenant.
 */
public final class ShardHash {
  private ShardHash() {}

  /** The shard of a record by the id under which it is stored. */
  public static int shardOf(CollectionState collection, String storedId) {
    boolean tenancy = collection.getDefinition().getTenancy();
    return shardOf(
        tenancy ? Tenants.tenantOf(storedId) : storedId, collection.getDefinition().getShards());
  }

  /** The shard of a tenant, or of an id without tenancy: 0 to {@code shards - 1}. */
  public static int shardOf(String id, int shards) {
    long hash =
        Hashing.murmur3_32_fixed().hashString(id, StandardCharsets.UTF_8).asInt() & 0xFFFF_FFFFL;
    return (int) ((hash * shards) >>> 32);
  }
}
