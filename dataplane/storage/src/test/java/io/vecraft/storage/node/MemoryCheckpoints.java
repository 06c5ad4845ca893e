package io.vecraft.storage.node;

import io.vecraft.journal.api.CheckpointArchive;
import io.vecraft.proto.journal.ArchivedCheckpoint;
import io.vecraft.proto.journal.CheckpointSummary;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An archive of checkpoints in memory, for tests that interfere with uploads and downloads. */
final class MemoryCheckpoints implements CheckpointArchive {
  final List<ArchivedCheckpoint> manifests = new CopyOnWriteArrayList<>();
  final Map<Integer, Long> condensed = new ConcurrentHashMap<>();
  volatile Runnable beforeWrite = () -> {};
  volatile Runnable beforeRead = () -> {};
  private final Map<String, byte[]> parts = new ConcurrentHashMap<>();

  @Override
  public List<ArchivedCheckpoint> list(long collectionId, int shard) {
    return manifests.stream()
        .filter(one ->
            one.getSummary().getCollectionId() == collectionId
                && one.getSummary().getShard() == shard)
        .toList();
  }

  @Override
  public Map<Integer, Long> condensed() {
    return condensed;
  }

  @Override
  public byte[] read(CheckpointSummary checkpoint, String part) {
    beforeRead.run();
    return parts.get(part);
  }

  @Override
  public ArchivedCheckpoint write(
      ArchivedCheckpoint checkpoint, Map<String, FileChannel> files, Runnable beforePart)
      throws IOException {
    beforeWrite.run();
    ArchivedCheckpoint.Builder manifest = checkpoint.toBuilder();
    for (Map.Entry<String, FileChannel> file : files.entrySet()) {
      String part = UUID.randomUUID().toString();
      parts.put(part, Channels.newInputStream(file.getValue()).readAllBytes());
      manifest.addFilesBuilder().setName(file.getKey()).addParts(part);
    }
    manifests.addFirst(manifest.build());
    return manifest.build();
  }
}
