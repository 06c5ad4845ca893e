package io.vecraft.qdrant.rest;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.qdrant.client.grpc.Points.Expression;
import io.qdrant.client.grpc.Points.MultExpression;
import io.qdrant.client.grpc.Points.SumExpression;
import io.vecraft.qdrant.Formulas;
import java.util.function.BiConsumer;

/** Reads the expressions of a formula. An object that names no operation is a condition. */
final class FormulaForms {
  private static final Form<Expression.Builder> OPERATIONS = operations();

  private FormulaForms() {}

  static void addTo(Forms forms) {
    forms.add(Expression.getDefaultInstance(), FormulaForms::expression);
    forms.addBare(SumExpression.getDefaultInstance(), MultExpression.getDefaultInstance());
  }

  private static Form<Expression.Builder> operations() {
    Form<Expression.Builder> form =
        Form.of(Expression::newBuilder)
            .without("constant", "variable", "condition")
            .field("acosh", newer(Formulas.ACOSH, Expression.getDefaultInstance()))
            .field("max", newer(Formulas.MAX, SumExpression.getDefaultInstance()))
            .field("min", newer(Formulas.MIN, SumExpression.getDefaultInstance()));
    return form.oneOf(form.names().toArray(String[]::new));
  }

  /** Sets a field that the messages lack, as a newer client of gRPC does. */
  private static BiConsumer<Body, Expression.Builder> newer(int number, Message prototype) {
    return (in, expression) ->
        expression.setUnknownFields(
            UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, in.message(prototype).toByteString())
                .build());
  }

  static Expression expression(Body in) {
    if (in.json().isNumber()) {
      return Expression.newBuilder().setConstant(in.json().number()).build();
    }
    if (in.json().isText()) {
      return Expression.newBuilder().setVariable(in.json().text()).build();
    }
    boolean any = in.firstField();
    return any && OPERATIONS.has(in.name())
        ? OPERATIONS.readRest(in, true).build()
        : Expression.newBuilder().setCondition(FilterForms.condition(in, any)).build();
  }
}
