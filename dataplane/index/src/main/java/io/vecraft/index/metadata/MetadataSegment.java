package io.vecraft.index.metadata;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldType;
import io.vecraft.index.filter.Filter.Value;
import io.vecraft.index.memory.BlobFile;
import io.vecraft.index.metadata.LeafQuery.Edge;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An immutable part of the index: rows of one block of 65,536, laid out as {@link SegmentBuilder}
 * tells, in memory or in a mapped file. What is read of a file is verified first. Thread-safe.
 */
final class MetadataSegment {
  static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;
  static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  static final ValueLayout.OfChar CHAR =
      ValueLayout.JAVA_CHAR_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  static final int HAS_IRREGULAR = 1;
  static final int HAS_INEXACT = 2;

  /**
   * Rows are irregular only for values of another type. Earlier releases, which ignore this flag,
   * also left out long lists, long terms, and the rows from before a declaration.
   */
  static final int ONLY_OTHER_TYPES = 4;

  private final MemorySegment data;
  private final Optional<BlobFile> file;
  private final int firstRow;
  private final int lastRow;
  private final int firstWord;
  private final int words;
  private final long atAdded;
  private final List<Field> fields;

  /** Where the parts of a field are. */
  private record Field(
      FieldPath path,
      FieldType type,
      int keys,
      int entries,
      int flags,
      long atKeys,
      long atStarts,
      long atRows,
      long atChunks,
      long atBits,
      long bytes) {}

  private MetadataSegment(MemorySegment data, Optional<BlobFile> file) {
    this.data = data;
    this.file = file;
    verify(0, SegmentBuilder.HEADER_BYTES);
    if (data.get(LONG, 0) != SegmentBuilder.MAGIC || data.get(INT, 8) != SegmentBuilder.VERSION) {
      throw new IllegalArgumentException("not a metadata segment of a known version");
    }
    firstRow = data.get(INT, 16);
    lastRow = data.get(INT, 20);
    firstWord = data.get(INT, 24);
    words = data.get(INT, 28);
    atAdded = data.get(LONG, 32);
    verify(0, data.get(LONG, 40) + 8L * words);
    List<Field> read = new ArrayList<>();
    long at = SegmentBuilder.HEADER_BYTES;
    for (int i = data.get(INT, 12); i > 0; i--) {
      byte[] path = new byte[data.get(INT, at + 4)];
      MemorySegment.copy(data, BYTE, at + SegmentBuilder.FIELD_BYTES, path, 0, path.length);
      read.add(
          new Field(
              FieldPath.withSteps(new String(path, StandardCharsets.UTF_8)),
              FieldType.values()[data.get(INT, at)],
              data.get(INT, at + 8),
              data.get(INT, at + 12),
              data.get(INT, at + 16),
              data.get(LONG, at + 24),
              data.get(LONG, at + 32),
              data.get(LONG, at + 40),
              data.get(LONG, at + 48),
              data.get(LONG, at + 56),
              data.get(LONG, at + 64)));
      at += SegmentBuilder.FIELD_BYTES + (path.length + 7 & ~7);
    }
    fields = List.copyOf(read);
  }

  static MetadataSegment of(MemorySegment data) {
    return new MetadataSegment(data, Optional.empty());
  }

  /**
   * The segment in a file.
   *
   * @throws io.vecraft.index.memory.DamagedBlockException if its header is damaged
   */
  static MetadataSegment of(BlobFile file) {
    return new MetadataSegment(file.data(), Optional.of(file));
  }

  MemorySegment data() {
    return data;
  }

  /** Bytes outside the heap that are not those of a file. */
  long offHeapBytes() {
    return file.isEmpty() && data.isNative() ? data.byteSize() : 0;
  }

  int block() {
    return firstRow >>> 16;
  }

  int firstRow() {
    return firstRow;
  }

  int lastRow() {
    return lastRow;
  }

  /** Marks the rows of the segment. */
  void added(long[] into) {
    orBits(atAdded, into);
  }

