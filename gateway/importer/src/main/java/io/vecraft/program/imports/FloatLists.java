package io.vecraft.program.imports;

import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.reader.ColumnReader;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.schema.SchemaNode;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * A Parquet column with lists of 32-bit floats, copied from the library's batches. Its reader of
 * rows would make an object of every number.
 */
final class FloatLists implements Closeable {
  /** A batch has about so many numbers. */
  private static final int BATCH_VALUES = 1 << 16;

  private final ColumnReader column;
  private int rows;
  private int row;

  FloatLists(ParquetFileReader parquet, SchemaNode.PrimitiveNode leaf) throws IOException {
    long values =
        parquet.getFileMetaData().rowGroups().stream()
            .mapToLong(group -> group.columns().get(leaf.columnIndex()).metaData().numValues())
            .sum();
    long batch = BATCH_VALUES * parquet.getFileMetaData().numRows() / Math.max(1, values);
    column =
        parquet
            .buildColumnReader(leaf.columnIndex())
            .batchSize(Math.clamp(batch, 1, BATCH_VALUES))
            .build();
  }

  /** The numbers of a column, if it is such a list. */
  static Optional<SchemaNode.PrimitiveNode> leafOf(SchemaNode list) {
    return ParquetValues.element(list) instanceof SchemaNode.PrimitiveNode leaf
            && leaf.type() == PhysicalType.FLOAT
            && leaf.maxRepetitionLevel() == 1
        ? Optional.of(leaf)
        : Optional.empty();
  }

  /** The list of the next row, with NaN for a null in it; empty if the list itself is null. */
  Optional<float[]> next() throws IOException {
    while (row == rows) {
      if (!column.nextBatch()) {
        throw new EOFException();
      }
      rows = column.getRecordCount();
      row = 0;
    }
    int at = row++;
    if (column.getLayerValidity(0).isNull(at)) {
      return Optional.empty();
    }
    int[] offsets = column.getLayerOffsets(0);
    float[] numbers = Arrays.copyOfRange(column.getFloats(), offsets[at], offsets[at + 1]);
    if (column.getLeafValidity().hasNulls()) {
      for (int i = 0; i < numbers.length; i++) {
        numbers[i] = column.getLeafValidity().isNull(offsets[at] + i) ? Float.NaN : numbers[i];
      }
    }
    return Optional.of(numbers);
  }

  @Override
  public void close() throws IOException {
    column.close();
  }
}
