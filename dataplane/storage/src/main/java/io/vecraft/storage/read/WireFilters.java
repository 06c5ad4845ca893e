package io.vecraft.storage.read;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.Filter.Words.Match;
import io.vecraft.index.filter.GeoArea;
import io.vecraft.index.filter.JsonNumbers;
import io.vecraft.index.filter.LikePattern;
import io.vecraft.proto.storage.ArrayStep;
import io.vecraft.proto.storage.Decimal;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.proto.storage.Moment;
import io.vecraft.proto.storage.SortKey;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Filters as messages: a tree comes back equal to the one that was sent. */
public final class WireFilters {
  /** Levels of a tree; a parsed filter has fewer. */
  static final int DEPTH_MAX = 80;

  private static final int UNSCALED_BYTES_MAX = 512;

  private WireFilters() {}

  /** The message of a tree. */
  public static FilterNode toWire(Filter filter) {
    var node = FilterNode.newBuilder();
    switch (filter) {
      case Filter.And(List<Filter> parts) -> {
        node.setKind(FilterNode.Kind.AND);
        parts.forEach(part -> node.addParts(toWire(part)));
      }
      case Filter.Or(List<Filter> parts) -> {
        node.setKind(FilterNode.Kind.OR);
        parts.forEach(part -> node.addParts(toWire(part)));
      }
      case Filter.Not(Filter part) -> node.setKind(FilterNode.Kind.NOT).addParts(toWire(part));
      case Filter.Compare(FieldPath field, Filter.Operator operator, Filter.Value value) ->
          on(field, node)
              .setKind(FilterNode.Kind.COMPARE)
              .setOperator(operator(operator))
              .addValues(toWire(value));
      case Filter.In(FieldPath field, List<Filter.Value> values) -> {
        on(field, node).setKind(FilterNode.Kind.IN);
        values.forEach(value -> node.addValues(toWire(value)));
      }
      case Filter.Exists(FieldPath field) -> on(field, node).setKind(FilterNode.Kind.EXISTS);
      case Filter.AtLeast(int count, List<Filter> parts) -> {
        node.setKind(FilterNode.Kind.AT_LEAST).setCount(count);
        parts.forEach(part -> node.addParts(toWire(part)));
      }
      case Filter.Except(FieldPath field, List<Filter.Value> values) -> {
        on(field, node).setKind(FilterNode.Kind.EXCEPT);
        values.forEach(value -> node.addValues(toWire(value)));
      }
      case Filter.Like(FieldPath field, String pattern) ->
          on(field, node).setKind(FilterNode.Kind.LIKE).setText(pattern);
      case Filter.Words words ->
          on(words.field(), node)
              .setKind(kind(words.match()))
              .setText(words.words())
              .setLanguage(words.language())
              .setRevision(words.revision());
      case Filter.Tokens tokens ->
          on(tokens.field(), node)
              .setKind(FilterNode.Kind.TOKENS)
              .setText(tokens.words())
              .setTokenizer(WireTokens.toWire(tokens));
      case Filter.Null(FieldPath field) -> on(field, node).setKind(FilterNode.Kind.IS_NULL);
      case Filter.Size(FieldPath field, Filter.Operator operator, int size) ->
          on(field, node)
              .setKind(FilterNode.Kind.SIZE)
              .setOperator(operator(operator))
              .setCount(size);
      case Filter.ElemMatch(FieldPath field, Filter part, boolean ofValues) ->
          on(field, node)
              .setKind(ofValues ? FilterNode.Kind.ELEMENT_VALUE : FilterNode.Kind.ELEMENT_OBJECT)
              .addParts(toWire(part));
      case Filter.Geo(FieldPath field, GeoArea area) ->
          on(field, node).setKind(FilterNode.Kind.GEO).setArea(WireAreas.toWire(area));
      case Filter.Ids(List<String> ids) -> node.setKind(FilterNode.Kind.IDS).addAllIds(ids);
      case Filter.HasVector(String name) -> node.setKind(FilterNode.Kind.HAS_VECTOR).setText(name);
    }
    return guarded(node.build());
  }

  /** The first releases skip unknown fields of the kinds that they know, but refuse other kinds. */
  private static FilterNode guarded(FilterNode node) {
    return node.getStepsCount() > 0 && node.getKindValue() <= FilterNode.Kind.EXISTS_VALUE
        ? FilterNode.newBuilder().setKind(FilterNode.Kind.WITH_STEPS).addParts(node).build()
        : node;
  }

  private static FilterNode.Builder on(FieldPath field, FilterNode.Builder node) {
    return node.addAllField(field.keys()).addAllSteps(steps(field));
  }

