package io.vecraft.storage.read;

/**
 * A page of a shard's records in the order of their versions.
 *
 * @param partition only versions that were written to this partition
 * @param from the lowest version
 * @param skip records of that version which are left out
 * @param bytes the page ends with the record that reaches about this size
 */
public record VersionPage(int partition, long from, int skip, int bytes, Include include) {}
