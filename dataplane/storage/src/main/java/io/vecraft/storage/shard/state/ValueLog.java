package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.ByteLog;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The values of a named vector whose lengths differ: a slot is a position in the log. */
record ValueLog(ByteLog log) implements AutoCloseable {
  static ValueLog create() {
    return new ValueLog(ByteLog.create(ShardContents.VALUES));
  }

  static ValueLog open(String name, Path directory, ShardContents contents) throws IOException {
    Part part = contents.require(ShardContents.VALUES, name);
    return new ValueLog(
        ByteLog.open(
            ShardContents.VALUES, directory, part.files(), part.number(ShardContents.BYTES)));
  }

  /** Returns {@code before} if that slot has the same bytes. */
  long store(byte[] value, long before) {
    boolean same = before != SlotTable.NONE && Arrays.equals(log.read(before), value);
    return same ? before : log.append(value);
  }

  NamedValues.Cut cut(String name) {
    long size = log.size();
    return (directory, generation) ->
        List.of(
            Part.required(
                ShardContents.VALUES,
                name,
                Map.of(ShardContents.BYTES, size),
                log.write(directory, generation, size)));
  }

  @Override
  public void close() {
    log.close();
  }
}
