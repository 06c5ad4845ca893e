package io.vecraft.qdrant.rest;

import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.DatetimeRange;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.GeoBoundingBox;
import io.qdrant.client.grpc.Common.GeoLineString;
import io.qdrant.client.grpc.Common.GeoPoint;
import io.qdrant.client.grpc.Common.GeoPolygon;
import io.qdrant.client.grpc.Common.GeoRadius;
import io.qdrant.client.grpc.Common.IsEmptyCondition;
import io.qdrant.client.grpc.Common.IsNullCondition;
import io.qdrant.client.grpc.Common.Match;
import io.qdrant.client.grpc.Common.MinShould;
import io.qdrant.client.grpc.Common.NestedCondition;
import io.qdrant.client.grpc.Common.Range;
import io.qdrant.client.grpc.Common.RepeatedIntegers;
import io.qdrant.client.grpc.Common.RepeatedStrings;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.qdrant.Conditions;
import java.util.List;
import java.util.function.Consumer;

/** Reads filters. JSON does not name the kind of a condition, so its first field decides. */
final class FilterForms {
  private static final Form<Filter.Builder> FILTER =
      Form.of(Filter::newBuilder)
          .field("must", (in, filter) -> conditions(in, filter::addMust))
          .field("should", (in, filter) -> conditions(in, filter::addShould))
          .field("must_not", (in, filter) -> conditions(in, filter::addMustNot));

  private static final Form<FieldCondition.Builder> FIELD =
      Form.of(FieldCondition::newBuilder)
          .without("datetime_range")
          .field("range", FilterForms::range);

  private static final Form<Condition.Builder> OTHER =
      new Form<>(Condition::newBuilder)
          .field(
              "is_empty",
              (in, c) -> c.setIsEmpty(in.message(IsEmptyCondition.getDefaultInstance())))
          .field(
              "is_null", (in, c) -> c.setIsNull(in.message(IsNullCondition.getDefaultInstance())))
          .field("has_id", FilterForms::hasId)
          .field("has_vector", (in, c) -> c.getHasVectorBuilder().setHasVector(in.json().text()))
          .field("nested", (in, c) -> c.setNested(in.message(NestedCondition.getDefaultInstance())))
          .oneOf("is_empty", "is_null", "has_id", "has_vector", "nested")
          .unsupported("slice");

  private static final Form<Match.Builder> MATCH =
      new Form<>(Match::newBuilder)
          .field("value", FilterForms::value)
          .field("any", (in, match) -> values(in, match::setKeywords, match::setIntegers))
          .field("except", (in, m) -> values(in, m::setExceptKeywords, m::setExceptIntegers))
          .field("text", (in, match) -> match.setText(in.json().text()))
          .field("text_any", (in, match) -> match.setTextAny(in.json().text()))
          .field("phrase", (in, match) -> match.setPhrase(in.json().text()))
          .field("prefix", (in, match) -> match.setPrefix(in.json().text()))
          .field("substring", (in, m) -> m.mergeFrom(Conditions.substring(in.json().text())))
          .oneOf("value", "any", "except", "text", "text_any", "phrase", "prefix", "substring");

  private static final Form<Bounds> BOUNDS = bounds();

  /** The bounds of a range, which are numbers or times. */
  private record Bounds(Range.Builder numbers, DatetimeRange.Builder times) {}

  private FilterForms() {}

  static void addTo(Forms forms) {
    forms.add(
        Filter.getDefaultInstance(),
        in -> in.within(Limit.FILTER_BYTES, () -> FILTER.read(in).build()));
    forms.add(MATCH);
    forms.add(
        Form.of(MinShould::newBuilder)
            .field("conditions", (in, least) -> conditions(in, least::addConditions))
            .required("conditions"));
    forms.add(Form.of(NestedCondition::newBuilder).required("filter"));
    forms.add(Form.of(GeoBoundingBox::newBuilder).required("top_left", "bottom_right"));
    forms.add(Form.of(GeoRadius::newBuilder).required("center"));
    forms.add(Form.of(GeoPolygon::newBuilder).required("exterior"));
    forms.add(
        new Form<>(GeoLineString::newBuilder)
            .field(
                "points",
                (in, line) ->
                    in.each(() -> line.addPoints(in.message(GeoPoint.getDefaultInstance()))))
            .required("points"));
  }

  private static void conditions(Body in, Consumer<Condition> add) {
    if (in.json().isObject()) {
      add.accept(condition(in));
    } else {
      in.each(() -> add.accept(condition(in)));
    }
  }

  private static Condition condition(Body in) {
    return condition(in, in.firstField());
  }

  /** Reads an object that the caller has entered, and that has {@code any} field or none. */
  static Condition condition(Body in, boolean any) {
    if (!any || FILTER.has(in.name())) {
      return Condition.newBuilder().setFilter(FILTER.readRest(in, any)).build();
    }
    // With a key, is_empty and is_null are flags.
    if (OTHER.has(in.name()) && !in.json().isBool()) {
      return OTHER.readRest(in, true).build();
    }
    return Condition.newBuilder().setField(FIELD.readRest(in, true)).build();
  }

  private static void hasId(Body in, Condition.Builder condition) {
    var ids = condition.getHasIdBuilder();
    in.each(() -> ids.addHasId(ValueForms.id(in)));
  }

  private static void value(Body in, Match.Builder match) {
    JsonIn json = in.json();
    if (json.isBool()) {
      match.setBoolean(json.bool());
    } else if (json.isText()) {
      match.setKeyword(json.text());
    } else if (json.isNumber()) {
      match.setInteger(json.integer(Long.MIN_VALUE, Long.MAX_VALUE));
    } else {
      throw json.wrongType("a string, a whole number, true or false");
    }
  }

  private static void values(
      Body in, Consumer<RepeatedStrings> ofStrings, Consumer<RepeatedIntegers> ofIntegers) {
    RepeatedStrings.Builder strings = RepeatedStrings.newBuilder();
    RepeatedIntegers.Builder integers = RepeatedIntegers.newBuilder();
    JsonIn json = in.json();
    in.each(() -> {
      if (integers.getIntegersCount() > 0 || (json.isNumber() && strings.getStringsCount() == 0)) {
        integers.addIntegers(json.integer(Long.MIN_VALUE, Long.MAX_VALUE));
      } else {
        strings.addStrings(json.text());
      }
    });
    if (integers.getIntegersCount() > 0) {
      ofIntegers.accept(integers.build());
    } else {
      ofStrings.accept(strings.build());
    }
  }

  private static Form<Bounds> bounds() {
    var form = new Form<>(() -> new Bounds(Range.newBuilder(), DatetimeRange.newBuilder()));
    for (String name : List.of("lt", "gt", "gte", "lte")) {
      var number = Range.getDescriptor().findFieldByName(name);
      var time = DatetimeRange.getDescriptor().findFieldByName(name);
      form.field(
          name,
          (in, bounds) -> {
            if (in.json().isText()) {
              bounds.times.setField(time, ValueForms.time(in));
            } else {
              FieldValues.read(in, bounds.numbers, number);
            }
          });
    }
    return form;
  }

  private static void range(Body in, FieldCondition.Builder condition) {
    Bounds bounds = BOUNDS.read(in);
    Range numbers = bounds.numbers.build();
    DatetimeRange times = bounds.times.build();
    if (times.equals(DatetimeRange.getDefaultInstance())) {
      condition.setRange(numbers);
    } else if (numbers.equals(Range.getDefaultInstance())) {
      condition.setDatetimeRange(times);
    } else {
      throw in.invalid("the bounds of a range are all numbers or all times");
    }
  }
}
