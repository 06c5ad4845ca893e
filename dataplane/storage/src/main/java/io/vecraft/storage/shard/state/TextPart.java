package io.vecraft.storage.shard.state;

import static io.vecraft.storage.shard.format.ShardContents.TEXT;
import static io.vecraft.storage.shard.format.ShardContents.TEXT_VERSION;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.text.TextCommit;
import io.vecraft.index.text.TextIndex;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The text index on its way into a checkpoint. The part is optional and may have fewer rows than
 * the others: after opening, the index catches up.
 */
public final class TextPart implements AutoCloseable {
  private static final String ROWS = "rows";
  private static final String PLACES = "places";

  private final Optional<TextCommit> commit;

  TextPart(Optional<TextIndex> index) {
    this.commit = index.flatMap(TextIndex::commit);
  }

  /** The files that a checkpoint has of the text index. */
  static Optional<TextIndex.Stored> stored(Path directory, ShardContents contents) {
    return contents
        .find(TEXT)
        .map(part ->
            new TextIndex.Stored(directory, part.files(), Math.toIntExact(part.number(ROWS))));
  }

  static boolean hasPlaces(ShardContents contents) {
    return contents.find(TEXT).filter(part -> part.numbers().containsKey(PLACES)).isPresent();
  }

  /** Whether the damage is in a file of the text index. */
  public static boolean isDamaged(ShardContents contents, DamagedBlockException damage) {
    return has(contents, damage.file());
  }

  /** Whether the file is one of the text index. */
  public static boolean has(ShardContents contents, Path file) {
    return contents.of(TEXT).stream().anyMatch(stored -> file.endsWith(stored.name()));
  }

  /** The other parts, from which the index is rebuilt. */
  public static ShardContents without(ShardContents contents) {
    return new ShardContents(
        contents.compacted(),
        contents.parts().stream().filter(part -> !part.kind().equals(TEXT)).toList());
  }

  /** Whether a checkpoint has exactly this already. */
  public boolean isIn(ShardContents contents) {
    return commit.map(c -> c.isStoredAs(contents.of(TEXT))).orElse(contents.of(TEXT).isEmpty());
  }

  /** Stores the new files, as {@link ShardCut#write} does, and adds the part as the last one. */
  public ShardContents addTo(ShardContents contents, Path directory, long generation)
      throws IOException {
    if (commit.isEmpty()) {
      return contents;
    }
    Map<String, Long> numbers = Map.of(ROWS, (long) commit.get().rows(), PLACES, 1L);
    var part =
        new Part(TEXT, "", TEXT_VERSION, true, numbers, commit.get().write(directory, generation));
    return contents.with(List.of(part));
  }

  @Override
  public void close() {
    commit.ifPresent(TextCommit::close);
  }
}
