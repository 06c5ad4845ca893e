package io.vecraft.journal.log.server;

import com.google.common.base.Splitter;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.segment.DiskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The places that a journal was archived to, in its file {@value #FILE}: without them, an archive
 * that has vanished would look like one that has not begun.
 *
 * @param directory of the journal
 * @param clusterId entries of an earlier identity are ignored
 */
public record KnownArchives(Path directory, UUID clusterId) {
  private static final String FILE = "archives";
  private static final String COPY = "copy";
  private static final String WRITER = "writer";
  private static final int PLACES_MAX = 16;
  private static final int MAX_BYTES = 1 << 17;

  /**
   * A place.
   *
   * @param claim name of the claim that was in force there
   * @param isCopy whether the claim is that of another directory
   */
  public record Entry(String place, String claim, boolean isCopy) {}

  /**
   * The places, the last used last.
   *
   * @throws VecraftException {@code data_damaged}
   */
  public List<Entry> read() {
    Path file = directory.resolve(FILE);
    try {
      return CheckedFile.read(new DiskFiles(), file, MAX_BYTES)
          .orElse("")
          .lines()
          .map(line -> Splitter.on(' ').limit(4).splitToList(line))
          .filter(words -> words.getFirst().equals(clusterId.toString()))
          .map(words -> new Entry(words.get(3), words.get(2), words.get(1).equals(COPY)))
          .toList();
    } catch (IOException | VecraftException e) {
      throw new VecraftException(
          ErrorCode.DATA_DAMAGED,
          "%s cannot be read; check that the archive is in its place, then delete this file: %s"
              .formatted(file, e.getMessage()));
    }
  }

  /** Replaces the entry of a place, atomically and durably. */
  public void put(Entry entry) throws IOException {
    var entries = new ArrayList<>(read());
    if (entries.contains(entry)) {
      return;
    }
    entries.removeIf(other -> other.place().equals(entry.place()));
    entries.add(entry);
    String lines =
        entries.stream()
            .skip(Math.max(0, entries.size() - PLACES_MAX))
            .map(e ->
                "%s %s %s %s\n"
                    .formatted(clusterId, e.isCopy() ? COPY : WRITER, e.claim(), e.place()))
            .collect(Collectors.joining());
    CheckedFile.write(new DiskFiles(), directory, FILE, lines);
  }
}
