package io.vecraft.storage.shard.state;

import io.vecraft.index.sparse.SparseEntries;
import io.vecraft.index.sparse.SparsePostings;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A sparse vector. The visible records that have an index are the rows that began a version with
 * it, less the rows that ended one; both are counted below the same row.
 *
 * @param begun the value of each version, at its row
 * @param ended the value of each version that has ended, at the row that ended it
 */
public record SparseValues(ValueLog values, SparsePostings begun, SparsePostings ended)
    implements NamedValues {

  static SparseValues create() {
    return new SparseValues(
        ValueLog.create(),
        SparsePostings.create(ShardContents.POSTINGS),
        SparsePostings.create(ShardContents.ENDED));
  }

  /**
   * Opens a checkpoint.
   *
   * @param opened receives what the caller has to close if this fails
   */
  static SparseValues open(
      String name, Path directory, ShardContents contents, List<AutoCloseable> opened)
      throws IOException {
    ValueLog values = ValueLog.open(name, directory, contents);
    opened.add(values);
    SparsePostings begun = postings(contents.require(ShardContents.POSTINGS, name), directory);
    opened.add(begun);
    return new SparseValues(
        values, begun, postings(contents.require(ShardContents.ENDED, name), directory));
  }

  private static SparsePostings postings(Part part, Path directory) throws IOException {
    return SparsePostings.open(part.kind(), directory, part.files());
  }

  /** The entries of a message, in its order. */
  public static SparseEntries entries(SparseVector vector) {
    var entries =
        new SparseEntries(new int[vector.getIndicesCount()], new float[vector.getValuesCount()]);
    for (int i = 0; i < vector.getIndicesCount(); i++) {
      entries.indices()[i] = vector.getIndices(i);
    }
    for (int i = 0; i < vector.getValuesCount(); i++) {
      entries.values()[i] = vector.getValues(i);
    }
    return entries;
  }

  public SparseEntries entries(long slot) {
    return SparseEntries.of(values.log().read(slot));
  }

  @Override
  public long store(NamedVector vector, long before) {
    SparseEntries entries = entries(vector.getSparse());
    return vector.hasSparse() && entries.isValid()
        ? values.store(entries.toBytes(), before)
        : SlotTable.NONE;
  }

  @Override
  public NamedVector.Builder read(long slot) {
    SparseEntries entries = entries(slot);
    var sparse = SparseVector.newBuilder();
    for (int i = 0; i < entries.indices().length; i++) {
      sparse.addIndices(entries.indices()[i]).addValues(entries.values()[i]);
    }
    return NamedVector.newBuilder().setSparse(sparse);
  }

  @Override
  public void index(int row, long slot, long before) {
    if (slot != SlotTable.NONE) {
      begun.add(row, entries(slot));
    }
    if (before != SlotTable.NONE) {
      ended.add(row, entries(before));
    }
  }

  /** For each of some ascending indices, the records that have it after the rows below end. */
  public long[] frequencies(int[] indices, int end, Runnable progress) {
    long[] counts = begun.count(indices, end, progress);
    long[] gone = ended.count(indices, end, progress);
    for (int i = 0; i < counts.length; i++) {
      counts[i] -= gone[i];
    }
    return counts;
  }

  @Override
  public Cut cut(String name, int rows) {
    Cut log = values.cut(name);
    SparsePostings.Cut begunCut = begun.cut();
    SparsePostings.Cut endedCut = ended.cut();
    return (directory, generation) -> {
      List<Part> parts = new ArrayList<>(log.write(directory, generation));
      parts.add(
          Part.required(
              ShardContents.POSTINGS, name, Map.of(), begunCut.write(directory, generation)));
      parts.add(
          Part.required(
              ShardContents.ENDED, name, Map.of(), endedCut.write(directory, generation)));
      return parts;
    };
  }

  @Override
  public long bytes() {
    return values.log().size() + begun.bytes() + ended.bytes();
  }

  @Override
  public long offHeapBytes() {
    return values.log().offHeapBytes() + begun.offHeapBytes() + ended.offHeapBytes();
  }

  @Override
  public void close() {
    ended.close();
    begun.close();
    values.close();
  }
}