  /** Adds rows that certainly match a query, and others that may match it. */
  void collect(LeafQuery query, long[] certain, long[] possible) {
    Optional<Field> found = find(query.field(), query.type());
    if (found.isEmpty()) {
      added(possible);
      return;
    }
    Field field = found.get();
    verify(field.atKeys, field.bytes);
    if ((field.flags & HAS_IRREGULAR) != 0) {
      orBits(field.atBits + 8L * words, possible);
    }
    switch (query.kind()) {
      case EXISTS -> {
        orBits(field.atBits, certain);
      }
      case OPEN -> orBits(field.atBits, possible);
      case NUMBERS -> {
        for (LeafQuery.Range range : query.ranges()) {
          int from = numberAtOrAbove(field, range.from());
          int to =
              range.to() == Long.MAX_VALUE
                  ? field.keys
                  : range.from() == range.to()
                      ? from + (isNumber(field, from, range.to()) ? 1 : 0)
                      : numberAtOrAbove(field, range.to() + 1);
          keys(field, from, to, certain);
        }
        for (Edge edge : query.edges()) {
          edge(field, edge, certain, possible);
        }
      }
      case TERMS -> terms(field, query.terms(), certain);
    }
  }

  /** Both are sorted, so each search begins where the last has ended. */
  private void terms(Field field, List<LeafQuery.TermRange> ranges, long[] into) {
    int stride = Math.max(1, field.keys / Math.max(1, ranges.size()));
    int at = 0;
    for (int i = 0; i < ranges.size() && at < field.keys; i++) {
      LeafQuery.TermRange range = ranges.get(i);
      int from = termAbove(field, range.from(), !range.fromIncluded(), at, stride);
      at =
          range.to().isEmpty()
              ? field.keys
              : termAbove(field, range.to().get(), range.toIncluded(), from, 1);
      keys(field, from, at, into);
    }
  }

  /** Whether all values of this type in the field are indexed. */
  boolean has(FieldPath path, FieldType type) {
    return find(path, type)
        .filter(field -> (field.flags & (HAS_IRREGULAR | ONLY_OTHER_TYPES)) != HAS_IRREGULAR)
        .isPresent();
  }

  /** The keys of a field; empty if it was not declared when these rows were indexed. */
  Optional<Keys> keys(FieldPath path, FieldType type) {
    return find(path, type).map(Keys::new);
  }

  /** The keys of one field in ascending order, each with a range of entries. */
  final class Keys {
    private final Field field;

    private Keys(Field field) {
      this.field = field;
      verify(field.atKeys, field.bytes);
    }

    int count() {
      return field.keys;
    }

    int entries() {
      return field.entries;
    }

    /** The first entry of a key; that of {@link #count} is the end. */
    int start(int key) {
      return MetadataSegment.this.start(field, key);
    }

    /** The row of an entry within the block. */
    int row(int entry) {
      return data.get(CHAR, field.atRows + 2L * entry);
    }

    /** What a key means in a row that is not {@link #inexact}. */
    Value value(int key) {
      return field.type == FieldType.KEYWORD
          ? new Value.Text(new String(term(key), StandardCharsets.UTF_8))
          : FieldKeys.value(field.type, number(key));
    }

    /** The order of a key here and one of the same field in another segment. */
    int compare(int key, Keys others, int other) {
      return field.type == FieldType.KEYWORD
          ? compareTerm(field, key, new Term(others.term(other)))
          : Long.compare(number(key), others.number(other));
    }

    private byte[] term(int key) {
      return MetadataSegment.this.term(field, key);
    }

    private long number(int key) {
      return data.get(LONG, field.atKeys + 8L * key);
    }

    /** Whether each row that has the field is one of these. */
    boolean areAllAmong(long[] rows) {
      long others = 0;
      for (int word = 0; word < words; word++) {
        others |= data.get(LONG, field.atBits + 8L * word) & ~rows[firstWord + word];
      }
      return others == 0;
    }

    /** The first key that is not below a number. */
    int atOrAbove(long number) {
      return numberAtOrAbove(field, number);
    }

