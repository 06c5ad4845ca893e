package io.vecraft.journal.api;

import com.google.common.hash.Hashing;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.ShardPart;
import java.nio.charset.StandardCharsets;

/**
 * The hash that places a record: MurmurHash3 (32 bits, x86 variant) of the UTF-8 bytes of its key,
 * read as an unsigned number. It is part of the format on disk.
 *
 * <p>The key is the id. With tenancy it is the tenant alone, so no range of hashes divides a
 * tenant.
 */
public final class RecordHashes {
  /** How many hashes there are. */
  public static final long COUNT = 1L << 32;

  private RecordHashes() {}

  public static long ofKey(String key) {
    return Integer.toUnsignedLong(
        Hashing.murmur3_32_fixed().hashString(key, StandardCharsets.UTF_8).asInt());
  }

  /** The hash of a record by the id under which it is stored. */
  public static long of(boolean tenancy, String storedId) {
    return ofKey(tenancy ? Tenants.tenantOf(storedId) : storedId);
  }

  public static boolean contains(HashRange range, long hash) {
    return hash >= range.getFrom() && hash < range.getTo();
  }

  /** Whether a record of the part's root shard belongs to the part. */
  public static boolean contains(ShardPart part, String storedId) {
    return contains(part.getHashes(), of(part.getTenancy(), storedId));
  }

  public static long width(HashRange range) {
    return range.getTo() - range.getFrom();
  }
}
