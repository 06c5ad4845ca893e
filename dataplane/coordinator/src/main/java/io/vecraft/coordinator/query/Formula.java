package io.vecraft.coordinator.query;

import io.vecraft.common.error.Warning;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.GeoPoint;
import io.vecraft.index.filter.Quantities;
import io.vecraft.proto.query.Expression;
import io.vecraft.proto.query.Expression.Kind;
import io.vecraft.storage.read.WireFilters;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;

/**
 * An {@link Expression} that is ready to run. StrictMath gives the same bits in every process, so
 * that pages join. For one thread.
 */
final class Formula {
  /**
   * What is known of one candidate.
   *
   * @param lists the hits of each node below
   * @param matching the ids that meet each condition
   */
  record Row(
      String id, byte[] metadata, List<Map<String, Candidate>> lists, List<Set<String>> matching) {}

  private interface Term {
    double of(Row row);
  }

  private final Place place;
  private final Rounds rounds;
  private final Set<FieldPath> fields = new LinkedHashSet<>();
  private final Set<Integer> conditions = new TreeSet<>();
  private final Term root;
  private double each;
  private boolean metFit;
  private Optional<Expression> unfit = Optional.empty();

  Formula(Expression expression, Place place, Rounds rounds) {
    this.place = place;
    this.rounds = rounds;
    this.root = term(expression);
  }

  Place place() {
    return place;
  }

  /** Those that it reads. */
  Set<FieldPath> fields() {
    return fields;
  }

  /** The positions of those that it tests. */
  Set<Integer> conditions() {
    return conditions;
  }

  double of(Row row) {
    return root.of(row);
  }

  /** Warns if the candidates had values, but none that it could use. */
  void warnOfTypes(TreeState tree) {
    unfit
        .filter(_ -> !metFit)
        .ifPresent(input ->
            tree.warn(
                Warning.OPERAND_TYPE,
                place,
                "no candidate has %s, so this boost changes nothing".formatted(wanted(input))));
  }

  private Term term(Expression e) {
    return switch (e.getKind()) {
      case CONSTANT -> _ -> e.getValue();
      case NOW -> {
        double now = Quantities.seconds(rounds.now());
        yield _ -> now;
      }
      case CONDITION -> {
        conditions.add(e.getIndex());
        yield row -> row.matching().get(e.getIndex()).contains(row.id()) ? 1 : 0;
      }
      case SCORE, DISTANCE, NUMBER, TIME, METERS -> single(e);
      case BEST -> best(e);
      case EACH -> _ -> each;
      case SUM -> fold(e, 0, Double::sum);
      case PRODUCT -> fold(e, 1, (a, b) -> a * b);
      case MAX -> fold(e, Double.NEGATIVE_INFINITY, Math::max);
      case MIN -> fold(e, Double.POSITIVE_INFINITY, Math::min);
      case ABS -> fold(e, 0, (_, x) -> Math.abs(x));
      case QUOTIENT -> quotient(e);
      case POWER -> {
        Term base = term(e.getOperands(0));
        Term exponent = term(e.getOperands(1));
        yield row -> finite(StrictMath.pow(base.of(row), exponent.of(row)), "pow", row);
      }
      case SQRT -> function(e, Math::sqrt);
      case EXP -> function(e, StrictMath::exp);
      case LOG10 -> function(e, StrictMath::log10);
      case LN -> function(e, StrictMath::log);
      case ACOSH -> function(e, x -> StrictMath.log(x + Math.sqrt(x - 1) * Math.sqrt(x + 1)));
      case UNRECOGNIZED -> throw place.invalid("this release does not know the expression");
    };
  }

  private Function<Row, List<Double>> values(Expression input) {
    if (input.getKind() == Kind.SCORE || input.getKind() == Kind.DISTANCE) {
      return row -> {
        Candidate hit = row.lists().get(input.getIndex()).get(row.id());
        return hit == null
            ? List.of()
            : List.of((double) (input.getKind() == Kind.SCORE ? hit.score() : hit.distance()));
      };
    }
    FieldPath field = fieldOf(input);
    fields.add(field);
    Function<byte[], List<Double>> reader =
        switch (input.getKind()) {
          case TIME -> Quantities.times(field);
          case METERS -> Quantities.meters(field, new GeoPoint(input.getLat(), input.getLon()));
          default -> Quantities.numbers(field);
        };
    return reader.compose(Row::metadata);
  }

  private static FieldPath fieldOf(Expression input) {
    return WireFilters.field(input.getFieldList(), input.getStepsList());
  }

  private static String wanted(Expression input) {
    String noun =
        switch (input.getKind()) {
          case TIME -> "time such as 2026-03-01T12:00:00Z";
          case METERS -> "place with lat and lon";
          default -> "number";
        };
    return "a " + noun + " in field " + fieldOf(input);
  }

  private Term single(Expression input) {
    Function<Row, List<Double>> reader = values(input);
    return row -> {
      List<Double> values = reader.apply(row);
      if (values.isEmpty() && input.hasValue()) {
        return input.getValue();
      }
      if (values.size() == 1 && !values.getFirst().isNaN()) {
        return values.getFirst();
      }
      String found =
          values.isEmpty()
              ? "none, and defaults has none"
              : values.size() > 1 ? "several values" : "another type";
      throw place.invalid(
          "the formula needs %s; record %s has %s".formatted(wanted(input), row.id(), found));
    };
  }

  private Term best(Expression e) {
    Function<Row, List<Double>> reader = values(e.getOperands(0));
    Term body = term(e.getOperands(1));
    return row -> {
      double best = Double.NEGATIVE_INFINITY;
      for (double value : reader.apply(row)) {
        if (Double.isFinite(value)) {
          metFit = true;
          each = value;
          best = Math.max(best, body.of(row));
        } else {
          unfit = Optional.of(e.getOperands(0));
        }
      }
      return best == Double.NEGATIVE_INFINITY ? e.getValue() : best;
    };
  }

  private Term fold(Expression e, double identity, DoubleBinaryOperator operator) {
    Term[] operands = e.getOperandsList().stream().map(this::term).toArray(Term[]::new);
    // A condition in a product guards the operands after it, which may fail.
    boolean endsAtZero = e.getKind() == Kind.PRODUCT;
    return row -> {
      double result = identity;
      for (Term operand : operands) {
        double value = operand.of(row);
        if (endsAtZero && value == 0) {
          return 0;
        }
        result = operator.applyAsDouble(result, value);
      }
      return result;
    };
  }

  private Term quotient(Expression e) {
    Term left = term(e.getOperands(0));
    Term right = term(e.getOperands(1));
    return row -> {
      double dividend = left.of(row);
      if (dividend == 0) {
        return 0;
      }
      double divisor = right.of(row);
      return divisor == 0 && e.hasValue() ? e.getValue() : finite(dividend / divisor, "div", row);
    };
  }

  private Term function(Expression e, DoubleUnaryOperator function) {
    Term operand = term(e.getOperands(0));
    String name = e.getKind().name().toLowerCase(Locale.ROOT);
    return row -> finite(function.applyAsDouble(operand.of(row)), name, row);
  }

  /** Returns the result of an operation, or refuses the query. */
  double finite(double result, String operation, Row row) {
    if (!Double.isFinite(result)) {
      throw place.invalid(
          "%s produced a non-finite number for record %s".formatted(operation, row.id()));
    }
    return result;
  }
}
