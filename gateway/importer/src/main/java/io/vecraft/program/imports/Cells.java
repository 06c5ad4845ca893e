package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.index.filter.FieldType;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;

/** Makes values of cells, as the declared type of their column asks for. */
final class Cells {
  private static final Map<String, Boolean> BOOLS =
      Map.of(
          "true", true, "false", false, "1", true, "0", false, "1.0", true, "0.0", false, "yes",
          true, "no", false, "t", true, "f", false);

  private final Times times;

  Cells(Times times) {
    this.times = times;
  }

  /**
   * The value of a cell that is not missing; empty when it is not of the type.
   *
   * @param mark between a number and its decimals
   */
  Optional<JsonNode> read(FieldType type, String cell, char mark) {
    String value = cell.strip();
    return switch (type) {
      case KEYWORD -> Optional.of(TextNode.valueOf(cell));
      case BOOL ->
          Optional.ofNullable(BOOLS.get(FieldNames.lower(value))).map(BooleanNode::valueOf);
      case DATETIME -> times.read(value).map(TextNode::valueOf);
      case FLOAT -> DecimalMark.read(value, mark).map(DecimalNode::valueOf);
      case INTEGER ->
          DecimalMark.read(value, mark).flatMap(Cells::integer).map(DecimalNode::valueOf);
    };
  }

  /** The refusal of a value that is not of the declared type; {@code where} names its row. */
  static ImportException refused(String where, String field, String cell, FieldType type) {
    return new ImportException(
        "%s: %s is '%s', declared %s; expected %s"
            .formatted(where, field, Vectors.shortened(cell), type.text(), expected(type)));
  }

  private static String expected(FieldType type) {
    return switch (type) {
      case KEYWORD -> "a text";
      case BOOL -> "true or false";
      case DATETIME -> Times.EXPECTED + "; for another form use --date-format, such as dd.MM.yyyy";
      case FLOAT -> "a number such as 1234.5";
      case INTEGER -> "an integer such as 1234";
    };
  }

  private static Optional<BigDecimal> integer(BigDecimal number) {
    if (number.signum() != 0 && number.stripTrailingZeros().scale() > 0
        || number.precision() - number.scale() > 19) {
      return Optional.empty();
    }
    return Optional.of(number.setScale(0));
  }
}
