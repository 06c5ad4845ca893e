package io.vecraft.index.filter;

import io.vecraft.index.filter.MatcherCompiler.Leaf;
import io.vecraft.index.filter.MatcherCompiler.Node;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a record matches a filter, from its metadata and a {@link FilterContext}.
 *
 * <ul>
 *   <li>A field that is missing or null satisfies no comparison and no {@code In}; {@code Not} is
 *       the plain negation, so it matches those.
 *   <li>Numbers compare with numbers by value, texts with texts by code points, booleans with
 *       booleans; everything else is unequal and unordered.
 *   <li>An array satisfies a comparison if one of its elements does; arrays within arrays and
 *       objects equal nothing.
 *   <li>A {@code Moment} compares with a {@link StoredTime} as time. A {@code Time} does so too,
 *       and with other texts as text; so does an RFC 3339 text on a field declared {@code
 *       datetime}, which only a caller sends that has not made a {@link TypedFilter}.
 * </ul>
 *
 * <p>Immutable and safe for many threads; comparisons take one pass over the bytes, and only the
 * fields in question are decoded.
 */
public final class FilterMatcher {
  private final FieldWalker walker;
  private final Slot[] slots;
  private final int leaves;
  private final Node root;

  private FilterMatcher(FieldWalker walker, Slot[] slots, int leaves, Node root) {
    this.walker = walker;
    this.slots = slots;
    this.leaves = leaves;
    this.root = root;
  }

  /** Compiles a filter; the schema matters for datetime fields only. */
  public static FilterMatcher of(Filter filter, MetadataSchema schema) {
    return of(filter, schema, FilterContext.NONE);
  }

  /** Compiles a filter that may have conditions on ids, vectors and words. */
  public static FilterMatcher of(Filter filter, MetadataSchema schema, FilterContext context) {
    return of(filter, new MatcherCompiler(schema, context, false));
  }

  static FilterMatcher of(Filter filter, MatcherCompiler compiler) {
    Node root = compiler.node(filter);
    return new FilterMatcher(
        new FieldWalker(List.copyOf(compiler.fields().keySet())),
        compiler.fields().values().stream().map(Slot::of).toArray(Slot[]::new),
        compiler.leaves(),
        root);
  }

  /**
   * Whether a record with that metadata matches.
   *
   * @param metadataJson a JSON object in UTF-8; empty means {@code {}}
   */
  public boolean matches(byte[] metadataJson) {
    return matches(metadataJson, -1);
  }

  /** Whether the record in a row of the context's shard matches. */
  public boolean matches(byte[] metadataJson, int row) {
    var run = new Run(slots, leaves, metadataJson, row);
    walker.walk(metadataJson, run);
    return root.test(run);
  }

  /** Whether the metadata matters at all. */
  public boolean readsMetadata() {
    return leaves > 0 || root.isCostly();
  }

  /** What is asked of one field: parallel arrays of tests and the leaves that they decide. */
  private record Slot(FieldPredicate[] tests, int[] leaves, int[] existsLeaves) {
    static Slot of(List<Leaf> leaves) {
      return new Slot(
          leaves.stream().flatMap(l -> l.test().stream()).toArray(FieldPredicate[]::new),
          leaves.stream().filter(l -> l.test().isPresent()).mapToInt(Leaf::index).toArray(),
          leaves.stream().filter(l -> l.test().isEmpty()).mapToInt(Leaf::index).toArray());
    }
  }

  /** One record's walk. */
  static final class Run implements FieldWalker.Sink {
    private final Slot[] slots;
    private final boolean[] hits;
    private final byte[] metadata;
    private final int row;
    private @Nullable Map<FieldPath, Elements> elements;

    private Run(Slot[] slots, int leaves, byte[] metadata, int row) {
      this.slots = slots;
      this.hits = new boolean[leaves];
      this.metadata = metadata;
      this.row = row;
    }

    boolean isHit(int leaf) {
      return hits[leaf];
    }

    byte[] metadata() {
      return metadata;
    }

    int row() {
      return row;
    }

    Elements elements(FieldPath field) {
      if (elements == null) {
        elements = new HashMap<>();
      }
      return elements.computeIfAbsent(field, f -> Elements.of(metadata, f));
    }

    @Override
    public void present(int slot) {
      for (int leaf : slots[slot].existsLeaves) {
        hits[leaf] = true;
      }
    }

    @Override
    public void text(int slot, String value) {
      Slot s = slots[slot];
      for (int i = 0; i < s.tests.length; i++) {
        hits[s.leaves[i]] |= s.tests[i].text(value);
      }
    }

    @Override
    public void integer(int slot, long value) {
      Slot s = slots[slot];
      for (int i = 0; i < s.tests.length; i++) {
        hits[s.leaves[i]] |= s.tests[i].integer(value);
      }
    }

    @Override
    public void decimal(int slot, String text) {
      Optional<BigDecimal> number = JsonNumbers.parse(text);
      if (number.isPresent()) {
        Slot s = slots[slot];
        for (int i = 0; i < s.tests.length; i++) {
          hits[s.leaves[i]] |= s.tests[i].decimal(number.get());
        }
      }
    }

    @Override
    public void bool(int slot, boolean value) {
      Slot s = slots[slot];
      for (int i = 0; i < s.tests.length; i++) {
        hits[s.leaves[i]] |= s.tests[i].bool(value);
      }
    }

    @Override
    public void other(int slot) {
      Slot s = slots[slot];
      for (int i = 0; i < s.tests.length; i++) {
        hits[s.leaves[i]] |= s.tests[i].other();
      }
    }
  }
}