    /** The rows with values that have no key; empty if there are none. */
    Optional<long[]> irregular() {
      return bits(HAS_IRREGULAR, field.atBits + 8L * words);
    }

    /** The same for values that may share their key with other values. */
    Optional<long[]> inexact() {
      return bits(HAS_INEXACT, field.atBits + 16L * words);
    }

    private Optional<long[]> bits(int flag, long at) {
      if ((field.flags & flag) == 0) {
        return Optional.empty();
      }
      long[] bits = new long[Bits.WORDS];
      orBits(at, bits);
      return Optional.of(bits);
    }
  }

  private Optional<Field> find(FieldPath path, FieldType type) {
    for (Field field : fields) {
      if (field.type == type && field.path.equals(path)) {
        return Optional.of(field);
      }
    }
    return Optional.empty();
  }

  private void edge(Field field, Edge edge, long[] certain, long[] possible) {
    int key = numberAtOrAbove(field, edge.key());
    if (!isNumber(field, key, edge.key())) {
      return;
    }
    if ((field.flags & HAS_INEXACT) == 0) {
      if (edge.meaning() != Edge.Meaning.NO_MATCH) {
        keys(field, key, key + 1, edge.meaning() == Edge.Meaning.MATCH ? certain : possible);
      }
      return;
    }
    long[] rows = new long[Bits.WORDS];
    keys(field, key, key + 1, rows);
    long[] inexact = new long[Bits.WORDS];
    orBits(field.atBits + 16L * words, inexact);
    for (int i = 0; i < Bits.WORDS; i++) {
      long exactRows = rows[i] & ~inexact[i];
      switch (edge.meaning()) {
        case MATCH -> {
          certain[i] |= exactRows;
          possible[i] |= rows[i];
        }
        case NO_MATCH -> possible[i] |= rows[i] & inexact[i];
        case OPEN -> possible[i] |= rows[i];
      }
    }
  }

  private void keys(Field field, int from, int to, long[] into) {
    if (from < to) {
      entries(field, start(field, from), start(field, to), into);
    }
  }

  /** Marks the rows of entries; whole chunks at once. */
  private void entries(Field field, int from, int to, long[] into) {
    int at = from;
    int chunkEntries = 1 << SegmentBuilder.CHUNK_SHIFT;
    while (at < to) {
      if ((at & (chunkEntries - 1)) == 0 && to - at >= chunkEntries) {
        long chunk = at >>> SegmentBuilder.CHUNK_SHIFT;
        orBits(field.atChunks + chunk * 8L * words, into);
        at += chunkEntries;
      } else {
        int end = Math.min(to, (at | (chunkEntries - 1)) + 1);
        for (; at < end; at++) {
          Bits.set(into, data.get(CHAR, field.atRows + 2L * at));
        }
      }
    }
  }

  private int start(Field field, int key) {
    return data.get(INT, field.atStarts + 4L * key);
  }

  private boolean isNumber(Field field, int key, long number) {
    return key < field.keys && data.get(LONG, field.atKeys + 8L * key) == number;
  }

