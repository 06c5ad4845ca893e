package io.vecraft.journal.log.segment;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.partition.PartitionState;
import io.vecraft.journal.log.partition.RequestEntry;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.proto.journal.PartitionSnapshot;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The decided records of a partition on disk: sealed segments and the one that is being written.
 *
 * <p>One thread writes; any may read what is flushed. A write, flush or seal that fails is fatal:
 * {@link FatalError} ends the process, and the store accepts no further writes. So is a directory
 * that was deleted, moved or replaced: no later start would find what is written now.
 *
 * <p>It has two modes. With {@link #append} every batch is durable when it returns, and a crash
 * cuts at most a torn last batch. With {@link #write} batches become durable at the next {@link
 * #sync} or {@link #seal}; such a caller has the records in another durable log too, notes how far
 * they are synced, and names that offset when it opens the store again ({@link #openAt}):
 * subsequent records are cut, torn or whole, and written again from the other log.
 */
public final class SegmentStore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SegmentStore.class);

  private final SegmentSettings settings;
  private final FileAccess files;
  private final FatalError fatal;
  private final MachineTime time;
  private final FlushMark mark;
  private final long lossIncarnation;
  private final SegmentReader reader;

  /** Replaced with this store's lock held: by the writer, and by a thread that truncates. */
  private volatile SegmentView view;

  /** How many copies of the files are being made. */
  private final AtomicInteger copies = new AtomicInteger();

  private volatile long flushedOffset;
  private volatile boolean failed;
  private long writtenOffset;

  private SegmentStore(
      SegmentSettings settings,
      FileAccess files,
      FatalError fatal,
      MachineTime time,
      FlushMark mark,
      SegmentRecovery.Recovered recovered) {
    this.settings = settings;
    this.files = files;
    this.fatal = fatal;
    this.time = time;
    this.mark = mark;
    this.view = new SegmentView(recovered.sealed(), recovered.active());
    this.writtenOffset = recovered.state().lastOffset();
    this.flushedOffset = writtenOffset;
    this.lossIncarnation =
        recovered.losses().stream().mapToLong(Salvage::incarnationOf).max().orElse(0);
    this.reader = new SegmentReader(settings, files, () -> view, () -> flushedOffset);
  }

  /** A store and the state after its last record. */
  public record Opened(SegmentStore store, PartitionState state) {}

  /**
   * Opens a partition's directory, which is created if it does not exist, and recovers the state
   * after the last record. A torn last batch is cut, with a line in the log.
   *
   * @param partition settings of the state
   * @throws VecraftException {@code data_damaged} when what was acknowledged cannot be read, unless
   *     the settings accept the loss
   */
  public static Opened open(
      SegmentSettings settings,
      PartitionSettings partition,
      FileAccess files,
      FatalError fatal,
      MachineTime time) {
    return open(settings, partition, files, fatal, time, OptionalLong.empty());
  }

  /**
   * As {@link #open}, but the store is cut to end at an offset up to which it was synced.
   *
   * @param lastOffset 0 for a store that was never synced
   * @throws VecraftException {@code data_damaged} when something up to {@code lastOffset} cannot be
   *     read
   */
  public static Opened openAt(
      long lastOffset,
      SegmentSettings settings,
      PartitionSettings partition,
      FileAccess files,
      FatalError fatal,
      MachineTime time) {
    return open(settings, partition, files, fatal, time, OptionalLong.of(lastOffset));
  }

  private static Opened open(
      SegmentSettings settings,
      PartitionSettings partition,
      FileAccess files,
      FatalError fatal,
      MachineTime time,
      OptionalLong lastOffset) {
    try {
      files.makeDirectory(settings.directory());
      // Also if it existed: the previous process may have ended between a change and its sync.
      files.syncDirectory(settings.directory().toAbsolutePath().resolveSibling(""));
      files.syncDirectory(settings.directory());
      FlushMark mark = FlushMark.open(files, settings.directory());
      var recovered = new SegmentRecovery(settings, files, mark, partition, lastOffset).recover();
      return new Opened(
          new SegmentStore(settings, files, fatal, time, mark, recovered), recovered.state());
    } catch (SegmentDamage e) {
      throw e.toVecraft();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + settings.directory(), e);
    }
  }

  /**
   * Has an empty store begin at an offset, as if the earlier records had been removed. It can be
   * opened again only once it has a sealed segment, which keeps the state.
   */
  public void beginAt(long firstOffset) throws IOException {
    assert writtenOffset == 0 : "the store has records";
    new LogStart(firstOffset, 0).write(files, settings.directory());
    writtenOffset = firstOffset - 1;
  }

  /** Whether the segment being written is due to be sealed. Any thread may ask. */
  public boolean due() {
    return view.active()
        .map(a ->
            a.flushedEnd() >= settings.segmentBytes()
                || time.millis() - a.segment().header().createdMillis()
                    > settings.segmentAge().toMillis())
        .orElse(false);
  }

  /** Bytes of the segment being written, all of which a start verifies. */
  public long openBytes() {
    return view.active().map(ActiveSegment::flushedEnd).orElse(0L);
  }

  /**
   * Seals the segment that is being written.
   *
   * @param snapshot the state after its last record
   */
  public void seal(PartitionSnapshot snapshot) {
    checkUsable();
    ActiveSegment active = view.active().orElseThrow();
    try {
      mark.requireInPlace();
      SealedSegment sealed = active.seal(files, snapshot);
      synchronized (this) {
        var all = new ArrayList<>(view.sealed());
        all.add(sealed);
        view = new SegmentView(List.copyOf(all), Optional.empty());
      }
    } catch (IOException e) {
      throw die("cannot seal " + active.segment().path(), e);
    }
  }

  /** Writes one batch of records that follow the last and makes it durable. */
  public void append(List<Record> batch) {
    append(
        batch,
        batch.stream()
            .flatMap(r -> PartitionState.requestEntries(settings.partition(), r).stream())
            .toList());
  }

  /**
   * As {@link #append(List)}, for a writer that has the entries already.
   *
   * @param entries what {@link PartitionState#requestEntries} gives of the batch, in its order
   */
  public void append(List<Record> batch, List<RequestEntry> entries) {
    put(batch, entries, true);
  }

  /**
   * Writes one batch and shows it to readers, without making it durable.
   *
   * @param entries what {@link PartitionState#requestEntries} gives of the batch, in its order
   */
  public void write(List<Record> batch, List<RequestEntry> entries) {
    put(batch, entries, false);
  }

  private void put(List<Record> batch, List<RequestEntry> entries, boolean durable) {
    checkUsable();
    Record first = batch.getFirst();
    if (first.getOffset() != writtenOffset + 1) {
      throw new IllegalArgumentException(
          "offset %d cannot follow %d".formatted(first.getOffset(), writtenOffset));
    }
    try {
      ActiveSegment active = view.active().isPresent() ? view.active().get() : create(first);
      if (durable) {
        active.requireUncut();
        active.write(batch, entries);
        active.flush(mark);
        // After the sync: a file that is in place now has the batch.
        active.file().requireInPlace();
      } else {
        active.write(batch, entries);
        active.show();
      }
    } catch (IOException e) {
      throw die("cannot write to " + settings.directory(), e);
    }
    writtenOffset = batch.getLast().getOffset();
    flushedOffset = writtenOffset;
  }

  /** Makes everything that was written durable. */
  public void sync() {
    checkUsable();
    try {
      if (view.active().isPresent()) {
        view.active().get().flush(mark);
      }
    } catch (IOException e) {
      throw die("cannot sync " + settings.directory(), e);
    }
  }

  private ActiveSegment create(Record first) throws IOException {
    mark.requireInPlace();
    int previousCrc = view.sealed().isEmpty() ? 0 : view.sealed().getLast().footer().lastCrc();
    var header =
        new SegmentHeader(
            settings.clusterId(),
            settings.incarnation(),
            settings.partition(),
            first.getOffset(),
            first.getStamp(),
            previousCrc,
            time.millis());
    ActiveSegment active = ActiveSegment.create(files, settings.directory(), header);
    synchronized (this) {
      view = new SegmentView(view.sealed(), Optional.of(active));
    }
    return active;
  }

  /**
   * Removes the oldest sealed segments, as many as all of the limits allow. The last sealed one
   * always stays: the state after its last record is in it. None is removed while {@link
   * #keepFiles} holds them.
   *
   * @param belowOffset records from here on stay
   * @param belowStamp records from this stamp on stay
   * @param keepBytes bytes of the log that stay at least
   * @return how many were removed
   */
  public int truncate(long belowOffset, long belowStamp, long keepBytes) {
    return truncate(belowOffset, belowStamp, keepBytes, Integer.MAX_VALUE);
  }

  /**
   * Removes the oldest sealed segment, unless it is the last one.
   *
   * @param belowOffset records from here on stay
   * @param belowStamp records from this stamp on stay
   * @return whether it was removed
   */
  public boolean truncateOne(long belowOffset, long belowStamp) {
    return truncate(belowOffset, belowStamp, 0, 1) > 0;
  }

  private int truncate(long belowOffset, long belowStamp, long keepBytes, int segmentsMax) {
    checkUsable();
    List<SealedSegment> removed = new ArrayList<>();
    try {
      synchronized (this) {
        if (copies.get() > 0) {
          return 0;
        }
        SegmentView v = view;
        long left = bytes();
        int removable = Math.min(segmentsMax, Math.max(0, v.sealed().size() - 1));
        for (SealedSegment s : v.sealed().subList(0, removable)) {
          left -= s.bytes();
          if (s.footer().lastOffset() >= belowOffset
              || s.footer().lastStamp() >= belowStamp
              || left < keepBytes) {
            break;
          }
          removed.add(s);
        }
        if (removed.isEmpty()) {
          return 0;
        }
        mark.requireInPlace();
        SegmentFooter last = removed.getLast().footer();
        new LogStart(last.lastOffset() + 1, last.lastCrc()).write(files, settings.directory());
        view =
            new SegmentView(
                List.copyOf(v.sealed().subList(removed.size(), v.sealed().size())), v.active());
      }
      for (SealedSegment s : removed) {
        files.delete(s.segment().path());
      }
      files.syncDirectory(settings.directory());
    } catch (IOException e) {
      // The next start removes the remaining ones.
      throw new UncheckedIOException("cannot remove segments of " + settings.directory(), e);
    }
    log.info(
        "partition {}: {} segments removed, the log begins at offset {}",
        settings.partition(),
        removed.size(),
        firstOffset());
    return removed.size();
  }

  /**
   * Whether the oldest sealed segment has records from a stamp on and none from an offset on: the
   * stamp alone keeps {@link #truncateOne} from removing it.
   */
  public boolean isKeptByStamp(long belowOffset, long belowStamp) {
    List<SealedSegment> sealed = view.sealed();
    return sealed.size() > 1
        && sealed.getFirst().footer().lastOffset() < belowOffset
        && sealed.getFirst().footer().lastStamp() >= belowStamp;
  }

  /** Whether the segment being written has records. Only the writer may ask. */
  public boolean hasUnsealed() {
    return view.active()
        .filter(a -> a.segment().header().firstOffset() <= writtenOffset)
        .isPresent();
  }

  /** The last stamp of each sealed segment, by its last offset. */
  public NavigableMap<Long, Long> sealedEnds() {
    var ends = new TreeMap<Long, Long>();
    view.sealed().forEach(s -> ends.put(s.footer().lastOffset(), s.footer().lastStamp()));
    return ends;
  }

  /** Stamp of the first record, 0 for an empty store. */
  public long firstStamp() {
    return view.firstStamp();
  }

  /** The last offset that readers may see, 0 for none. */
  public long lastOffset() {
    return flushedOffset;
  }

  /** The first offset, 1 for an empty store. */
  public long firstOffset() {
    return view.firstOffset();
  }

  /**
   * Durable records from an offset on; at least one if any exists.
   *
   * @throws VecraftException {@code data_damaged} naming the place when the next record cannot be
   *     read
   */
  public List<Record> read(long from, int maxRecords, long maxBytes) {
    return reader.read(from, maxRecords, maxBytes);
  }

  /** Shows records with stamps from about {@code fromStamp} on until the visitor returns false. */
  public void scan(long fromStamp, Predicate<Record> visitor) {
    reader.scan(fromStamp, visitor);
  }

  /** Offsets of the durable records of a request, ascending. */
  public List<Long> findRequest(String requestId) {
    return findRequest(requestId, 0);
  }

  /** The same without the sealed segments that end before a timestamp. */
  public List<Long> findRequest(String requestId, long fromStamp) {
    return reader.findRequest(requestId, fromStamp);
  }

  /**
   * Reads every sealed segment and checks it.
   *
   * @return what is damaged, one line each; also in {@link #damage()}
   */
  public List<String> scrub() {
    return reader.scrub();
  }

  /** Known damage, one line each. A loss that was accepted is settled, and not among them. */
  public List<String> damage() {
    return reader.damage();
  }

  /** The newest incarnation in which a loss was accepted, 0 for none. */
  public long lossIncarnation() {
    return lossIncarnation;
  }

  /**
   * Keeps all segments until the result is run, which is done once. Those of {@link #files()} from
   * here on can be opened until then.
   */
  public Runnable keepFiles() {
    synchronized (this) {
      copies.incrementAndGet();
    }
    return copies::decrementAndGet;
  }

  /** The segment files as they are now, the oldest first. */
  public List<SegmentFile> files() {
    return view.files();
  }

  /**
   * Opens a file of {@link #files()}; one that was being written may have been sealed since.
   *
   * @throws NoSuchFileException if it was removed since
   */
  public OpenFile open(SegmentFile file) throws IOException {
    return file.open(files, settings.directory());
  }

  /** Bytes of all segments. */
  public long bytes() {
    return view.bytes();
  }

  /** How many segments there are. */
  public int segments() {
    return view.segments();
  }

  @Override
  public void close() {
    try {
      mark.sync();
      mark.close();
      if (view.active().isPresent()) {
        view.active().get().close();
      }
    } catch (IOException e) {
      log.warn("cannot close {}", settings.directory(), e);
    }
  }

  private void checkUsable() {
    if (failed) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "partition " + settings.partition() + " has failed");
    }
  }

  private IllegalStateException die(String what, IOException cause) {
    failed = true;
    fatal.die(what, cause);
    return new IllegalStateException(what, cause);
  }
}
