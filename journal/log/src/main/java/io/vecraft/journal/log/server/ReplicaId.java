package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The id under which the replicas in a journal directory are known to the others, in its file
 * {@value #FILE}: at first the token with which the id is asked for, then the id. It is there
 * before anything else is: a directory that has it and no journal has done nothing yet under the
 * id.
 *
 * @param token empty once there is an id
 * @param id empty while it is being asked for
 */
public record ReplicaId(String token, String id) {
  static final String FILE = "replica";
  private static final String TOKEN = "token ";
  private static final int MAX_BYTES = 256;

  /** What a directory has. */
  public static Optional<ReplicaId> read(Path directory) {
    Path path = directory.resolve(FILE);
    try {
      Optional<String> stored = CheckedFile.text(new DiskFiles(), path, MAX_BYTES);
      if (stored.isEmpty()) {
        return Optional.empty();
      }
      String text = stored.get();
      if (!text.matches("token [0-9a-f-]{36}\n|[A-Za-z0-9._-]+(~[0-9]+)?\n")) {
        throw new VecraftException(ErrorCode.DATA_DAMAGED, path + ": is no id of a replica");
      }
      String line = text.strip();
      return Optional.of(
          line.startsWith(TOKEN)
              ? new ReplicaId(line.substring(TOKEN.length()), "")
              : new ReplicaId("", line));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + path, e);
    }
  }

  /** Puts this in the place of what the directory has, atomically and durably. */
  public void write(Path directory) {
    FileAccess files = new DiskFiles();
    String text = (id.isEmpty() ? TOKEN + token : id) + "\n";
    try {
      files.makeDirectories(directory);
      WholeFile.write(files, directory, FILE, StandardCharsets.UTF_8.encode(text));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the id in " + directory, e);
    }
  }
}
