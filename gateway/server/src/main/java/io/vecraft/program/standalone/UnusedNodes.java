package io.vecraft.program.standalone;

import io.vecraft.common.DurableFiles;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.StorageNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The folders that a start with more replicas has left. No storage node cleans them. */
record UnusedNodes(Path directory, List<StorageNode> running) implements ErasurePlace {

  @Override
  public String name() {
    return SHARDS;
  }

  @Override
  public List<ErasureFinding> inspect(Erasures erasures) {
    var findings = new ArrayList<ErasureFinding>();
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(directory, Files::isDirectory)) {
      for (Path folder : folders) {
        boolean unused = running.stream().noneMatch(node -> folder.endsWith(node.name()));
        for (PendingErasure erasure : erasures.all()) {
          if (unused
              && !ShardDirectory.ofCollection(folder, erasure.getErase().getCollectionId())
                  .isEmpty()) {
            findings.add(
                ErasurePlace.blocked(
                    erasure,
                    SHARDS,
                    "a replica that is no longer used has the collection: delete " + folder));
          }
        }
        if (unused) {
          DurableFiles.syncFolder(folder);
        }
      }
      // What was not found must not return with a loss of power.
      DurableFiles.syncFolder(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return findings;
  }
}
