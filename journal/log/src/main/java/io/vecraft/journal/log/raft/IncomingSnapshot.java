package io.vecraft.journal.log.raft;

import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentSettings;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The files that a replica receives from another, in a second directory until they are whole. They
 * are whole once the directory has an {@link AppliedFile}; from then on it replaces the replica's
 * own, after a crash in between too. Only whole files are reported to Raft, so the log never
 * continues from a position that the segments have not reached.
 */
final class IncomingSnapshot {
  private final FileAccess files;
  private final Path own;
  private final Path directory;
  private final Path old;

  IncomingSnapshot(FileAccess files, Path own) {
    this.files = files;
    this.own = own;
    this.directory = own.resolveSibling(own.getFileName() + ".incoming");
    this.old = own.resolveSibling(own.getFileName() + ".old");
  }

  /** Creates an empty directory. */
  Path begin() throws IOException {
    delete(directory);
    files.makeDirectory(directory);
    syncParent();
    return directory;
  }

  /** A replica's settings, for the directory. */
  SegmentSettings settings(SegmentSettings of) {
    return new SegmentSettings(
        directory,
        of.clusterId(),
        of.incarnation(),
        of.partition(),
        of.segmentBytes(),
        of.segmentAge(),
        false);
  }

  /** Replaces the replica's own files by whole ones, and removes the others. */
  void adoptComplete() throws IOException {
    if (files.exists(directory.resolve(AppliedFile.NAME))) {
      if (files.exists(own) && !files.list(own).isEmpty()) {
        delete(old);
        files.rename(own, old);
        syncParent();
      }
      files.rename(directory, own);
      syncParent();
    } else {
      delete(directory);
    }
    delete(old);
  }

  /** Deletes a directory of files, if it exists. */
  private void delete(Path of) throws IOException {
    if (files.exists(of)) {
      // First the file that marks it as whole.
      if (files.exists(of.resolve(AppliedFile.NAME))) {
        files.delete(of.resolve(AppliedFile.NAME));
        files.syncDirectory(of);
      }
      for (Path file : files.list(of)) {
        files.delete(file);
      }
      files.delete(of);
      // The segments may hold records that are erased later.
      syncParent();
    }
  }

  private void syncParent() throws IOException {
    files.syncDirectory(own.toAbsolutePath().resolveSibling(""));
  }
}
