package io.vecraft.journal.log.raft;

import io.vecraft.journal.log.segment.FileAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of a consensus log, as its name describes it.
 *
 * @param first index of its first entry
 * @param last index of its last entry; {@link Long#MAX_VALUE} while it is open
 */
record LogFile(Path path, long first, long last) {
  private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

  /**
   * The files of a directory, oldest first. Ratis's own listing deletes an empty file, which a
   * running log may have just created.
   */
  static List<LogFile> list(FileAccess files, Path directory) throws IOException {
    var found = new ArrayList<LogFile>();
    for (Path path : files.exists(directory) ? files.list(directory) : List.<Path>of()) {
      Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
      if (name.matches()) {
        found.add(
            name.group(1) != null
                ? new LogFile(path, Long.parseLong(name.group(1)), Long.MAX_VALUE)
                : new LogFile(path, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
      }
    }
    found.sort(Comparator.comparingLong(LogFile::first));
    return found;
  }

  boolean isOpen() {
    return last == Long.MAX_VALUE;
  }

  /** The path of this file if it were closed after an entry. */
  Path closedAt(long index) {
    return path.resolveSibling("log_" + first + "-" + index);
  }
}
