package io.vecraft.journal.log.raft;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.proto.journal.AppliedPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/**
 * The files of one group's consensus log. What is missing or damaged there had perhaps been
 * acknowledged or voted for: it is named, and never made up for.
 */
final class ConsensusFiles {
  private static final String META = "raft-meta";

  /** ENOSPC, EDQUOT, EMFILE and ENFILE, EACCES, EROFS. */
  private static final List<String> PASSING =
      List.of(
          "No space left on device",
          "Disk quota exceeded",
          "Too many open files",
          "Permission denied",
          "Read-only file system");

  /** EIO. It is damage if reading the file fails again. */
  private static final List<String> OF_THE_DISK = List.of("Input/output error");

  private final FileAccess files;
  private final Path root;
  private final Path current;

  ConsensusFiles(FileAccess files, Path root) {
    this.files = files;
    this.root = root;
    this.current = root.resolve("current");
  }

  /**
   * Creates the files of a group without votes and with an empty log.
   *
   * @param term current term, at least that of the replica's checkpoint
   */
  void create(long term) throws IOException {
    files.makeDirectory(root);
    files.makeDirectory(current);
    byte[] meta = "term=%d\nvotedFor=\n".formatted(term).getBytes(StandardCharsets.UTF_8);
    try (OpenFile file = files.create(current.resolve(META))) {
      file.write(ByteBuffer.wrap(meta), 0);
      file.sync();
    }
    files.syncDirectory(current);
    files.syncDirectory(root);
  }

  /**
   * Checks that a replica that existed has its log, and that one that did not has none.
   *
   * @throws VecraftException {@code data_damaged}
   */
  void checkComplete(boolean fresh) throws IOException {
    boolean there = files.exists(current.resolve(META));
    if (!fresh && !there) {
      throw new VecraftException(
          ErrorCode.DATA_DAMAGED, current.resolve(META) + " is missing: its votes are lost");
    }
    if (fresh && there && !logs().isEmpty()) {
      throw new VecraftException(
          ErrorCode.DATA_DAMAGED, root + " has a log, and nothing says how far it was applied");
    }
  }

  /**
   * Makes the log ready to be opened, after any kind of stop.
   *
   * @return the mark, which the caller closes
   * @throws VecraftException as {@link #notOpened} returns it
   */
  LogMark recover(AppliedPosition applied) {
    try {
      Path mark = root.resolve(LogMark.NAME);
      long marked = LogMark.read(files, mark);
      new LogRecovery(files, current, applied.getIndex(), marked).run();
      files.makeDirectory(root);
      return LogMark.open(files, mark, marked);
    } catch (IOException e) {
      throw notOpened(e);
    }
  }

  /**
   * Checks that the log goes on from where the replica is.
   *
   * @throws VecraftException {@code data_damaged}
   */
  void checkGoesOn(RaftLog log, AppliedPosition applied) {
    if (log.getLastEntryTermIndex() != null && log.getStartIndex() > applied.getIndex() + 1) {
      throw new VecraftException(
          ErrorCode.DATA_DAMAGED,
          "%s begins with entry %d, the replica has applied up to %d"
              .formatted(current, log.getStartIndex(), applied.getIndex()));
    }
  }

  /**
   * Says why the log does not open: {@code unavailable} where the machine lacks something, which
   * may pass and says nothing of the files; else {@code data_damaged} with the file that cannot be
   * read.
   */
  VecraftException notOpened(Throwable cause) {
    if (is(PASSING, cause)) {
      return unavailable(cause);
    }
    Path reading = current;
    try {
      for (Path path : List.of(root.resolve(LogMark.NAME), current.resolve(META))) {
        reading = path;
        if (files.exists(path)) {
          LogRecovery.read(files, path);
        }
      }
      reading = current;
      for (LogFile log : logs()) {
        reading = log.path();
        LogRecovery.read(files, reading);
        // An error of the disk may have prevented the repair of a torn end.
        if (!is(OF_THE_DISK, cause)) {
          read(reading, _ -> {});
        }
      }
    } catch (IOException | RuntimeException e) {
      return is(PASSING, e)
          ? unavailable(e)
          : new VecraftException(ErrorCode.DATA_DAMAGED, reading + ": " + message(e));
    }
    return is(OF_THE_DISK, cause)
        ? unavailable(cause)
        : new VecraftException(
            ErrorCode.DATA_DAMAGED, current + " cannot be opened: " + message(cause));
  }

  private VecraftException unavailable(Throwable cause) {
    return new VecraftException(
        ErrorCode.UNAVAILABLE, current + " cannot be opened now: " + message(cause));
  }

  /** By the words of the operating system, which is all that Java reports of its errors. */
  private static boolean is(List<String> kinds, Throwable error) {
    for (Throwable e = error; e != null; e = e.getCause()) {
      // Java leaves out the words of EACCES, and has a class for it.
      String text =
          e instanceof AccessDeniedException ? "Permission denied" : String.valueOf(e.getMessage());
      if (e instanceof IOException && kinds.stream().anyMatch(text::contains)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Shows the batches in the files of a running log.
   *
   * @param flushed index of the last entry that has to be read; what follows may be half written
   * @param visitor also gets whether the batch is in the open file
   * @throws IOException also if a file is closed or purged meanwhile
   */
  void scan(long flushed, BiConsumer<Proposal, Boolean> visitor) throws IOException {
    List<LogFile> before = logs();
    for (LogFile log : before) {
      Path path = log.path();
      boolean isOpen = log.isOpen();
      var reached = new AtomicLong(-1);
      try {
        read(
            path,
            entry -> {
              if (entry.hasStateMachineLogEntry()
                  && Command.decode(
                          entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())
                      instanceof Command.Batch batch) {
                visitor.accept(batch.proposal(), isOpen);
              }
              reached.set(entry.getIndex());
            });
      } catch (IOException | IllegalStateException e) {
        if (!isOpen || reached.get() < flushed) {
          throw new IOException(path + " cannot be read", e);
        }
      }
    }
    if (!before.containsAll(logs())) {
      throw new IOException(current + " has changed");
    }
  }

  private static void read(Path path, Consumer<LogEntryProto> visitor) throws IOException {
    if (Files.size(path) == 0) {
      // Ratis would delete it.
      return;
    }
    LogSegmentPath segment = LogSegmentPath.matchLogSegment(path);
    if (segment == null) {
      throw new NoSuchFileException(path.toString());
    }
    LogSegment.readSegmentFile(
        path.toFile(),
        segment.getStartEnd(),
        SizeInBytes.valueOf(RaftConfig.ENTRY_BYTES_MAX),
        CorruptionPolicy.EXCEPTION,
        null,
        visitor);
  }

  private List<LogFile> logs() throws IOException {
    return LogFile.list(files, current);
  }

  private static String message(Throwable error) {
    Throwable deepest = error;
    while (deepest.getCause() != null) {
      deepest = deepest.getCause();
    }
    return deepest.getClass().getSimpleName() + ": " + deepest.getMessage();
  }
}
