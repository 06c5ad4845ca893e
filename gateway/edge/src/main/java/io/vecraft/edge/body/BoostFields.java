package io.vecraft.edge.body;

import static io.vecraft.coordinator.query.Expressions.EACH;
import static io.vecraft.coordinator.query.Expressions.constant;
import static io.vecraft.coordinator.query.Expressions.distance;
import static io.vecraft.coordinator.query.Expressions.times;

import io.vecraft.coordinator.query.Expressions;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterTime;
import io.vecraft.index.filter.GeoPoint;
import io.vecraft.index.filter.Quantities;
import io.vecraft.proto.query.Boost;
import io.vecraft.proto.query.Expression;
import io.vecraft.proto.query.Expression.Kind;
import io.vecraft.storage.read.WireFilters;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One boost while it is read. It becomes the expression of a factor, for the coordinator. */
public final class BoostFields {
  /** The product of all factors fits a float. */
  private static final int WEIGHT_MAX = 1_000;

  private static final Pattern WITH_UNIT =
      Pattern.compile("([0-9]{1,15}(?:\\.[0-9]{1,15})?) ?([a-z]+)");
  private static final Map<String, Integer> SECONDS =
      Map.of("s", 1, "m", 60, "h", 3_600, "d", 86_400, "w", 604_800);
  private static final Map<String, Integer> METERS = Map.of("m", 1, "km", 1_000);
  private static final Type<Double> NUMBER =
      Type.of(Schemas.of("type", "number"), (in, bodies) -> in.anyNumber().doubleValue());

  private static final Table<double[]> PLACE =
      new Table<double[]>("Place")
          .field("lat", NUMBER, (p, v) -> p[0] = v, "Degrees north")
          .needs("lat")
          .field("lon", NUMBER, (p, v) -> p[1] = v, "Degrees east")
          .needs("lon");

  private static final Table<BoostFields> TABLE =
      new Table<BoostFields>("Boost")
          .about(
              "Multiplies a score by 1 + weight * signal; it has either field and half, or filters")
          .oneOf("field", "filters")
          .field(
              "field",
              PageFields.WITH_STEPS,
              (f, v) -> f.field = FieldPath.withSteps(v),
              "A field with times, numbers or places")
          .custom(
              "near",
              Shapes.anyForm(NUMBER.schema(), Types.STRING.schema(), Schemas.ref(PLACE)),
              (in, b, f) -> f.near = near(in, b),
              "The number, time or place with the signal 1; when absent, now for a time, and larger numbers are better")
          .custom(
              "half",
              Shapes.anyForm(NUMBER.schema(), Types.STRING.schema()),
              (in, b, f) -> f.half = in.isText() ? in.text() : in.anyNumber(),
              "Where the signal is 0.5: a number, a duration such as 30d, or a length such as 5km")
          .field(
              "filters",
              Types.FILTER,
              (f, v) -> f.filter = v,
              "The signal is 1 for records that match")
          .field(
              "weight",
              NUMBER
                  .describedAs(
                      Schemas.of("type", "number", "exclusiveMinimum", -1, "maximum", WEIGHT_MAX))
                  .documentedDefault(1),
              (f, v) -> f.weight = v,
              "Above -1; a negative one demotes");

  /** A list of boosts, as a node without its source. */
  static final Type<Boost> LIST =
      Type.of(
          Shapes.array(Schemas.ref(TABLE), QueryLimits.BOOSTS_MAX),
          (in, bodies) -> {
            var node = Boost.newBuilder();
            Shapes.each(
                in,
                QueryLimits.BOOSTS_MAX,
                "boosts",
                () -> TABLE.read(in, bodies, new BoostFields(in.path())).addTo(node));
            return node.build();
          });

  private final String path;
  private @Nullable FieldPath field;
  private @Nullable Object near;
  private @Nullable Object half;
  private @Nullable Filter filter;
  private double weight = 1;

  private BoostFields(String path) {
    this.path = path;
  }

  /** Reads an object that has only the field {@code boost} of a search. */
  public static void read(Bodies bodies, byte[] json, SearchParams params) {
    params.boost(new SearchBody(bodies).read(json).boost());
  }

  private static Object near(JsonIn in, Bodies bodies) {
    if (in.isObject()) {
      double[] place = PLACE.read(in, bodies, new double[2]);
      try {
        return new GeoPoint(place[0], place[1]);
      } catch (IllegalArgumentException e) {
        throw Checks.invalid(String.valueOf(e.getMessage()), in.path());
      }
    }
    return in.isText()
        ? FilterTime.parse(in.text())
            .orElseThrow(() ->
                Checks.invalid(
                    "a time such as 2026-03-01T12:00:00Z, a number or a place is needed; for now, leave it out",
                    in.path()))
        : in.anyNumber();
  }

  private void addTo(Boost.Builder node) {
    if (weight <= -1 || weight > WEIGHT_MAX) {
      throw Checks.invalid(
          "the weight is %s; it must be above -1 and at most %d".formatted(weight, WEIGHT_MAX),
          path + ".weight");
    }
    Expression signal;
    if (filter != null && field == null && near == null && half == null) {
      signal = Expressions.indexed(Kind.CONDITION, node.getConditionsCount());
      node.addConditions(WireFilters.toWire(filter));
    } else if (filter == null && field != null && half != null) {
      signal = signal(field);
    } else {
      throw Checks.invalid("a boost has either field and half, or filters", path);
    }
    node.addFactors(Expressions.of(Kind.SUM, constant(1), times(weight, signal)));
  }

  private Expression signal(FieldPath of) {
    if (near instanceof GeoPoint origin) {
      return decay(
          Expressions.meters(of, origin),
          constant(0),
          half(METERS, "a length with the unit m or km, such as 5km"));
    }
    if (near instanceof Instant || (near == null && half instanceof String)) {
      return decay(
          Expressions.field(Kind.TIME, of),
          near instanceof Instant time
              ? constant(Quantities.seconds(time))
              : Expressions.of(Kind.NOW),
          half(
              SECONDS,
              "a duration with the unit s, m, h, d or w, such as 30d; a length needs a place in near"));
    }
    double scale = positive(half instanceof Number number ? number.doubleValue() : 0, "a number");
    Expression numbers = Expressions.field(Kind.NUMBER, of);
    if (near instanceof Number target) {
      return decay(numbers, constant(target.doubleValue()), scale);
    }
    Expression x = Expressions.of(Kind.MAX, EACH, constant(0));
    return Expressions.of(
        Kind.BEST,
        numbers,
        Expressions.of(Kind.QUOTIENT, x, Expressions.of(Kind.SUM, x, constant(scale))));
  }

  private static Expression decay(Expression input, Expression target, double half) {
    return Expressions.of(
        Kind.BEST, input, Expressions.of(Kind.POWER, constant(0.5), distance(EACH, target, half)));
  }

  private double half(Map<String, Integer> units, String wanted) {
    Matcher parts = WITH_UNIT.matcher(String.valueOf(half));
    return positive(
        parts.matches()
            ? Double.parseDouble(parts.group(1)) * units.getOrDefault(parts.group(2), 0)
            : 0,
        wanted);
  }

  private double positive(double value, String wanted) {
    if (value <= 0) {
      throw Checks.invalid("half must be above 0, and " + wanted, path + ".half");
    }
    return value;
  }
}
