package io.vecraft.storage.shard.state;

import io.vecraft.index.vector.Metric;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.format.VectorShape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One named vector of a shard. It takes no memory before its first value. */
public record VectorColumn(String name, VectorShape shape, SlotTable slots, NamedValues values)
    implements AutoCloseable {
  private static final String FIRST = "first";
  private static final String END = "end";
  private static final String CARRIED = "carried";

  static VectorColumn create(String name, VectorShape shape, ShardShape shard, VersionTable rows) {
    SlotTable slots = SlotTable.create();
    NamedValues values =
        switch (shape.kind()) {
          case DENSE ->
              new DenseValues(ShardVectors.create(shard.with(shape).vectors(), rows, slots));
          case SPARSE -> SparseValues.create();
          case PASSAGES -> PassageValues.create(shard.with(shape), rows, slots);
          case MULTI -> new MultiValues(shape.dimension(), ValueLog.create());
        };
    return new VectorColumn(name, shape, slots, values);
  }

  /** That of {@link Embedding#OUTLIVED_TEXT}, which no definition lists. */
  static VectorColumn ofMarks() {
    var shape = new VectorShape(VectorKind.SPARSE, 1, Metric.DOT, false, 0);
    return new VectorColumn(
        Embedding.OUTLIVED_TEXT.getName(), shape, SlotTable.create(), SparseValues.create());
  }

  /**
   * Opens the vector of a part of slots.
   *
   * @param opened receives what the caller has to close if this or a later step fails
   */
  static VectorColumn open(
      Part part,
      ShardShape shard,
      VersionTable rows,
      Path directory,
      ShardContents contents,
      List<AutoCloseable> opened)
      throws IOException {
    String name = part.vector();
    VectorShape shape = VectorShape.of(part);
    SlotTable slots =
        SlotTable.open(directory, part.files(), (int) part.number(FIRST), (int) part.number(END));
    opened.add(slots);
    if (part.numbers().containsKey(CARRIED)) {
      slots.findLateValues(rows);
    }
    NamedValues values =
        switch (shape.kind()) {
          case DENSE -> DenseValues.open(name, shard.with(shape), rows, slots, directory, contents);
          case SPARSE -> SparseValues.open(name, directory, contents, opened);
          case PASSAGES ->
              PassageValues.open(name, shard.with(shape), rows, slots, directory, contents, opened);
          case MULTI ->
              new MultiValues(shape.dimension(), ValueLog.open(name, directory, contents));
        };
    opened.add(values);
    return new VectorColumn(name, shape, slots, values);
  }

  /** The graph of a dense vector or of passages. */
  Optional<ShardVectors> graph() {
    return switch (values) {
      case DenseValues dense -> Optional.of(dense.vectors());
      case PassageValues passages -> Optional.of(passages.vectors());
      case SparseValues _, MultiValues _ -> Optional.empty();
    };
  }

  /** The value that a row had when there were so many rows. */
  public Optional<NamedVector> read(int row, int rows) {
    long slot = slots.slotAt(row, rows);
    if (slot == SlotTable.PENDING) {
      return Optional.of(Embedding.pending(name));
    }
    return slot == SlotTable.NONE
        ? Optional.empty()
        : Optional.of(values.read(slot).setName(name).build());
  }

  /** What a checkpoint of so many rows holds; no part while no record has had a value. */
  NamedValues.Cut cut(int rows) {
    int end = slots.end();
    if (end == 0) {
      return (_, _) -> List.of();
    }
    Map<String, Long> numbers = new HashMap<>(shape.numbers());
    numbers.put(FIRST, (long) slots.first());
    numbers.put(END, (long) end);
    if (slots.hasLateValues()) {
      numbers.put(CARRIED, 1L);
    }
    NamedValues.Cut rest = values.cut(name, rows);
    return (directory, generation) -> {
      List<Part> parts = new ArrayList<>();
      parts.add(
          Part.required(
              ShardContents.SLOTS, name, numbers, slots.write(directory, generation, end)));
      parts.addAll(rest.write(directory, generation));
      return parts;
    };
  }

  @Override
  public void close() {
    values.close();
    slots.close();
  }
}
