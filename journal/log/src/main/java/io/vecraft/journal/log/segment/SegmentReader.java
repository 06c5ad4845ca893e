package io.vecraft.journal.log.segment;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.partition.RequestKeys;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.journal.log.segment.SegmentView.Part;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads records from the segments of a store, in parallel with its writer, and collects the damage
 * that it finds.
 *
 * <p>A segment may be sealed, which renames its file, or removed between the moment when a reader
 * looks it up and the moment when it opens the file. A file that is missing is therefore damage
 * only if the log still starts at or before it.
 *
 * <p>Safe for concurrent use.
 */
final class SegmentReader {
  private static final Logger log = LoggerFactory.getLogger(SegmentReader.class);

  private final SegmentSettings settings;
  private final FileAccess files;
  private final Supplier<SegmentView> view;
  private final LongSupplier lastOffset;
  private final ConcurrentSkipListSet<String> damage = new ConcurrentSkipListSet<>();

  /**
   * A reader of a store.
   *
   * @param view the segments now
   * @param lastOffset the last readable offset now
   */
  SegmentReader(
      SegmentSettings settings,
      FileAccess files,
      Supplier<SegmentView> view,
      LongSupplier lastOffset) {
    this.settings = settings;
    this.files = files;
    this.view = view;
    this.lastOffset = lastOffset;
  }

  /** See {@link SegmentStore#read}. */
  List<Record> read(long from, int maxRecords, long maxBytes) {
    long last = lastOffset.getAsLong();
    var records = new ArrayList<Record>();
    long bytes = 0;
    while (from + records.size() <= last && records.size() < maxRecords && bytes < maxBytes) {
      long next = from + records.size();
      int count = maxRecords - records.size();
      long budget = maxBytes - bytes;
      List<Record> more = reading(v -> read(v.part(next), next, count, budget));
      assert !more.isEmpty() && more.getFirst().getOffset() == next;
      records.addAll(more);
      bytes += more.stream().mapToLong(Record::getSerializedSize).sum();
    }
    return records;
  }

  private List<Record> read(Part part, long from, int maxRecords, long maxBytes)
      throws IOException {
    try (OpenFile file = openEvenIfSealed(part.segment())) {
      return part.segment().read(file, part.end(), from, maxRecords, maxBytes);
    }
  }

  /** See {@link SegmentStore#scan}. */
  void scan(long fromStamp, Predicate<Record> visitor) {
    for (Part part : view.get().partsFrom(fromStamp)) {
      if (!reading(unused -> scan(part, fromStamp, visitor))) {
        return;
      }
    }
  }

  private boolean scan(Part part, long fromStamp, Predicate<Record> visitor) throws IOException {
    try (OpenFile file = openEvenIfSealed(part.segment())) {
      return part.segment().scan(file, part.end(), fromStamp, visitor);
    }
  }

  /** See {@link SegmentStore#findRequest}. */
  List<Long> findRequest(String requestId, long fromStamp) {
    long request = RequestKeys.requestHash(requestId);
    return reading(v -> {
      var offsets = new ArrayList<Long>();
      for (SealedSegment sealed : v.sealed()) {
        if (sealed.footer().lastStamp() < fromStamp) {
          continue;
        }
        try {
          offsets.addAll(sealed.findRequest(files, request));
        } catch (NoSuchFileException e) {
          requireTruncated(sealed.segment());
        }
      }
      v.active().ifPresent(a -> offsets.addAll(a.requests().find(request)));
      offsets.removeIf(o -> o > lastOffset.getAsLong());
      return offsets;
    });
  }

  /** See {@link SegmentStore#scrub}. */
  List<String> scrub() {
    var found = new ArrayList<String>();
    for (SealedSegment sealed : view.get().sealed()) {
      try {
        sealed.verify(files);
      } catch (NoSuchFileException e) {
        missing(sealed.segment())
            .ifPresent(damaged -> {
              found.add(damaged.line());
              noteDamage(damaged);
            });
      } catch (SegmentDamage e) {
        found.add(e.line());
        noteDamage(e);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + sealed.segment().path(), e);
      }
    }
    return found;
  }

  /** Known damage, one line each. */
  List<String> damage() {
    return List.copyOf(damage);
  }

  private OpenFile openEvenIfSealed(Segment segment) throws IOException {
    try {
      return files.open(segment.path(), false);
    } catch (NoSuchFileException e) {
      // It was sealed or removed since it was looked up.
    }
    try {
      return files.open(
          Segment.sealed(settings.directory(), segment.header().firstOffset()), false);
    } catch (NoSuchFileException e) {
      requireTruncated(segment);
      throw new VecraftException(
          ErrorCode.SNAPSHOT_EXPIRED,
          "partition %d is held from offset %d on"
              .formatted(settings.partition(), view.get().firstOffset()));
    }
  }

  /** The damage that a missing file means; none if the segment was removed on purpose. */
  private Optional<SegmentDamage> missing(Segment segment) {
    return segment.header().firstOffset() < view.get().firstOffset()
        ? Optional.empty()
        : Optional.of(new SegmentDamage(segment.path().toString(), 0, "the file is missing"));
  }

  private void requireTruncated(Segment segment) {
    Optional<SegmentDamage> damaged = missing(segment);
    if (damaged.isPresent()) {
      throw damaged.get();
    }
  }

  private <T> T reading(Reading<T> reading) {
    try {
      return reading.run(view.get());
    } catch (SegmentDamage e) {
      noteDamage(e);
      throw e.toVecraft();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + settings.directory(), e);
    }
  }

  private void noteDamage(SegmentDamage e) {
    if (damage.add(e.line())) {
      log.error("partition {}: damaged: {}", settings.partition(), e.line());
    }
  }

  @FunctionalInterface
  private interface Reading<T> {
    T run(SegmentView view) throws IOException;
  }
}
