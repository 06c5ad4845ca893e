package io.vecraft.qdrant;

import static io.vecraft.coordinator.query.Expressions.constant;
import static io.vecraft.coordinator.query.Expressions.times;
import static io.vecraft.coordinator.query.Expressions.withDefault;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import io.vecraft.coordinator.query.Expressions;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.GeoPoint;
import io.vecraft.index.filter.Quantities;
import io.vecraft.proto.query.Boost;
import io.vecraft.proto.query.Expression;
import io.vecraft.proto.query.Expression.Kind;
import io.vecraft.storage.read.WireFilters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns one of Qdrant's formulas into an expression of the engine. For one thread. */
public final class Formulas {
  // The numbers of three fields of an expression that are newer than the messages. The last two
  // have the form of a sum.
  public static final int ACOSH = 20;
  public static final int MAX = 21;
  public static final int MIN = 22;

  private static final int PARTS_MAX = 1_000;
  private static final int CONDITIONS_MAX = 100;

  /** The tree stays within the nesting that protobuf reads. */
  private static final int LEVELS_MAX = 64;

  private static final int LEVELS_OF_A_DECAY = 7;
  private static final Pattern SCORE = Pattern.compile("\\$score(?:\\[([0-9]{1,9})])?");

  private final Boost.Builder node;
  private final List<Scoring> prefetches;
  private final Function<Common.Filter, Optional<Filter>> filters;
  private final String field;
  private final Map<String, Value> defaults = new HashMap<>();
  private int parts;

  /** For the formula in that field of the request. */
  Formulas(
      Boost.Builder node,
      List<Scoring> prefetches,
      Function<Common.Filter, Optional<Filter>> filters,
      String field) {
    this.node = node;
    this.prefetches = prefetches;
    this.filters = filters;
    this.field = field;
  }

  /** Sets the formula of the node. */
  void compile(Points.Formula formula) {
    formula.getDefaultsMap().forEach((name, value) -> defaults.put(spelling(name), value));
    node.setFormula(expression(formula.getExpression(), 1));
  }

  private Expression expression(Points.Expression e, int level) {
    if (++parts > PARTS_MAX || level > LEVELS_MAX) {
      throw Checks.invalid(
          "a formula has at most %d expressions on %d levels, of which a decay takes %d"
              .formatted(PARTS_MAX, LEVELS_MAX, LEVELS_OF_A_DECAY),
          field);
    }
    return switch (e.getVariantCase()) {
      case CONSTANT -> constant(e.getConstant());
      case VARIABLE -> variable(e.getVariable());
      case CONDITION -> condition(e.getCondition());
      case GEO_DISTANCE -> meters(e.getGeoDistance());
      case DATETIME -> constant(seconds(e.getDatetime()));
      case DATETIME_KEY ->
          input(
              e.getDatetimeKey(),
              path -> Expressions.field(Kind.TIME, path),
              value -> seconds(value.getStringValue()));
      case MULT -> over(Kind.PRODUCT, e.getMult().getMultList(), level);
      case SUM -> over(Kind.SUM, e.getSum().getSumList(), level);
      case DIV -> {
        Points.DivExpression div = e.getDiv();
        Expression quotient = over(Kind.QUOTIENT, List.of(div.getLeft(), div.getRight()), level);
        yield div.hasByZeroDefault() ? withDefault(quotient, div.getByZeroDefault()) : quotient;
      }
      case NEG -> times(-1, expression(e.getNeg(), level + 1));
      case ABS -> over(Kind.ABS, List.of(e.getAbs()), level);
      case SQRT -> over(Kind.SQRT, List.of(e.getSqrt()), level);
      case POW -> over(Kind.POWER, List.of(e.getPow().getBase(), e.getPow().getExponent()), level);
      case EXP -> over(Kind.EXP, List.of(e.getExp()), level);
      case LOG10 -> over(Kind.LOG10, List.of(e.getLog10()), level);
      case LN -> over(Kind.LN, List.of(e.getLn()), level);
      case EXP_DECAY -> decay(e, e.getExpDecay(), level);
      case GAUSS_DECAY -> decay(e, e.getGaussDecay(), level);
      case LIN_DECAY -> decay(e, e.getLinDecay(), level);
      case VARIANT_NOT_SET -> newer(e, level);
    };
  }

  private Expression over(Kind kind, List<Points.Expression> operands, int level) {
    return Expressions.of(
        kind,
        operands.stream()
            .map(operand -> expression(operand, level + 1))
            .toArray(Expression[]::new));
  }

  private Expression newer(Points.Expression e, int level) {
    for (int number : List.of(ACOSH, MAX, MIN)) {
      List<ByteString> given = e.getUnknownFields().getField(number).getLengthDelimitedList();
      if (!given.isEmpty()) {
        return over(
            number == ACOSH ? Kind.ACOSH : number == MAX ? Kind.MAX : Kind.MIN,
            operands(number, given.getLast()),
            level);
      }
    }
    QdrantErrors.refuseUnknown(e);
    throw Checks.invalid("an expression is missing", field);
  }

