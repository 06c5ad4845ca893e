package io.vecraft.coordinator.write;

import com.google.common.collect.Lists;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.RecordView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The size of the records that one record of the journal patches. A full backup writes all records
 * of a version whole into one record of the journal, which has to fit into a message between nodes.
 */
final class PatchedRecords {
  static final int BYTES_MAX = 32 << 20;

  /** So many records that are not large fit into one answer. */
  private static final int SLICE = 200;

  private PatchedRecords() {}

  /** Reads the records in answers of bounded size. */
  static void read(
      RecordReader reader,
      List<String> ids,
      long asOf,
      Include include,
      Consumer<RecordView> each) {
    for (List<String> slice : Lists.partition(ids, SLICE)) {
      List<RecordView> records;
      try {
        records = CurrentRequest.temporarily(() -> reader.get(slice, asOf, include));
      } catch (VecraftException e) {
        if (e.code() != ErrorCode.LIMIT_EXCEEDED || slice.size() == 1) {
          throw e;
        }
        Lists.partition(slice, Math.ceilDiv(slice.size(), 4))
            .forEach(part -> read(reader, part, asOf, include, each));
        continue;
      }
      records.forEach(each);
    }
  }

  /** What has to be read of a record to know its {@link #bytes}. */
  static Include sized(CollectionDefinition definition) {
    return Embedding.storedVectors(definition).isEmpty() ? Include.METADATA : Include.ALL;
  }

  /** The size of a record without its default vector. */
  static long bytes(RecordView record) {
    return record.metadata().length + namedBytes(record.vectors());
  }

  static long namedBytes(List<NamedVector> vectors) {
    return vectors.stream().mapToLong(NamedVector::getSerializedSize).sum();
  }

  /** A record that a filter matches, and its size; 0 if that does not matter. */
  record Match(RecordView record, long bytes) {}

  /** Reads the sizes of the matches of a patch by filter. */
  static List<Match> sized(
      RecordReader reader, CollectionDefinition definition, List<RecordView> matches, long asOf) {
    long dense = (long) definition.getDimension() * Float.BYTES;
    var sized = new ArrayList<Match>(matches.size());
    for (List<RecordView> part : Lists.partition(matches, SLICE)) {
      Map<String, Long> sizes = new HashMap<>();
      read(
          reader,
          Lists.transform(part, RecordView::id),
          asOf,
          sized(definition),
          r -> sizes.put(r.id(), bytes(r)));
      part.forEach(r -> sized.add(new Match(r, sizes.getOrDefault(r.id(), 0L) + dense)));
    }
    return sized;
  }

  /**
   * Divides the matches of a filter. The result depends on the records at the timestamp alone, so a
   * retry gets the same chunks.
   *
   * @param count most records of a chunk
   */
  static List<List<RecordView>> chunks(List<Match> matches, int count) {
    var chunks = new ArrayList<List<RecordView>>();
    for (List<Match> part : Lists.partition(matches, count)) {
      List<RecordView> records = Lists.transform(part, Match::record);
      int first = 0;
      long bytes = 0;
      for (int i = 0; i < part.size(); i++) {
        long size = part.get(i).bytes();
        if (i > first && bytes + size > BYTES_MAX) {
          chunks.add(records.subList(first, i));
          first = i;
          bytes = 0;
        }
        bytes += size;
      }
      chunks.add(records.subList(first, part.size()));
    }
    return chunks;
  }
}
