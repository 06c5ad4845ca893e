package io.vecraft.index.filter;

import io.vecraft.index.filter.Elements.Element;
import io.vecraft.index.filter.Filter.Value;
import io.vecraft.index.filter.FilterMatcher.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Turns a filter into the nodes of a {@link FilterMatcher}. Conditions on plain values become
 * leaves, which one walk over the metadata decides. The others read it again, and only when the
 * result depends on them. Used once, by one thread.
 */
final class MatcherCompiler {
  /** A leaf of the tree; without a test it asks for presence. */
  record Leaf(int index, Optional<FieldPredicate> test) {}

  /** A compiled condition. */
  sealed interface Node {
    boolean test(Run run);

    /** Whether it may read the metadata again. */
    default boolean isCostly() {
      return false;
    }
  }

  private record LeafNode(int index) implements Node {
    @Override
    public boolean test(Run run) {
      return run.isHit(index);
    }
  }

  private record RowNode(IntPredicate rows) implements Node {
    @Override
    public boolean test(Run run) {
      return rows.test(run.row());
    }
  }

  private record ReadingNode(Predicate<Run> reader) implements Node {
    @Override
    public boolean test(Run run) {
      return reader.test(run);
    }

    @Override
    public boolean isCostly() {
      return true;
    }
  }

  private record NotNode(Node part) implements Node {
    @Override
    public boolean test(Run run) {
      return !part.test(run);
    }

    @Override
    public boolean isCostly() {
      return part.isCostly();
    }
  }

  /** At least {@code needed} parts match. */
  private record Parts(List<Node> parts, int needed, boolean isCostly) implements Node {
    @Override
    public boolean test(Run run) {
      int missing = needed;
      for (int i = 0; missing > 0 && missing <= parts.size() - i; i++) {
        missing -= parts.get(i).test(run) ? 1 : 0;
      }
      return missing <= 0;
    }
  }

  private final MetadataSchema schema;
  private final FilterContext context;
  private final boolean ofElement;
  private final Map<FieldPath, List<Leaf>> fields = new LinkedHashMap<>();
  private int leaves;

  /**
   * A compiler for records, or for one element of a field.
   *
   * @param ofElement whether the record is made by {@link ElementTests#asValue}, and so has the
   *     element under the keys of the field, without any array
   */
  MatcherCompiler(MetadataSchema schema, FilterContext context, boolean ofElement) {
    this.ofElement = ofElement;
    this.schema = schema;
    this.context = context;
  }

  /** The leaves so far, by their field. */
  Map<FieldPath, List<Leaf>> fields() {
    return fields;
  }

  int leaves() {
    return leaves;
  }

  Node node(Filter filter) {
    return switch (filter) {
      case Filter.And(List<Filter> parts) -> parts(parts, parts.size());
      case Filter.Or(List<Filter> parts) -> parts(parts, 1);
      case Filter.AtLeast(int count, List<Filter> parts) -> parts(parts, count);
      case Filter.Not(Filter part) -> new NotNode(node(part));
      case Filter.Compare(FieldPath field, Filter.Operator operator, Value value) ->
          leaf(field, FieldPredicate.of(operator, value, isDatetime(field)));
      case Filter.In(FieldPath field, List<Value> values) ->
          leaf(field, new FieldPredicate.InTest(values, isDatetime(field)));
      case Filter.Except(FieldPath field, List<Value> values) ->
          leaf(
              field,
              new FieldPredicate.OtherThan(new FieldPredicate.InTest(values, isDatetime(field))));
      case Filter.Like(FieldPath field, String pattern) ->
          leaf(field, new FieldPredicate.LikeTest(new LikePattern(pattern)));
      case Filter.Exists(FieldPath field) -> leaf(field, Optional.empty());
      case Filter.Null(FieldPath field) -> ofElements(field, Elements::hasNull);
      case Filter.Size(FieldPath field, Filter.Operator operator, int size) ->
          ofElements(field, all -> operator.accepts(Integer.compare(all.list().size(), size)));
      case Filter.ElemMatch match -> anyElement(match.field(), elementTest(match));
      case Filter.Geo(FieldPath field, GeoArea area) ->
          anyElement(field, ElementTests.within(area));
      case Filter.Words words ->
          context
              .byRow(words)
              .<Node>map(RowNode::new)
              .orElseGet(() -> texts(words.field(), context.byTexts(words)));
      case Filter.Tokens tokens -> {
        var matcher = new TokenMatcher(tokens);
        yield texts(tokens.field(), texts -> matcher.foundIn(texts, context::checkTime));
      }
      case Filter.Ids ids -> byRow(ids);
      case Filter.HasVector vector -> byRow(vector);
    };
  }

  private Node parts(List<Filter> parts, int needed) {
    List<Node> nodes =
        parts.stream().map(this::node).sorted(Comparator.comparing(Node::isCostly)).toList();
    return new Parts(nodes, needed, !nodes.isEmpty() && nodes.getLast().isCostly());
  }

  private Node leaf(FieldPath field, FieldPredicate test) {
    return leaf(field, Optional.of(test));
  }

  private Node leaf(FieldPath field, Optional<FieldPredicate> test) {
    int index = leaves++;
    fields.computeIfAbsent(place(field), f -> new ArrayList<>()).add(new Leaf(index, test));
    return new LeafNode(index);
  }

  private Node byRow(Filter condition) {
    return new RowNode(
        context
            .byRow(condition)
            .orElseThrow(() ->
                new IllegalArgumentException("a condition on ids or vectors needs a record")));
  }

  private FieldPath place(FieldPath field) {
    return ofElement ? new FieldPath(field.keys()) : field;
  }

  private Node ofElements(FieldPath field, Predicate<Elements> test) {
    FieldPath place = place(field);
    return new ReadingNode(run -> test.test(run.elements(place)));
  }

  private Node texts(FieldPath field, Predicate<List<String>> test) {
    var reader = new Values(List.of(place(field)), MetadataSchema.EMPTY);
    return new ReadingNode(run -> {
      List<String> texts = new ArrayList<>();
      for (Value value : reader.read(run.metadata()).getFirst()) {
        if (value instanceof Value.Text(String text)) {
          texts.add(text);
        }
      }
      return test.test(texts);
    });
  }

  private Node anyElement(FieldPath field, BiPredicate<byte[], Element> test) {
    FieldPath place = place(field);
    return new ReadingNode(run ->
        run.elements(place).list().stream()
            .anyMatch(element -> test.test(run.metadata(), element)));
  }

  private BiPredicate<byte[], Element> elementTest(Filter.ElemMatch match) {
    // An index knows records, not their elements.
    FilterContext withoutRows =
        new FilterContext() {
          @Override
          public Optional<IntPredicate> byRow(Filter condition) {
            return Optional.empty();
          }

          @Override
          public Predicate<List<String>> byTexts(Filter.Words condition) {
            return context.byTexts(condition);
          }

          @Override
          public void checkTime() {
            context.checkTime();
          }
        };
    return match.ofValues()
        ? ElementTests.asValue(
            FilterMatcher.of(match.part(), new MatcherCompiler(schema, withoutRows, true)),
            match.field())
        : ElementTests.asRecord(FilterMatcher.of(match.part(), MetadataSchema.EMPTY, withoutRows));
  }

  private boolean isDatetime(FieldPath field) {
    return schema.type(field).filter(type -> type == FieldType.DATETIME).isPresent();
  }
}