  /** The steps of a path into arrays, which accompany its keys in every message. */
  public static List<ArrayStep> steps(FieldPath field) {
    var steps = new ArrayList<ArrayStep>(field.steps().size());
    for (FieldPath.Step step : field.steps()) {
      var wire = ArrayStep.newBuilder().setAfter(step.after());
      steps.add((step.index() == FieldPath.Step.EACH ? wire : wire.setIndex(step.index())).build());
    }
    return steps;
  }

  /** The ascending order by a field. */
  public static SortKey.Builder sortKey(FieldPath field) {
    return SortKey.newBuilder().addAllField(field.keys()).addAllSteps(steps(field));
  }

  private static FilterNode.Kind kind(Match match) {
    return switch (match) {
      case ALL -> FilterNode.Kind.ALL_WORDS;
      case ANY -> FilterNode.Kind.ANY_WORD;
      case PHRASE -> FilterNode.Kind.PHRASE;
    };
  }

  private static FilterNode.Operator operator(Filter.Operator operator) {
    return switch (operator) {
      case EQ -> FilterNode.Operator.EQ;
      case GT -> FilterNode.Operator.GT;
      case GTE -> FilterNode.Operator.GTE;
      case LT -> FilterNode.Operator.LT;
      case LTE -> FilterNode.Operator.LTE;
    };
  }

  /** The message of a value. */
  public static FilterValue toWire(Filter.Value value) {
    var wire = FilterValue.newBuilder();
    switch (value) {
      case Filter.Value.Text(String text) -> wire.setText(text);
      case Filter.Value.Time(String text, Instant instant) ->
          wire.setText(text).setTextAsTime(moment(instant));
      case Filter.Value.Num(BigDecimal number) ->
          wire.setNumber(
              Decimal.newBuilder()
                  .setUnscaled(ByteString.copyFrom(number.unscaledValue().toByteArray()))
                  .setScale(number.scale()));
      case Filter.Value.Bool(boolean bool) -> wire.setBool(bool);
      case Filter.Value.Moment(Instant instant) -> wire.setMoment(moment(instant));
    }
    return wire.build();
  }

  private static Moment moment(Instant instant) {
    return Moment.newBuilder()
        .setSeconds(instant.getEpochSecond())
        .setNanos(instant.getNano())
        .build();
  }

  /**
   * The tree of a message.
   *
   * @throws VecraftException {@code invalid_argument} when it is none, or deeper than any filter
   *     that can be parsed; {@code unavailable} when only a later release knows a part of it
   */
  public static Filter fromWire(FilterNode node) {
    return fromWire(node, 1);
  }

  private static Filter fromWire(FilterNode node, int depth) {
    if (depth > DEPTH_MAX) {
      throw invalid("nests deeper than " + DEPTH_MAX);
    }
    OlderProcess.refuseUnknownFields(OlderProcess.EITHER, node);
    return switch (node.getKind()) {
      case AND -> new Filter.And(parts(node, depth));
      case OR -> new Filter.Or(parts(node, depth));
      case NOT -> {
        require(node.getPartsCount() == 1, "a negation has one part");
        yield new Filter.Not(fromWire(node.getParts(0), depth + 1));
      }
      case COMPARE -> {
        require(node.getValuesCount() == 1, "a comparison has one value");
        yield new Filter.Compare(field(node), operator(node), fromWire(node.getValues(0)));
      }
      case IN -> new Filter.In(field(node), values(node));
      case EXISTS -> new Filter.Exists(field(node));
      case AT_LEAST -> new Filter.AtLeast(count(node), parts(node, depth));
      case EXCEPT -> new Filter.Except(field(node), values(node));
      case LIKE -> like(node);
      case ALL_WORDS -> words(node, Match.ALL);
      case ANY_WORD -> words(node, Match.ANY);
      case PHRASE -> words(node, Match.PHRASE);
      case WITH_STEPS -> {
        require(node.getPartsCount() == 1, "has no single condition on a path with steps");
        yield fromWire(node.getParts(0), depth + 1);
      }
      case TOKENS -> tokens(node);
      case IS_NULL -> new Filter.Null(field(node));
      case SIZE -> new Filter.Size(field(node), operator(node), count(node));
      case ELEMENT_OBJECT, ELEMENT_VALUE -> {
        require(node.getPartsCount() == 1, "has no single condition on an element");
        yield new Filter.ElemMatch(
            field(node),
            fromWire(node.getParts(0), depth + 1),
            node.getKind() == FilterNode.Kind.ELEMENT_VALUE);
      }
      case GEO -> geo(node);
      case IDS -> new Filter.Ids(node.getIdsList());
      case HAS_VECTOR -> new Filter.HasVector(node.getText());
      case KIND_UNSPECIFIED -> throw invalid("has a node of an unknown kind");
      case UNRECOGNIZED ->
          throw OlderProcess.doesNotKnow(OlderProcess.EITHER, "filter kind " + node.getKindValue());
    };
  }