  private List<Points.Expression> operands(int number, ByteString bytes) {
    try {
      List<Points.Expression> operands =
          number == ACOSH
              ? List.of(Points.Expression.parseFrom(bytes))
              : Points.SumExpression.parseFrom(bytes).getSumList();
      if (operands.isEmpty()) {
        throw Checks.invalid("max and min need at least one operand", field);
      }
      return operands;
    } catch (InvalidProtocolBufferException e) {
      throw Checks.invalid("an expression cannot be read: " + e.getMessage(), field);
    }
  }

  private Expression decay(Points.Expression kind, Points.DecayParamsExpression decay, int level) {
    double midpoint = decay.hasMidpoint() ? decay.getMidpoint() : 0.5;
    double scale = decay.hasScale() ? decay.getScale() : 1;
    boolean inRange =
        kind.hasLinDecay() ? midpoint >= 0 && midpoint <= 1 : midpoint > 0 && midpoint < 1;
    if (!(inRange && scale > 0)) {
      throw Checks.invalid(
          "a decay needs a midpoint between 0 and 1 and a scale above 0, not %s and %s"
              .formatted((float) midpoint, (float) scale),
          field);
    }
    int below = level + LEVELS_OF_A_DECAY;
    Expression x =
        Expressions.distance(
            expression(decay.getX(), below),
            decay.hasTarget() ? expression(decay.getTarget(), below) : constant(0),
            scale);
    if (kind.hasLinDecay()) {
      return Expressions.of(
          Kind.MAX, constant(0), Expressions.of(Kind.SUM, constant(1), times(midpoint - 1, x)));
    }
    return Expressions.of(
        Kind.POWER,
        constant(midpoint),
        kind.hasGaussDecay() ? Expressions.of(Kind.POWER, x, constant(2)) : x);
  }

  private Expression condition(Common.Condition condition) {
    if (node.getConditionsCount() == CONDITIONS_MAX) {
      throw Checks.invalid("a formula has at most " + CONDITIONS_MAX + " conditions", field);
    }
    Filter filter =
        filters.apply(Common.Filter.newBuilder().addMust(condition).build()).orElse(Filter.ALL);
    return Expressions.indexed(
        Kind.CONDITION, node.addConditions(WireFilters.toWire(filter)).getConditionsCount() - 1);
  }

  private Expression variable(String name) {
    if (!isScore(name)) {
      return input(name, path -> Expressions.field(Kind.NUMBER, path), this::number);
    }
    int prefetch = prefetchOf(name);
    double absent = defaultOf(name).map(this::number).orElse(0.0);
    return prefetch < prefetches.size()
        ? withDefault(prefetches.get(prefetch).in(prefetch), absent)
        : constant(absent);
  }

  private Expression meters(Points.GeoDistance distance) {
    if (!distance.hasOrigin()) {
      throw Checks.invalid("geo_distance needs an origin", field);
    }
    try {
      var origin = new GeoPoint(distance.getOrigin().getLat(), distance.getOrigin().getLon());
      return input(
          distance.getTo(),
          path -> Expressions.meters(path, origin),
          value -> origin.metersTo(new GeoPoint(member(value, "lat"), member(value, "lon"))));
    } catch (IllegalArgumentException e) {
      throw Checks.invalid(String.valueOf(e.getMessage()), field);
    }
  }

  private Expression input(
      String key, Function<FieldPath, Expression> reader, Function<Value, Double> ofDefault) {
    Expression input = reader.apply(PayloadPath.parse(key, field).field());
    return defaultOf(key).map(value -> withDefault(input, ofDefault.apply(value))).orElse(input);
  }

  private Optional<Value> defaultOf(String name) {
    return Optional.ofNullable(defaults.get(spelling(name))).filter(value -> !value.hasNullValue());
  }

  /** One text for all spellings of a variable. */
  private String spelling(String name) {
    return isScore(name) ? "$score" + prefetchOf(name) : PayloadPath.parse(name, field).toString();
  }

  private static boolean isScore(String name) {
    return name.startsWith("$score");
  }

  private int prefetchOf(String name) {
    Matcher score = SCORE.matcher(name);
    if (!score.matches()) {
      throw Checks.invalid(
          "a score is named $score or $score[N], not " + JsonIn.shown(name), field);
    }
    return score.group(1) == null ? 0 : Integer.parseInt(score.group(1));
  }

  private double seconds(String time) {
    return Quantities.seconds(Times.instant(Times.parse(time, field), field));
  }

  private double member(Value place, String name) {
    return number(place.getStructValue().getFieldsOrDefault(name, Value.getDefaultInstance()));
  }

  private double number(Value value) {
    if (!value.hasIntegerValue() && !value.hasDoubleValue()) {
      throw Checks.invalid(
          "defaults needs a number for a variable, and lat and lon for a place", field);
    }
    return value.hasIntegerValue() ? (double) value.getIntegerValue() : value.getDoubleValue();
  }
}
