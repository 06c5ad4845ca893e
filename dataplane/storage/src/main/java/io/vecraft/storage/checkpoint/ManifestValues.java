package io.vecraft.storage.checkpoint;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.ShardContents;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The lines of a manifest that appear once, by their first word; common to all formats. */
final class ManifestValues {
  private final Map<String, String[]> values = new HashMap<>();

  ManifestValues(List<String[]> entries) {
    entries.forEach(words -> values.put(words[0], words));
  }

  Manifest manifest(ShardContents contents) {
    String cluster = words("cluster")[1];
    return new Manifest(
        cluster.equals("-") ? "" : cluster,
        number("cluster", 2),
        new ShardId(number("shard", 1), (int) number("shard", 2)),
        number("generation", 1),
        number("stamp", 1),
        number("stamp", 2),
        number("stamp", 3),
        values.containsKey("partition") ? (int) number("partition", 1) : 0,
        new PartitionMerge.Offsets(
            number("offsets", 1), number("offsets", 2), number("offsets", 3)),
        contents);
  }

  /** Without its last number outcomes were removed with the versions. */
  Compacted compacted() {
    return new Compacted(
        number("compacted", 1),
        number("compacted", 2),
        (int) number("compacted", 3),
        number("compacted", words("compacted").length > 4 ? 4 : 1));
  }

  String[] words(String key) {
    String[] words = values.get(key);
    if (words == null) {
      throw new IllegalArgumentException("there is no line " + key);
    }
    return words;
  }

  long number(String key, int at) {
    return Long.parseLong(words(key)[at]);
  }

  /** The file whose name is word {@code at} of a line. */
  static StoredFile file(String[] words, int at) {
    return new StoredFile(
        words[at], Long.parseLong(words[at + 1]), Integer.parseInt(words[at + 2]));
  }
}
