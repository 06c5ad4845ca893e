package io.vecraft.journal.archive;

import com.google.common.hash.Hashing;
import io.vecraft.journal.archive.store.ObjectStore.EarlierVersion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which soft-deleted objects an erasure has to wait for. They can neither be read nor be
 * removed, and a running archive deletes further objects every day.
 *
 * <p>So the archive notes when an erasure has first found nothing else. Whatever is deleted later
 * was clean. The note is the name of an empty object, and survives a change of the leader.
 */
final class SoftDeletes {
  private static final String FOLDER = "erased";

  /** For the difference between the clocks of the store and of this machine. */
  private static final Duration MARGIN = Duration.ofHours(1);

  private final ClusterArchive archive;
  private final List<String> notes;
  private final Map<String, Instant> noted = new HashMap<>();

  SoftDeletes(ClusterArchive archive) {
    this.archive = archive;
    this.notes = archive.all(FOLDER);
  }

  /** Withdraws the notes of erasures that have found contents again. */
  void reopen(Collection<String> erasures) {
    for (String erasure : erasures) {
      notesOf(erasure).forEach(note -> archive.deleteObject(FOLDER + "/" + note));
    }
  }

  /**
   * Whether a version may have contents of an erasure that has found none elsewhere.
   *
   * @param isPending whether the erasure is still in progress, so that a missing note is written.
   *     One that has ended without a note had no such version
   */
  boolean concerns(EarlierVersion version, String erasure, boolean isPending) {
    Optional<Instant> clean =
        notesOf(erasure).stream()
            .map(note ->
                Instant.ofEpochMilli(Long.parseLong(note.substring(prefix(erasure).length()))))
            .max(Instant::compareTo)
            .or(() ->
                isPending
                    ? Optional.of(noted.computeIfAbsent(erasure, this::note))
                    : Optional.empty());
    return clean
        .filter(time -> version.softDeleted().orElseThrow().isBefore(time.plus(MARGIN)))
        .isPresent();
  }

  private Instant note(String erasure) {
    Instant now = Instant.now();
    archive
        .store()
        .put(archive.path(FOLDER + "/" + prefix(erasure) + now.toEpochMilli()), new byte[0]);
    return now;
  }

  private List<String> notesOf(String erasure) {
    return notes.stream().filter(note -> note.startsWith(prefix(erasure))).toList();
  }

  private static String prefix(String erasure) {
    return Hashing.sha256().hashString(erasure, StandardCharsets.UTF_8) + "-";
  }
}
