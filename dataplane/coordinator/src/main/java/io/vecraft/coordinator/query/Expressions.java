package io.vecraft.coordinator.query;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.GeoPoint;
import io.vecraft.proto.query.Expression;
import io.vecraft.proto.query.Expression.Kind;
import io.vecraft.storage.read.WireFilters;
import java.util.List;

/** Builds the expressions of a boost node. */
public final class Expressions {
  public static final Expression EACH = of(Kind.EACH);

  private Expressions() {}

  public static Expression of(Kind kind, Expression... operands) {
    return Expression.newBuilder().setKind(kind).addAllOperands(List.of(operands)).build();
  }

  public static Expression constant(double value) {
    return Expression.newBuilder().setValue(value).build();
  }

  /** A condition, or the score or the distance in a node. */
  public static Expression indexed(Kind kind, int index) {
    return Expression.newBuilder().setKind(kind).setIndex(index).build();
  }

  /** The numbers or the times of a field. */
  public static Expression field(Kind kind, FieldPath field) {
    return Expression.newBuilder()
        .setKind(kind)
        .addAllField(field.keys())
        .addAllSteps(WireFilters.steps(field))
        .build();
  }

  public static Expression meters(FieldPath field, GeoPoint origin) {
    return field(Kind.METERS, field).toBuilder().setLat(origin.lat()).setLon(origin.lon()).build();
  }

  public static Expression withDefault(Expression expression, double value) {
    return expression.toBuilder().setValue(value).build();
  }

  public static Expression times(double factor, Expression x) {
    return of(Kind.PRODUCT, constant(factor), x);
  }

  /** |x - target| / scale. */
  public static Expression distance(Expression x, Expression target, double scale) {
    return times(1 / scale, of(Kind.ABS, of(Kind.SUM, x, times(-1, target))));
  }
}
