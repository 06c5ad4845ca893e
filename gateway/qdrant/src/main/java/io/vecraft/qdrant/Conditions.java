package io.vecraft.qdrant;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import io.qdrant.client.grpc.Collections.TextIndexParams;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.DatetimeRange;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.GeoLineString;
import io.qdrant.client.grpc.Common.Match;
import io.qdrant.client.grpc.Common.Range;
import io.qdrant.client.grpc.Common.ValuesCount;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.Filter.Operator;
import io.vecraft.index.filter.Filter.Value;
import io.vecraft.index.filter.Filter.Words;
import io.vecraft.index.filter.FilterException;
import io.vecraft.index.filter.FilterLimits;
import io.vecraft.index.filter.GeoArea;
import io.vecraft.index.filter.GeoPoint;
import io.vecraft.index.filter.LikePattern;
import io.vecraft.index.filter.Tokenizer;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns Qdrant's filters into those of the engine. */
public final class Conditions {
  static final Filter NOTHING = new Filter.Or(List.of());

  /** The number of {@code Match.substring}, which is newer than the messages. */
  private static final int SUBSTRING = 12;

  private final Shape shape;
  private final Checks checks;
  private final String field;

  /** The elements that the conditions are about, inside {@code nested}. */
  private final Optional<PayloadPath> within;

  private Conditions(Shape shape, Checks checks, String field, Optional<PayloadPath> within) {
    this.shape = shape;
    this.checks = checks;
    this.field = field;
    this.within = within;
  }

