package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.metadata.MetadataIndex;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A shard as of one moment, on its way into files. Made while nothing is applied; written while the
 * shard goes on: what is appended later lies above the counts taken here, and what has changed
 * since is undone in the copy that is written.
 */
public final class ShardCut implements AutoCloseable {
  private final ShardState state;
  private final int rows;
  private final long payloadBytes;
  private final boolean payloadsShare;
  private final int vectors;
  private final NamedValues.Cut named;
  private final IdTable.Cut ids;
  private final Optional<MetadataIndex.Cut> metadata;
  private final long appliedStamp;
  private final Compacted compacted;
  private final List<Runnable> announcements;

  ShardCut(ShardState state) {
    this.state = state;
    this.rows = state.rows().size();
    this.payloadBytes = state.payloads().size();
    this.payloadsShare = state.payloads().hasShared();
    this.vectors = state.vectors().size();
    this.named = state.named().cut();
    this.ids = state.ids().cut();
    this.metadata = state.fields().cut();
    this.appliedStamp = state.appliedStamp();
    this.compacted = state.compacted();
    this.announcements =
        state.graphs().stream()
            .flatMap(graph -> graph.index().stream())
            .map(VectorIndex::announceCheckpoint)
            .toList();
  }

  /** Operations in it. */
  public int rows() {
    return rows;
  }

  /** What had been removed. */
  public Compacted compacted() {
    return compacted;
  }

  /**
   * Stores it; only what has changed since the last call for the directory is written. Files are
   * durable when it returns, the directory's entries are not.
   *
   * @param generation part of the names of new files, never used before in the directory
   */
  public ShardContents write(Path directory, long generation) throws IOException {
    Map<String, List<StoredFile>> files = new HashMap<>();
    ShardVectors vectorStore = state.vectors();
    files.put(ShardContents.ROWS, state.rows().writeRows(directory, generation, rows));
    files.put(
        ShardContents.ENDS, state.rows().writeEnds(directory, generation, rows, appliedStamp));
    files.put(ShardContents.PAYLOAD, state.payloads().write(directory, generation, payloadBytes));
    files.put(ShardContents.IDS, state.ids().write(ids, directory, generation, rows));
    files.put(ShardContents.NEWEST, vectorStore.writeNewest(directory, generation, vectors, rows));
    files.put(ShardContents.VECTORS, vectorStore.writeIndex(directory, generation, vectors));
    if (metadata.isPresent()) {
      files.put(ShardContents.METADATA, metadata.get().write(directory, generation));
    }
    return ShardContents.of(compacted, rows, payloadBytes, ids.count(), ids.used(), vectors, files)
        .withPayloadsThatShare(payloadsShare)
        .with(named.write(directory, generation));
  }

  /**
   * Lets the shard free the tables and index segments that were replaced since, and build graphs.
   */
  @Override
  public void close() {
    announcements.forEach(Runnable::run);
    metadata.ifPresent(MetadataIndex.Cut::close);
    ids.close();
  }

  /**
   * Maps what {@link #write} stored.
   *
   * @param stamp everything up to here has been applied
   * @throws io.vecraft.index.memory.DamagedBlockException if a file is missing or another one, or
   *     damaged where it is read at once
   */
  public static ShardState open(
      ShardId id, ShardShape shape, Path directory, ShardContents contents, long stamp)
      throws IOException {
    List<AutoCloseable> opened = new ArrayList<>();
    try {
      VersionTable rows =
          VersionTable.open(
              directory,
              contents.of(ShardContents.ROWS),
              contents.of(ShardContents.ENDS),
              contents.rows());
      opened.add(rows);
      PayloadLog payloads = PayloadLog.open(directory, contents);
      opened.add(payloads);
      IdTable ids =
          IdTable.open(
              rows,
              payloads,
              directory,
              contents.of(ShardContents.IDS),
              contents.idSlots(),
              contents.idsUsed());
      opened.add(ids);
      ShardVectors vectors =
          ShardVectors.open(
              shape,
              rows,
              rows,
              directory,
              contents.of(ShardContents.VECTORS),
              contents.of(ShardContents.NEWEST),
              contents.vectors());
      opened.add(vectors);
      VectorColumns named = VectorColumns.open(shape, rows, directory, contents, opened);
      Optional<MetadataIndex> metadata = Optional.empty();
      if (contents.indexed()) {
        metadata =
            Optional.of(
                MetadataIndex.open(
                    directory, contents.of(ShardContents.METADATA), shape.fields().indexed()));
        opened.add(metadata.get());
      }
      ShardMemory memory = new ShardMemory(rows, payloads, ids, vectors, named);
      ShardState state = new ShardState(id, memory, metadata, shape, stamp, contents.compacted());
      state.define(shape);
      TextPart.stored(directory, contents)
          .ifPresent(stored -> state.text().restore(stored, TextPart.hasPlaces(contents)));
      return state;
    } catch (IOException | RuntimeException e) {
      closeAll(opened, e);
      throw e;
    }
  }

  private static void closeAll(List<AutoCloseable> opened, Exception cause) {
    for (AutoCloseable each : opened.reversed()) {
      try {
        each.close();
      } catch (Exception e) {
        cause.addSuppressed(e);
      }
    }
  }
}