  private static List<Filter> parts(FilterNode node, int depth) {
    return node.getPartsList().stream().map(part -> fromWire(part, depth + 1)).toList();
  }

  private static List<Filter.Value> values(FilterNode node) {
    return node.getValuesList().stream().map(WireFilters::fromWire).toList();
  }

  private static int count(FilterNode node) {
    require(node.getCount() >= 0, "has a count out of range");
    return node.getCount();
  }

  private static Filter words(FilterNode node, Match match) {
    return new Filter.Words(
        field(node), match, node.getText(), node.getLanguage(), node.getRevision());
  }

  private static Filter tokens(FilterNode node) {
    try {
      return WireTokens.fromWire(field(node), node.getText(), node.getTokenizer());
    } catch (IllegalArgumentException e) {
      throw invalid("has a tokenizer that is none: " + e.getMessage());
    }
  }

  private static Filter like(FilterNode node) {
    try {
      var unused = new LikePattern(node.getText());
      return new Filter.Like(field(node), node.getText());
    } catch (IllegalArgumentException e) {
      throw invalid("has a pattern that is none: " + e.getMessage());
    }
  }

  private static Filter geo(FilterNode node) {
    try {
      return new Filter.Geo(field(node), WireAreas.fromWire(node.getArea()));
    } catch (IllegalArgumentException e) {
      throw invalid("has an area that is none: " + e.getMessage());
    }
  }

  private static FieldPath field(FilterNode node) {
    return field(node.getFieldList(), node.getStepsList());
  }

  /**
   * The path of keys from the outside in, with its steps into arrays.
   *
   * @throws VecraftException {@code invalid_argument} when there are none or too many
   */
  public static FieldPath field(List<String> keys, List<ArrayStep> steps) {
    var own = new ArrayList<FieldPath.Step>(steps.size());
    for (ArrayStep step : steps) {
      OlderProcess.refuseUnknownFields(OlderProcess.EITHER, step);
      require(step.getIndex() >= 0, "has an index out of range");
      int index = step.hasIndex() ? step.getIndex() : FieldPath.Step.EACH;
      own.add(new FieldPath.Step(step.getAfter(), index));
    }
    try {
      return new FieldPath(keys, own);
    } catch (IllegalArgumentException e) {
      throw invalid("has a field that is none: " + e.getMessage());
    }
  }

  private static Filter.Operator operator(FilterNode node) {
    return switch (node.getOperator()) {
      case EQ -> Filter.Operator.EQ;
      case GT -> Filter.Operator.GT;
      case GTE -> Filter.Operator.GTE;
      case LT -> Filter.Operator.LT;
      case LTE -> Filter.Operator.LTE;
      case OPERATOR_UNSPECIFIED -> throw invalid("has an unknown operator");
      case UNRECOGNIZED ->
          throw OlderProcess.doesNotKnow(
              OlderProcess.EITHER, "filter operator " + node.getOperatorValue());
    };
  }

  /** The value of a message. */
  public static Filter.Value fromWire(FilterValue value) {
    OlderProcess.refuseUnknownFields(OlderProcess.EITHER, value);
    return switch (value.getValueCase()) {
      case TEXT ->
          value.hasTextAsTime()
              ? new Filter.Value.Time(value.getText(), moment(value.getTextAsTime()))
              : new Filter.Value.Text(value.getText());
      case NUMBER -> new Filter.Value.Num(number(value.getNumber()));
      case BOOL -> new Filter.Value.Bool(value.getBool());
      case MOMENT -> new Filter.Value.Moment(moment(value.getMoment()));
      case VALUE_NOT_SET -> throw invalid("has a value of an unknown kind");
    };
  }

  private static BigDecimal number(Decimal number) {
    ByteString unscaled = number.getUnscaled();
    require(!unscaled.isEmpty() && unscaled.size() <= UNSCALED_BYTES_MAX, "has a number too long");
    var value = new BigDecimal(new BigInteger(unscaled.toByteArray()), number.getScale());
    require(JsonNumbers.inRange(value), "has a number out of range");
    return value;
  }

  private static Instant moment(Moment moment) {
    require(moment.getNanos() >= 0 && moment.getNanos() < 1_000_000_000, "has no moment");
    try {
      return Instant.ofEpochSecond(moment.getSeconds(), moment.getNanos());
    } catch (DateTimeException e) {
      throw invalid("has a moment out of range");
    }
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw invalid(what);
    }
  }

  private static VecraftException invalid(String what) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, "the filter " + what, "filter");
  }
}