  /** The condition that a text has that part, as newer clients send it. */
  public static Match substring(String part) {
    var value =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(part));
    return Match.newBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(SUBSTRING, value.build()).build())
        .build();
  }

  /** The filter in a field of a request; empty if it has no condition. It may ask the journal. */
  static Optional<Filter> of(Common.Filter given, Shape shape, Checks checks, String field) {
    if (given.getSerializedSize() == 0) {
      return Optional.empty();
    }
    checks.limits().check(Limit.FILTER_BYTES, given.getSerializedSize(), field);
    try {
      Filter filter = new Conditions(shape, checks, field, Optional.empty()).filter(given);
      FilterLimits.check(filter);
      return filter.equals(Filter.ALL) ? Optional.empty() : Optional.of(filter);
    } catch (FilterException | IllegalArgumentException e) {
      throw new VecraftException(ErrorCode.INVALID_FILTER, String.valueOf(e.getMessage()), field);
    }
  }

  private Filter filter(Common.Filter given) {
    QdrantErrors.refuseUnknown(given);
    var parts = new ArrayList<>(each(given.getMustList()));
    if (given.getShouldCount() > 0) {
      parts.add(any(each(given.getShouldList())));
    }
    if (given.getMustNotCount() > 0) {
      parts.add(new Filter.Not(any(each(given.getMustNotList()))));
    }
    if (given.hasMinShould()) {
      long count = given.getMinShould().getMinCount();
      if (count == 0) {
        throw Checks.invalid("min_count is at least 1", field + ".min_should");
      }
      parts.add(
          new Filter.AtLeast(Counts.atMost(count), each(given.getMinShould().getConditionsList())));
    }
    return all(parts);
  }

  private List<Filter> each(List<Condition> conditions) {
    return conditions.stream().map(this::condition).toList();
  }

  private static Filter all(List<Filter> parts) {
    return parts.size() == 1 ? parts.getFirst() : new Filter.And(parts);
  }

  private static Filter any(List<Filter> parts) {
    return parts.size() == 1 ? parts.getFirst() : new Filter.Or(parts);
  }

  private Filter condition(Condition condition) {
    QdrantErrors.refuseUnknown(condition);
    return switch (condition.getConditionOneOfCase()) {
      case FIELD -> onField(condition.getField());
      case FILTER -> filter(condition.getFilter());
      case IS_EMPTY -> isEmpty(path(condition.getIsEmpty().getKey()).field());
      case IS_NULL -> new Filter.Null(path(condition.getIsNull().getKey()).field());
      case HAS_ID -> {
        List<String> ids = PointIds.read(condition.getHasId().getHasIdList(), checks, field);
        yield within.isPresent() || ids.isEmpty() ? NOTHING : new Filter.Ids(ids);
      }
      case HAS_VECTOR -> {
        String name = condition.getHasVector().getHasVector();
        yield within.isPresent() || shape.vector(name).isEmpty()
            ? NOTHING
            : new Filter.HasVector(shape.stored(name));
      }
      case NESTED -> {
        PayloadPath elements = path(condition.getNested().getKey()).elements();
        var inner = new Conditions(shape, checks, field, Optional.of(absolute(elements)));
        yield new Filter.ElemMatch(
            elements.field(), inner.filter(condition.getNested().getFilter()), false);
      }
      case SLICE -> throw QdrantErrors.unsupported(field + ".slice", "scroll from several offsets");
      case CONDITIONONEOF_NOT_SET -> throw Checks.invalid("a condition is empty", field);
    };
  }

  private PayloadPath path(String key) {
    return PayloadPath.parse(key, field);
  }

  private PayloadPath absolute(PayloadPath path) {
    return within.map(outer -> outer.below(path.steps())).orElse(path);
  }

  private static Filter isEmpty(FieldPath path) {
    return new Filter.Size(path, Operator.EQ, 0);
  }

  private Filter onField(FieldCondition given) {
    QdrantErrors.refuseUnknown(given);
    PayloadPath key = path(given.getKey());
    FieldPath path = key.field();
    var tests = new ArrayList<Filter>(1);
    if (given.hasMatch()) {
      tests.add(match(key, given.getMatch()));
    }
    if (given.hasRange()) {
      tests.add(range(path, given.getRange()));
    }
    if (given.hasDatetimeRange()) {
      tests.add(range(path, given.getDatetimeRange()));
    }
    if (given.hasValuesCount()) {
      tests.add(count(path, given.getValuesCount()));
    }
    if (given.hasIsEmpty()) {
      tests.add(given.getIsEmpty() ? isEmpty(path) : new Filter.Not(isEmpty(path)));
    }
    if (given.hasIsNull()) {
      Filter isNull = new Filter.Null(path);
      tests.add(given.getIsNull() ? isNull : new Filter.Not(isNull));
    }
    areas(given).forEach(area -> tests.add(new Filter.Geo(path, area)));
    if (tests.size() != 1) {
      // Qdrant's server and its local mode combine several in different ways.
      throw Checks.invalid(
          "the condition on %s has %d of match, range, values_count and geo; give each its own"
              .formatted(key, tests.size()),
          field);
    }
    return tests.getFirst();
  }

  private Filter match(PayloadPath key, Match match) {
    FieldPath path = key.field();
    List<ByteString> part = match.getUnknownFields().getField(SUBSTRING).getLengthDelimitedList();
    if (!part.isEmpty()) {
      return new Filter.Like(path, "%" + LikePattern.quote(part.getLast().toStringUtf8()) + "%");
    }
    QdrantErrors.refuseUnknown(match);
    return switch (match.getMatchValueCase()) {
      case KEYWORD -> new Filter.Compare(path, Operator.EQ, new Value.Text(match.getKeyword()));
      case INTEGER -> new Filter.Compare(path, Operator.EQ, integer(match.getInteger()));
      case BOOLEAN -> new Filter.Compare(path, Operator.EQ, new Value.Bool(match.getBoolean()));
      case KEYWORDS -> in(path, texts(match.getKeywords().getStringsList()));
      case INTEGERS -> in(path, integers(match.getIntegers().getIntegersList()));
      case EXCEPT_KEYWORDS ->
          new Filter.Except(path, texts(match.getExceptKeywords().getStringsList()));
      case EXCEPT_INTEGERS ->
          new Filter.Except(path, integers(match.getExceptIntegers().getIntegersList()));
      case PREFIX -> new Filter.Like(path, LikePattern.quote(match.getPrefix()) + "%");
      case TEXT -> words(key, Words.Match.ALL, match.getText());
      case TEXT_ANY -> words(key, Words.Match.ANY, match.getTextAny());
      case PHRASE -> words(key, Words.Match.PHRASE, match.getPhrase());
      case MATCHVALUE_NOT_SET -> throw Checks.invalid("match on " + key + " is empty", field);
    };
  }

  private Filter words(PayloadPath key, Words.Match match, String text) {
    FieldPath path = key.field();
    Optional<TextIndexParams> index = PayloadIndexes.text(shape.definition(), absolute(key));
    if (index.isPresent()) {
      return PayloadIndexes.needsTextField(index.get())
          ? new Words(path, match, text)
          : new Filter.Tokens(path, match, text, PayloadIndexes.tokenizer(index.get()));
    }
    if (PayloadIndexes.isNativeText(shape.definition(), absolute(key))) {
      return new Words(path, match, text);
    }
    // Without an index, one text of an array has to have all words.
    return new Filter.ElemMatch(
        path, new Filter.Tokens(path, match, text, Tokenizer.DEFAULT), true);
  }

  private static Filter in(FieldPath path, List<Value> values) {
    return values.isEmpty() ? NOTHING : new Filter.In(path, values);
  }

  private static List<Value> texts(List<String> values) {
    return values.stream().<Value>map(Value.Text::new).toList();
  }

  private static List<Value> integers(List<Long> values) {
    return values.stream().map(Conditions::integer).toList();
  }

  static Value integer(long value) {
    return new Value.Num(BigDecimal.valueOf(value));
  }

  /** The shortest decimal of a bound, which is how a client has written its payloads too. */
  static Value number(double value, String field) {
    if (Double.isNaN(value)) {
      throw Checks.invalid("a bound is not a number", field);
    }
    return new Value.Num(
        BigDecimal.valueOf(Math.clamp(value, -Double.MAX_VALUE, Double.MAX_VALUE)));
  }

  private Filter range(FieldPath path, Range range) {
    var bounds = new ArrayList<Filter>(2);
    bound(bounds, range.hasGt(), path, Operator.GT, number(range.getGt(), field));
    bound(bounds, range.hasGte(), path, Operator.GTE, number(range.getGte(), field));
    bound(bounds, range.hasLt(), path, Operator.LT, number(range.getLt(), field));
    bound(bounds, range.hasLte(), path, Operator.LTE, number(range.getLte(), field));
    return between(path, bounds, integer(0));
  }

  private Filter range(FieldPath path, DatetimeRange range) {
    var bounds = new ArrayList<Filter>(2);
    bound(bounds, range.hasGt(), path, Operator.GT, moment(range.getGt()));
    bound(bounds, range.hasGte(), path, Operator.GTE, moment(range.getGte()));
    bound(bounds, range.hasLt(), path, Operator.LT, moment(range.getLt()));
    bound(bounds, range.hasLte(), path, Operator.LTE, moment(range.getLte()));
    return between(path, bounds, new Value.Moment(Instant.EPOCH));
  }

  private Value moment(Timestamp time) {
    return new Value.Moment(Times.instant(time, field));
  }

  private static void bound(
      List<Filter> bounds, boolean given, FieldPath path, Operator operator, Value value) {
    if (given) {
      bounds.add(new Filter.Compare(path, operator, value));
    }
  }

  /** One value has to meet all bounds; without any, every value like the sample matches. */
  private static Filter between(FieldPath path, List<Filter> bounds, Value sample) {
    return switch (bounds.size()) {
      case 0 ->
          new Filter.Or(
              List.of(
                  new Filter.Compare(path, Operator.LT, sample),
                  new Filter.Compare(path, Operator.GTE, sample)));
      case 1 -> bounds.getFirst();
      default -> new Filter.ElemMatch(path, new Filter.And(bounds), true);
    };
  }

  private static Filter count(FieldPath path, ValuesCount count) {
    var bounds = new ArrayList<Filter>(2);
    size(bounds, count.hasGt(), path, Operator.GT, count.getGt());
    size(bounds, count.hasGte(), path, Operator.GTE, count.getGte());
    size(bounds, count.hasLt(), path, Operator.LT, count.getLt());
    size(bounds, count.hasLte(), path, Operator.LTE, count.getLte());
    return all(bounds);
  }

  private static void size(
      List<Filter> bounds, boolean given, FieldPath path, Operator operator, long size) {
    if (given) {
      bounds.add(new Filter.Size(path, operator, Counts.atMost(size)));
    }
  }

  private static List<GeoArea> areas(FieldCondition given) {
    var areas = new ArrayList<GeoArea>(0);
    if (given.hasGeoBoundingBox()) {
      Common.GeoPoint northWest = given.getGeoBoundingBox().getTopLeft();
      Common.GeoPoint southEast = given.getGeoBoundingBox().getBottomRight();
      areas.add(
          new GeoArea.Box(
              new GeoPoint(southEast.getLat(), northWest.getLon()),
              new GeoPoint(northWest.getLat(), southEast.getLon())));
    }
    if (given.hasGeoRadius()) {
      areas.add(
          new GeoArea.Circle(
              point(given.getGeoRadius().getCenter()), given.getGeoRadius().getRadius()));
    }
    if (given.hasGeoPolygon()) {
      Stream<GeoLineString> rings =
          Stream.concat(
              Stream.of(given.getGeoPolygon().getExterior()),
              given.getGeoPolygon().getInteriorsList().stream());
      areas.add(
          new GeoArea.Polygon(
              rings
                  .map(ring -> ring.getPointsList().stream().map(Conditions::point).toList())
                  .toList()));
    }
    return areas;
  }

  private static GeoPoint point(Common.GeoPoint point) {
    return new GeoPoint(point.getLat(), point.getLon());
  }
}
