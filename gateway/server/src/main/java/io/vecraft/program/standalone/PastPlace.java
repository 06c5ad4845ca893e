package io.vecraft.program.standalone;

import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Findings;
import io.vecraft.program.recovery.ScratchDirectory;
import io.vecraft.proto.journal.ErasureFinding;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The shards that servers of the past and restores have made of the archive in a data directory.
 */
record PastPlace(Path data, List<String> outside) implements ErasurePlace {

  @Override
  public String name() {
    return ARCHIVE;
  }

  @Override
  public void clean(Erasures erasures) {
    var _ = directories(true);
  }

  @Override
  public List<ErasureFinding> inspect(Erasures erasures) {
    var findings = new Findings(ARCHIVE, erasures.all());
    directories(false)
        .forEach(path ->
            findings.waiting(path + " has a past moment, until the process that reads it ends"));
    return findings.list();
  }

  private List<Path> directories(boolean removesUnused) {
    return Stream.of(data, data.resolve("restore"))
        .flatMap(parent -> ScratchDirectory.list(parent, removesUnused).stream())
        .toList();
  }
}
