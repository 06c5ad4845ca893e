package io.vecraft.storage.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What Linux reports of this process; other systems report nothing. */
final class StoreMemory {
  private StoreMemory() {}

  /**
   * The anonymous memory of the stores in this process. Their mappings alone are both without a
   * reservation of swap space and advised about huge pages.
   */
  static long bytes() {
    Path maps = Path.of("/proc/self/smaps");
    long kibibytes = 0;
    long anonymous = 0;
    try {
      for (String line : Files.exists(maps) ? Files.readAllLines(maps) : List.<String>of()) {
        if (line.startsWith("Anonymous:")) {
          anonymous =
              Long.parseLong(line.substring("Anonymous:".length(), line.length() - 2).strip());
        } else if (line.startsWith("VmFlags:")
            && line.contains(" nr")
            && (line.contains(" hg") || line.contains(" nh"))) {
          kibibytes += anonymous;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return kibibytes << 10;
  }
}