  private int numberAtOrAbove(Field field, long number) {
    int low = 0;
    int high = field.keys;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (data.get(LONG, field.atKeys + 8L * middle) < number) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * The first term from a key on that is above the given one, or is it, unless {@code strictly}.
   *
   * @param stride about how far it is
   */
  private int termAbove(Field field, Term term, boolean strictly, int from, int stride) {
    int least = strictly ? 1 : 0;
    int low = from;
    int high = from + stride - 1;
    for (int step = stride; high < field.keys && compareTerm(field, high, term) < least; ) {
      low = high + 1;
      high += step;
      step *= 2;
    }
    high = Math.min(high, field.keys);
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compareTerm(field, middle, term) < least) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int compareTerm(Field field, int key, Term term) {
    int start = termStart(field, key);
    int length = data.get(INT, field.atKeys + 4L * key) - start;
    long at = field.atKeys + 4L * field.keys + start;
    // Other parts of the field follow the last term, so eight bytes can always be read.
    long head = Long.reverseBytes(data.get(LONG, at));
    head &= length < Long.BYTES ? ~(-1L >>> Byte.SIZE * length) : -1L;
    if (head != term.head) {
      return Long.compareUnsigned(head, term.head);
    }
    // Terms are short, so a loop is faster than the library's comparison.
    for (int i = Long.BYTES; i < Math.min(length, term.bytes.length); i++) {
      int sign = Byte.compareUnsigned(data.get(BYTE, at + i), term.bytes[i]);
      if (sign != 0) {
        return sign;
      }
    }
    return length - term.bytes.length;
  }

  private byte[] term(Field field, int key) {
    int from = termStart(field, key);
    byte[] term = new byte[data.get(INT, field.atKeys + 4L * key) - from];
    MemorySegment.copy(data, BYTE, field.atKeys + 4L * field.keys + from, term, 0, term.length);
    return term;
  }

  private int termStart(Field field, int key) {
    return key == 0 ? 0 : data.get(INT, field.atKeys + 4L * (key - 1));
  }

  private void orBits(long at, long[] into) {
    for (int word = 0; word < words; word++) {
      into[firstWord + word] |= data.get(LONG, at + 8L * word);
    }
  }

  private void verify(long from, long length) {
    if (file.isPresent()) {
      file.get().verify(from, length);
    }
  }

  /** Whether all have the fields of the last one. Otherwise no index would know what it lacks. */
  static boolean canMerge(List<MetadataSegment> parts) {
    return parts.getLast().fields.stream()
        .allMatch(field -> parts.stream().allMatch(part -> part.has(field.path, field.type)));
  }

  /** One segment of the rows of several of one block that {@link #canMerge}, in their order. */
  static MetadataSegment merge(List<MetadataSegment> parts) {
    SegmentBuilder builder = new SegmentBuilder(parts.getFirst().firstRow, parts.getLast().lastRow);
    parts.forEach(part -> part.added(builder.added()));
    for (Field declared : parts.getLast().fields) {
      SegmentBuilder.Field field = builder.field(declared.path, declared.type);
      List<Cursor> cursors = new ArrayList<>();
      for (MetadataSegment part : parts) {
        Field own = part.find(declared.path, declared.type).orElseThrow();
        part.verify(own.atKeys, own.bytes);
        part.orBits(own.atBits, field.present());
        part.orBits(own.atBits + 8L * part.words, field.irregular());
        part.orBits(own.atBits + 16L * part.words, field.inexact());
        cursors.add(part.new Cursor(own));
      }
      merge(cursors, field.run());
    }
    return builder.build();
  }

  private static void merge(List<Cursor> cursors, KeyRun into) {
    while (true) {
      Optional<Cursor> least = Optional.empty();
      for (Cursor cursor : cursors) {
        // Of equal keys the first cursor's comes first, which keeps the rows in order.
        if (cursor.hasKey() && (least.isEmpty() || cursor.compareTo(least.get()) < 0)) {
          least = Optional.of(cursor);
        }
      }
      if (least.isEmpty()) {
        return;
      }
      least.get().moveTo(into);
    }
  }

  /** Walks the keys of one field. */
  private final class Cursor {
    private final Field field;
    private int key;
    private long number;
    private byte[] term = {};

    Cursor(Field field) {
      this.field = field;
      read();
    }

    boolean hasKey() {
      return key < field.keys;
    }

    private void read() {
      if (!hasKey()) {
        return;
      }
      if (field.type == FieldType.KEYWORD) {
        term = term(field, key);
      } else {
        number = data.get(LONG, field.atKeys + 8L * key);
      }
    }

    int compareTo(Cursor other) {
      return field.type == FieldType.KEYWORD
          ? Arrays.compareUnsigned(term, other.term)
          : Long.compare(number, other.number);
    }

    void moveTo(KeyRun into) {
      int end = start(field, key + 1);
      for (int entry = start(field, key); entry < end; entry++) {
        int row = data.get(CHAR, field.atRows + 2L * entry);
        if (field.type == FieldType.KEYWORD) {
          into.add(term, row);
        } else {
          into.add(number, row);
        }
      }
      key++;
      read();
    }
  }
}
