package io.vecraft.index.metadata;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldType;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.LikePattern;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.index.metadata.FilterPlan.Leaf;
import io.vecraft.index.metadata.FilterPlan.Not;
import io.vecraft.index.metadata.FilterPlan.Parts;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.roaringbitmap.RoaringBitmap;

/**
 * Makes the plan of a filter. A plan joined with {@link #UNKNOWN} by "and" names the rows that may
 * match, and by "or" those that certainly do.
 *
 * @param known the rows of a condition on ids or words, where the caller has looked them up
 */
record FilterPlanner(MetadataSchema schema, Function<Filter, Optional<RoaringBitmap>> known) {
  private static final FilterPlan UNKNOWN = new FilterPlan.Unknown();

  FilterPlan plan(Filter filter) {
    return switch (filter) {
      case Filter.And(List<Filter> parts) -> new Parts(plans(parts), true);
      case Filter.Or(List<Filter> parts) -> new Parts(plans(parts), false);
      case Filter.AtLeast(int count, List<Filter> parts) ->
          new FilterPlan.AtLeast(count, plans(parts));
      case Filter.Not(Filter part) -> new Not(plan(part));
      case Filter.Compare(FieldPath field, Filter.Operator operator, Filter.Value value) ->
          declared(field, type -> new Leaf(LeafQuery.compare(field, type, operator, value)));
      case Filter.In in -> declared(in.field(), type -> new Leaf(LeafQuery.in(in, type)));
      case Filter.Exists(FieldPath field) -> declared(field, type -> exists(field, type));
      case Filter.Except except -> declared(except.field(), type -> except(except, type));
      case Filter.Like like -> declared(like.field(), type -> like(like, type));
      case Filter.Size size -> declared(size.field(), type -> size(size, type));
      case Filter.ElemMatch match -> elemMatch(match);
      case Filter.Geo geo -> amongPresent(geo.field());
      case Filter.Words words -> rows(words).orElseGet(() -> amongPresent(words.field()));
      case Filter.Tokens tokens -> amongPresent(tokens.field());
      case Filter.Ids ids -> rows(ids).orElse(UNKNOWN);
      case Filter.HasVector vector -> UNKNOWN;
      case Filter.Null isNull -> UNKNOWN;
    };
  }

  private List<FilterPlan> plans(List<Filter> parts) {
    return parts.stream().map(this::plan).toList();
  }

  private Optional<FilterPlan> rows(Filter condition) {
    return known.apply(condition).map(FilterPlan.Rows::new);
  }

  private FilterPlan declared(FieldPath field, Function<FieldType, FilterPlan> plan) {
    return schema.type(field).map(plan).orElse(UNKNOWN);
  }

  private FilterPlan amongPresent(FieldPath field) {
    return declared(field, type -> and(exists(field, type), UNKNOWN));
  }

  /** If one element meets some comparisons, then the record meets each of them. */
  private FilterPlan elemMatch(Filter.ElemMatch match) {
    List<Filter> parts =
        match.part() instanceof Filter.And and ? and.parts() : List.of(match.part());
    FilterPlan plan = amongPresent(match.field());
    for (Filter part : match.ofValues() ? parts : List.<Filter>of()) {
      if (part instanceof Filter.Compare || part instanceof Filter.In) {
        plan = and(plan, plan(part));
      }
    }
    return plan;
  }

  private static FilterPlan except(Filter.Except except, FieldType type) {
    // A row with a listed value may have another one too.
    var listed = new Leaf(LeafQuery.in(new Filter.In(except.field(), except.values()), type));
    return and(new Leaf(LeafQuery.anyKey(except.field(), type)), or(new Not(listed), UNKNOWN));
  }

  private static FilterPlan like(Filter.Like like, FieldType type) {
    FieldPath field = like.field();
    if (type != FieldType.KEYWORD) {
      return and(exists(field, type), UNKNOWN);
    }
    var pattern = new LikePattern(like.pattern());
    if (pattern.isLiteral()) {
      var text = new Filter.Value.Text(pattern.prefix());
      return new Leaf(LeafQuery.compare(field, type, Filter.Operator.EQ, text));
    }
    var range = new Leaf(LeafQuery.prefix(field, pattern.prefix()));
    return pattern.isPrefix() ? range : and(range, UNKNOWN);
  }

  /** A row without the field has size 0, and one with a key has more; the others are open. */
  private static FilterPlan size(Filter.Size size, FieldType type) {
    FilterPlan exists = exists(size.field(), type);
    boolean ofZero = size.operator().accepts(Integer.compare(0, size.size()));
    boolean ofOne = size.operator().accepts(Integer.compare(1, size.size()));
    boolean sameForMore =
        size.size() == 0 || (size.size() == 1 && ofOne == size.operator().accepts(1));
    FilterPlan ofPresent = UNKNOWN;
    if (sameForMore) {
      var anyKey = new Leaf(LeafQuery.anyKey(size.field(), type));
      ofPresent = ofOne ? or(anyKey, UNKNOWN) : and(new Not(anyKey), UNKNOWN);
    }
    return ofZero ? or(new Not(exists), ofPresent) : and(exists, ofPresent);
  }

  private static FilterPlan exists(FieldPath field, FieldType type) {
    return new Leaf(LeafQuery.exists(field, type));
  }

  private static FilterPlan and(FilterPlan a, FilterPlan b) {
    return new Parts(List.of(a, b), true);
  }

  private static FilterPlan or(FilterPlan a, FilterPlan b) {
    return new Parts(List.of(a, b), false);
  }
}
