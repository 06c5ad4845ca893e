package io.vecraft.index.text;

import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LogByteSizeMergePolicy;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * A Lucene index in which the number of a document is its row: nothing is deleted, one thread at a
 * time adds, and only neighbouring segments are merged. After an exception it must be closed, as
 * Lucene would renumber the documents.
 *
 * <p>{@link #view} and {@link #bytes} are safe for many threads; all else needs a lock.
 */
final class Segments implements AutoCloseable {
  /** Lucene reports at its start which instructions it uses. The reference keeps the level. */
  private static final Logger LUCENE = Logger.getLogger("org.apache.lucene");

  private static final String FIELDS = "fields";
  private static final double BUFFER_MIB = 16;

  /** Lucene's default of 16 MiB would rewrite that much after every few single writes. */
  private static final double MERGED_ALIKE_BELOW_MIB = 0.02;

  /** Larger segments are final. This bounds the memory of a merge and the files of a checkpoint. */
  private static final double MERGED_BELOW_MIB = 64;

  /** Low, because a query looks up each term in each segment, and merges run in the background. */
  private static final int MERGE_FACTOR = 3;

  /** The heap that the buffers of all indexes of the process take, and may take. */
  private static final AtomicLong BUFFERED = new AtomicLong();

  private static final long BUFFERED_MAX = Runtime.getRuntime().maxMemory() / 8;

  static {
    LUCENE.setLevel(Level.SEVERE);
  }

  private final List<IndexedField> fields;
  private final TextDirectory directory;
  private final IndexWriter writer;
  private final Merges merges;
  private final SegmentCache cache = new SegmentCache();
  private final RowDocuments documents;
  private volatile DirectoryReader reader;
  private int size;
  private long buffered;

  private Segments(List<IndexedField> fields, TextDirectory directory, Merges.Pool pool)
      throws IOException {
    this.fields = fields;
    this.directory = directory;
    this.merges = new Merges(pool);
    this.writer = new IndexWriter(directory, config().setMergeScheduler(merges));
    this.reader = shareable(DirectoryReader.open(writer));
    this.size = reader.maxDoc();
    List<FieldStatistics> sums = new ArrayList<>();
    for (int slot = 0; slot < fields.size(); slot++) {
      sums.add(TermCounts.sums(reader, FieldNames.of(slot), size));
    }
    this.documents = new RowDocuments(fields, sums);
  }

  static Segments create(List<IndexedField> fields, Merges.Pool pool) throws IOException {
    var segments = new Segments(fields, new TextDirectory(), pool);
    segments.writer.setLiveCommitData(Map.of(FIELDS, fields.toString()).entrySet());
    return segments;
  }

  /** Opens what a {@link TextCommit} wrote; null if that has other fields or another size. */
  static @Nullable Segments open(
      List<IndexedField> fields, TextIndex.Stored stored, Merges.Pool pool) throws IOException {
    var directory = new TextDirectory();
    Segments opened = null;
    try {
      Path path = stored.directory();
      for (StoredFile file : stored.files()) {
        directory.put(TextFile.luceneName(file), TextFile.open(path, file));
      }
      SegmentInfos commit = SegmentInfos.readLatestCommit(directory);
      if (fields.toString().equals(commit.getUserData().get(FIELDS))
          && commit.totalMaxDoc() == stored.rows()) {
        opened = new Segments(fields, directory, pool);
      }
      return opened;
    } finally {
      if (opened == null) {
        directory.close();
      }
    }
  }

  private static IndexWriterConfig config() {
    var merges = new LogByteSizeMergePolicy();
    merges.setMergeFactor(MERGE_FACTOR);
    merges.setMinMergeMB(MERGED_ALIKE_BELOW_MIB);
    merges.setMaxMergeMB(MERGED_BELOW_MIB);
    merges.setNoCFSRatio(1);
    return new IndexWriterConfig(null)
        .setMergePolicy(merges)
        .setRAMBufferSizeMB(BUFFER_MIB)
        .setMaxFullFlushMergeWaitMillis(0)
        .setCommitOnClose(false);
  }

  /** The rows that have been added. */
  int size() {
    return size;
  }

  void add(byte[] added, byte[] ended) throws IOException {
    writer.addDocument(documents.next(added, ended));
    size++;
  }

  /** Empties the buffer if the buffers of all indexes together take too much of the heap. */
  void limitHeap() throws IOException {
    if (countBuffered(writer.ramBytesUsed()) > BUFFERED_MAX) {
      refresh();
    }
  }

  private long countBuffered(long now) {
    long all = BUFFERED.addAndGet(now - buffered);
    buffered = now;
    return all;
  }

  /** Lets views see all rows that were added, and frees the segments that merges have replaced. */
  void refresh() throws IOException {
    DirectoryReader old = reader;
    DirectoryReader newer = DirectoryReader.openIfChanged(old, writer);
    countBuffered(0);
    if (newer != null) {
      reader = shareable(newer);
      old.decRef();
    }
    if (reader.maxDoc() != size) {
      throw new IOException(reader.maxDoc() + " documents for " + size + " rows");
    }
    if (merges.takePostponed()) {
      writer.maybeMerge();
    }
  }

  /**
   * Lucene creates the context of a reader at its first use, without a lock. Two views could then
   * get different contexts, and a weight belongs to one of them.
   */
  private static DirectoryReader shareable(DirectoryReader opened) {
    opened.getContext();
    return opened;
  }

  /** The rows below {@code end}; null if that needs a refresh, or the index is closed. */
  @Nullable TextView view(int end) {
    while (true) {
      DirectoryReader now = reader;
      if (now.maxDoc() >= end && now.tryIncRef()) {
        return new TextView(fields, now, cache, end);
      }
      if (now == reader) {
        return null;
      }
    }
  }

  TextCommit commit() throws IOException {
    if (writer.hasUncommittedChanges()) {
      writer.commit();
      countBuffered(0);
    }
    SortedMap<String, TextFile> files = new TreeMap<>();
    for (String name : SegmentInfos.readLatestCommit(directory).files(true)) {
      files.put(name, directory.retain(name));
    }
    return new TextCommit(size, files);
  }

  /** Memory outside the heap. */
  long bytes() {
    return directory.bytes();
  }

  /** Views that are open stay usable. */
  @Override
  public void close() {
    countBuffered(0);
    IOUtils.closeWhileHandlingException(reader::decRef, writer::rollback, directory);
  }
}
