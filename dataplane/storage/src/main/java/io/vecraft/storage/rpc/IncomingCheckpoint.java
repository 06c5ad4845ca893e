package io.vecraft.storage.rpc;

import com.google.protobuf.ByteString;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.proto.storage.CheckpointPart;
import io.vecraft.proto.storage.CopiedFile;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The files of a checkpoint that arrive in one or more calls. A later call may bring a newer
 * checkpoint, which shares most of its files with the earlier one. For one thread.
 */
final class IncomingCheckpoint {
  private final ShardDirectory directory;
  private final Set<StoredFile> whole = new HashSet<>();

  IncomingCheckpoint(ShardDirectory directory) {
    this.directory = directory;
  }

  static CopiedFile wire(StoredFile file) {
    return CopiedFile.newBuilder()
        .setName(file.name())
        .setLength(file.length())
        .setChecksum(file.checksum())
        .build();
  }

  /** The files that need not be sent again. */
  List<CopiedFile> copied() {
    return whole.stream().map(IncomingCheckpoint::wire).toList();
  }

  /** Writes the files of one call; a name that the manifest does not have is refused. */
  void receive(Manifest manifest, Iterator<CheckpointPart> parts) throws IOException {
    Map<String, StoredFile> expected = new HashMap<>();
    manifest.contents().all().forEach(file -> expected.put(file.name(), file));
    whole.retainAll(Set.copyOf(expected.values()));
    directory.create();
    directory.removeAllBut(whole);
    String current = "";
    while (parts.hasNext()) {
      CheckpointPart part = parts.next();
      StoredFile file = expected.get(part.getFile());
      if (file == null) {
        throw new IOException("file " + part.getFile() + " is not in the manifest");
      }
      Path path = directory.path().resolve(file.name());
      if (!current.equals(file.name())) {
        // An older release sends every file again.
        current = file.name();
        Files.deleteIfExists(path);
      }
      if (append(path, part.getData()) == file.length()) {
        whole.add(file);
      } else {
        whole.remove(file);
      }
    }
  }

  /** Returns the length of the file. */
  private static long append(Path file, ByteString data) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
      for (ByteBuffer bytes : data.asReadOnlyByteBufferList()) {
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
      }
      return channel.size();
    }
  }
}
