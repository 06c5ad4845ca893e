package io.vecraft.storage.checkpoint;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.shard.format.ShardContents;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Manifests of format 2, which are read and no longer written: sizes have lines of their own, and a
 * file is {@code file PART NAME LENGTH CHECKSUM}.
 */
final class ManifestFormat2 {
  static final int FORMAT = 2;
  private static final String METADATA = "metadata";

  private ManifestFormat2() {}

  static ShardContents contents(ManifestValues values, List<String[]> entries) {
    Map<String, List<StoredFile>> files = new HashMap<>();
    for (String[] words : entries) {
      if (words[0].equals("file")) {
        files
            .computeIfAbsent(words[1], part -> new ArrayList<>())
            .add(ManifestValues.file(words, 2));
      }
    }
    if (Boolean.parseBoolean(values.words("indexed")[1])) {
      // An index without rows has no files.
      files.putIfAbsent(METADATA, List.of());
    }
    return ShardContents.of(
        values.compacted(),
        (int) values.number("rows", 1),
        values.number("payload", 1),
        (int) values.number("ids", 1),
        (int) values.number("ids", 2),
        (int) values.number("vectors", 1),
        files);
  }
}
