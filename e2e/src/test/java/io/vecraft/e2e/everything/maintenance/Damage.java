package io.vecraft.e2e.everything.maintenance;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.server.Traces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Damages files of a checkpoint, which the node must notice and repair. */
public final class Damage implements Maintenance {
  /** Without a scrub, a checkpoint may replace a damaged file before anything reads it. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  @Override
  public boolean run(Database database, Client client) throws IOException {
    List<Pattern> damaged = new ArrayList<>();
    database
        .server()
        .damage(
            client.dice(),
            node -> {
              for (Path file : victims(node, client.dice())) {
                // Copies of the file are in directories with a suffix.
                damaged.add(
                    Pattern.compile(
                        node.relativize(file.getParent())
                            + "[.a-z]*/"
                            + Pattern.quote(file.getFileName().toString())));
                database.expectedErrors().add(damaged.getLast());
                flipBit(file, database.server().directory(), client.dice());
              }
            });
    return !damaged.isEmpty()
        && database
            .api()
            .happensWithin(
                LIMIT,
                () ->
                    database.server().errors().stream()
                        .anyMatch(error ->
                            damaged.stream().anyMatch(name -> name.matcher(error).find())));
  }

  /** Some or all files of one or two replicas. */
  private static List<Path> victims(Path node, Dice dice) {
    List<Path> replicas =
        Traces.below(node)
            .filter(path -> path.toString().matches(".*/shard-\\d+/MANIFEST"))
            .map(Path::getParent)
            .toList();
    int oneIn = dice.one(List.of(1, 2, 4));
    return dice.shuffled(replicas).stream()
        .limit(2)
        .flatMap(Traces::below)
        .filter(file -> !file.toString().contains("MANIFEST") && dice.oneIn(oneIn))
        .toList();
  }

  /**
   * The file is replaced by a damaged copy. A block is verified once, so damage to a mapped file
   * would give wrong answers until the next scrub, which the product does not promise to prevent.
   */
  private static void flipBit(Path file, Path scratch, Dice dice) throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(file);
      if (bytes.length > 0) {
        bytes[dice.nextInt(bytes.length)] ^= (byte) (1 << dice.nextInt(Byte.SIZE));
        Path copy = Files.write(scratch.resolve("damaged"), bytes);
        if (Files.size(file) == bytes.length) {
          Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
        }
      }
    } catch (NoSuchFileException e) {
      // A later checkpoint has removed it.
    }
  }
}
