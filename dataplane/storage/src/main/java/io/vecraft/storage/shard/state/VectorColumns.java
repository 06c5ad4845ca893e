package io.vecraft.storage.shard.state;

import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.RowKind;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.format.VectorShape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The named vectors of a shard. Names are added and dropped, and never changed.
 *
 * <p>One thread defines and writes; any number read without a lock. A version takes three steps:
 * {@link #assign}, the append of its row, {@link #index}. So a compaction finds the values of every
 * row that it sees, and a search the row of every value.
 */
public final class VectorColumns implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VectorColumns.class);

  /**
   * The files of all vectors lie in one directory and have the same prefixes, so each vector of a
   * checkpoint adds another multiple of this to the generation in their names.
   */
  private static final long GENERATIONS = 1_000_000_000_000L;

  private final VersionTable rows;

  /** By name; replaced as a whole. */
  private volatile List<VectorColumn> columns = List.of();

  /** The graphs of {@link #columns}, which each turn of a replay and of a linker asks for. */
  private volatile List<ShardVectors> graphs = List.of();

  /** Reads may still use them, so they are freed with the state, which a compaction replaces. */
  private final List<VectorColumn> dropped = new CopyOnWriteArrayList<>();

  /** Of the newest definition that was seen. */
  private long droppedAfter;

  VectorColumns(VersionTable rows) {
    this.rows = rows;
  }

  /**
   * Opens the vectors that a checkpoint has.
   *
   * @param opened receives what the caller has to close if this or a later step fails
   */
  static VectorColumns open(
      ShardShape shape,
      VersionTable rows,
      Path directory,
      ShardContents contents,
      List<AutoCloseable> opened)
      throws IOException {
    var all = new VectorColumns(rows);
    for (Part part : contents.parts()) {
      if (part.kind().equals(ShardContents.SLOTS) && !part.optional()) {
        all.add(VectorColumn.open(part, shape, rows, directory, contents, opened), shape);
      }
    }
    return all;
  }

  /** Follows the names, and passes a changed layout on to the graphs. */
  void define(ShardShape shape) {
    columns.forEach(column -> define(column, shape));
    defineNames(shape.named(), shape.vectorDroppedAfter(), shape);
  }

  /**
   * Removes the names that were dropped, and adds those that are new. The definition may be older
   * than the state, so a name that it lacks was not always dropped.
   */
  void defineNames(Map<String, VectorDefinition> named, long vectorDroppedAfter, ShardShape shape) {
    if (vectorDroppedAfter < droppedAfter) {
      return;
    }
    if (vectorDroppedAfter > droppedAfter) {
      droppedAfter = vectorDroppedAfter;
      dropIf(column -> {
        long since = column.shape().since();
        VectorDefinition defined = named.get(column.name());
        return !Embedding.namesMark(column.name())
            && since <= vectorDroppedAfter
            && (defined == null || defined.getSinceStamp() != since);
      });
    }
    named.forEach((name, definition) -> {
      if (find(name).isEmpty()) {
        VectorShape.of(definition)
            .ifPresent(vector -> add(VectorColumn.create(name, vector, shape, rows), shape));
      }
    });
  }

  /** Adds the columns of a full backup's values, which a replay meets before their definition. */
  void defineEarly(List<NamedVector> values, ShardShape shape) {
    for (int i = 0; i < values.size(); i++) {
      NamedVector value = values.get(i);
      if (value.getColumn().getSinceStamp() > droppedAfter && find(value.getName()).isEmpty()) {
        VectorShape vector =
            VectorShape.of(new Embedding("", value.getColumn()).stored()).orElseThrow();
        add(VectorColumn.create(value.getName(), vector, shape, rows), shape);
      }
    }
  }

  /**
   * No name of an embedding's column is used twice, and its values may be those of older versions.
   */
  private static boolean takes(VectorColumn column, long stamp) {
    return stamp > column.shape().since() || column.values() instanceof PassageValues;
  }

  boolean holdsDroppedPassages() {
    return dropped.stream()
        .anyMatch(column -> column.values() instanceof PassageValues && column.slots().end() > 0);
  }

  private void dropIf(Predicate<VectorColumn> isDropped) {
    List<VectorColumn> gone = columns.stream().filter(isDropped).toList();
    dropped.addAll(gone);
    replace(columns.stream().filter(isDropped.negate()).toList());
    for (VectorColumn column : gone) {
      column.graph().flatMap(ShardVectors::index).ifPresent(index -> index.builds().abandon());
    }
  }

  private static void define(VectorColumn column, ShardShape shape) {
    column.graph().ifPresent(graph -> graph.define(shape.with(column.shape())));
  }

  private void add(VectorColumn column, ShardShape shape) {
    define(column, shape);
    add(column);
  }

  private void add(VectorColumn column) {
    List<VectorColumn> more = new ArrayList<>(columns);
    more.add(column);
    more.sort(Comparator.comparing(VectorColumn::name));
    replace(List.copyOf(more));
  }

  private void replace(List<VectorColumn> now) {
    graphs = now.stream().flatMap(column -> column.graph().stream()).toList();
    columns = now;
  }

  /** For the copy of a compaction: takes over the names and the layouts of the original. */
  void follow(VectorColumns original, ShardShape shape, boolean isCompact) {
    List<VectorColumn> wanted = original.columns;
    dropIf(mine ->
        wanted.stream()
            .noneMatch(
                other -> other.name().equals(mine.name()) && other.shape().equals(mine.shape())));
    for (VectorColumn column : wanted) {
      if (find(column.name()).isEmpty()) {
        add(VectorColumn.create(column.name(), column.shape(), shape, rows), shape);
      }
      Optional<ShardVectors> mine = find(column.name()).flatMap(VectorColumn::graph);
      column.graph().ifPresent(graph -> mine.orElseThrow().follow(graph, isCompact));
    }
  }

  List<VectorColumn> columns() {
    return columns;
  }

  int size() {
    return columns.size();
  }

  public Optional<VectorColumn> find(String name) {
    for (VectorColumn column : columns) {
      if (column.name().equals(name)) {
        return Optional.of(column);
      }
    }
    return Optional.empty();
  }

  /** The columns of embeddings. */
  public List<PassageValues> passages() {
    return columns.stream()
        .map(VectorColumn::values)
        .filter(PassageValues.class::isInstance)
        .map(PassageValues.class::cast)
        .toList();
  }

  /** The graphs of the dense ones, by name. */
  List<ShardVectors> graphs() {
    return graphs;
  }

  /**
   * Stores the values of the version that is appended next.
   *
   * @param stamp of the version
   * @param previous row of the record's previous version, or none
   * @param given one without a value removes that vector
   * @param keepOthers whether the vectors that are not given stay
   */
  void assign(long stamp, int previous, List<NamedVector> given, boolean keepOthers) {
    String mark = Embedding.OUTLIVED_TEXT.getName();
    if (NamedVectors.find(given, mark).isPresent() && find(mark).isEmpty()) {
      add(VectorColumn.ofMarks());
    }
    List<VectorColumn> all = columns;
    for (int i = 0; i < all.size(); i++) {
      VectorColumn column = all.get(i);
      long before = column.slots().slot(previous);
      long had = column.slots().slotAt(previous, rows.size());
      // A mark belongs to the vector that it was set for.
      boolean keeps = keepOthers && !(column.name().equals(mark) && changesEmbedding(given));
      long slot = keeps ? had : SlotTable.NONE;
      Optional<NamedVector> vector = NamedVectors.find(given, column.name());
      if (vector.isPresent() && takes(column, stamp)) {
        slot =
            vector.get().getPending()
                ? SlotTable.PENDING
                : column.values().store(vector.get(), lastSlot(column, previous));
        if (slot == SlotTable.NONE && VectorKind.of(vector.get()).isPresent()) {
          LOG.warn("a value of vector {} does not fit its definition", column.name());
        }
      }
      if (slot == SlotTable.PENDING) {
        column.slots().pending().add(rows.size());
      }
      if (had == SlotTable.PENDING) {
        column.slots().pending().end(previous, rows.size());
      }
      if (slot != SlotTable.NONE || had != SlotTable.NONE) {
        int change = (slot < 0 ? 0 : 1) - (before == SlotTable.NONE ? 0 : 1);
        column.slots().set(rows.size(), slot, change);
      }
    }
  }

  private static boolean changesEmbedding(List<NamedVector> given) {
    return given.stream()
        .map(NamedVector::getName)
        .anyMatch(name -> name.isEmpty() || Embedding.namesColumn(name));
  }

  /** The slot of a version; if that waits, of the last one before it that does not. */
  private long lastSlot(VectorColumn column, int version) {
    int row = version;
    while (column.slots().slotAt(row, rows.size()) == SlotTable.PENDING) {
      row = rows.previous(row);
    }
    return column.slots().slot(row);
  }

  /** Indexes the values of a version that was just appended. */
  void index(int row, int previous) {
    List<VectorColumn> all = columns;
    for (int i = 0; i < all.size(); i++) {
      SlotTable slots = all.get(i).slots();
      all.get(i).values().index(row, slots.slot(row), slots.slot(previous));
    }
  }

  /**
   * Appends a row that gives a version those of the values that it lacks.
   *
   * @param version its row, or none
   */
  void attach(long stamp, long payload, int operation, int version, List<NamedVector> given) {
    int carrier = rows.size();
    var filled = new ArrayList<VectorColumn>(1);
    for (VectorColumn column : columns) {
      if (version != VersionTable.NONE
          && takes(column, rows.begin(version))
          && column.slots().slot(version) == SlotTable.NONE) {
        long slot =
            NamedVectors.find(given, column.name())
                .map(value -> column.values().store(value, lastSlot(column, version)))
                .orElse(SlotTable.NONE);
        if (slot != SlotTable.NONE) {
          column.slots().set(carrier, slot, 1);
          filled.add(column);
        }
      }
    }
    rows.append(stamp, payload, version, VersionTable.NONE, operation, RowKind.EMBEDDED);
    for (VectorColumn column : filled) {
      if (column.slots().slotAt(version, carrier) == SlotTable.PENDING) {
        column.slots().pending().end(version, carrier);
      }
      column.slots().carriers().set(version, carrier);
      column.values().index(version, column.slots().slot(carrier), SlotTable.NONE);
    }
  }

  /** The values of a row without those that were attached after a timestamp. */
  public List<NamedVector> read(int row, long stamp) {
    List<VectorColumn> all = columns;
    if (all.isEmpty()) {
      return List.of();
    }
    int end = rows.firstAbove(stamp);
    return all.stream().flatMap(column -> column.read(row, end).stream()).toList();
  }

  /** The newest value that a version or an earlier one of its record has in a column. */
  public Optional<NamedVector> lastValue(int row, String name) {
    Optional<VectorColumn> column = find(name);
    for (int at = row;
        column.isPresent() && at >= 0 && !rows.isHidden(at);
        at = rows.previous(at)) {
      if (column.get().slots().slot(at) != SlotTable.NONE) {
        return column.get().read(at, Integer.MAX_VALUE);
      }
    }
    return Optional.empty();
  }

  /** The rows that are visible at a timestamp, and wait for their value in a column. */
  public RoaringBitmap pendingAt(String name, long stamp) {
    var found = new RoaringBitmap();
    int end = rows.firstAbove(stamp);
    find(name)
        .map(VectorColumn::slots)
        .ifPresent(slots ->
            slots
                .pending()
                .possibleAt(end)
                .forEach((int row) -> {
                  if (slots.slotAt(row, end) == SlotTable.PENDING && rows.visible(row, stamp)) {
                    found.add(row);
                  }
                }));
    return found;
  }

  /** The records that wait now, by column. */
  public Map<String, Integer> pending() {
    var counts = new HashMap<String, Integer>();
    for (VectorColumn column : columns) {
      int count = column.slots().pending().count();
      if (count > 0) {
        counts.put(column.name(), count);
      }
    }
    return counts;
  }

  /** What a checkpoint of this moment holds; called while no other thread applies. */
  NamedValues.Cut cut() {
    List<NamedValues.Cut> cuts = columns.stream().map(column -> column.cut(rows.size())).toList();
    return (directory, generation) -> {
      List<Part> parts = new ArrayList<>();
      for (int i = 0; i < cuts.size(); i++) {
        parts.addAll(cuts.get(i).write(directory, (i + 1) * GENERATIONS + generation));
      }
      return parts;
    };
  }

  /** Bytes in use, without those of the {@link #graphs}; known after {@link #close} too. */
  public long bytes() {
    return held().mapToLong(c -> c.slots().bytes() + c.values().bytes()).sum();
  }

  long offHeapBytes() {
    return held().mapToLong(c -> c.slots().offHeapBytes() + c.values().offHeapBytes()).sum();
  }

  private Stream<VectorColumn> held() {
    return Stream.concat(columns.stream(), dropped.stream());
  }

  @Override
  public void close() {
    held().forEach(VectorColumn::close);
  }
}
