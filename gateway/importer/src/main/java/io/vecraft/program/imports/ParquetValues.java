package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.row.PqList;
import dev.hardwood.row.PqMap;
import dev.hardwood.row.PqStruct;
import dev.hardwood.schema.SchemaNode;
import dev.hardwood.schema.SchemaNode.GroupNode;
import dev.hardwood.schema.SchemaNode.PrimitiveNode;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The values of a Parquet file as JSON. They are read together with their node of the schema,
 * because the library returns unsigned integers as signed ones.
 *
 * <p>The Python client stores the columns of a table in the same forms.
 */
final class ParquetValues {
  private ParquetValues() {}

  /** A value of a type that JSON has no form for; the message is the type. */
  static final class UnknownTypeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownTypeException(SchemaNode node) {
      super(
          String.valueOf(
              switch (node) {
                case PrimitiveNode leaf -> leaf.logicalType();
                case GroupNode group -> group.logicalType();
              }));
    }
  }

  /**
   * The value as JSON.
   *
   * @throws UnknownTypeException for intervals, variants and the like
   */
  static JsonNode json(@Nullable Object value, SchemaNode node) {
    return switch (value) {
      case null -> NullNode.getInstance();
      case String text -> TextNode.valueOf(text);
      case Boolean bool -> BooleanNode.valueOf(bool);
      case Float number -> Numbers.of(number.floatValue());
      case Double number -> Numbers.of(number.doubleValue());
      case BigDecimal number ->
          // Warehouses write their integers, ids included, as decimals without a fraction.
          number.scale() == 0
              ? BigIntegerNode.valueOf(number.toBigInteger())
              : DecimalNode.valueOf(number);
      case Integer number when isUnsigned(node) -> LongNode.valueOf(Integer.toUnsignedLong(number));
      case Long number when isUnsigned(node) -> Numbers.unsigned(number);
      case Number number -> LongNode.valueOf(number.longValue());
      case Instant time -> TextNode.valueOf(time.toString());
      case LocalDateTime time -> TextNode.valueOf(time.toInstant(ZoneOffset.UTC).toString());
      case LocalDate day -> TextNode.valueOf(day.toString());
      case LocalTime time -> TextNode.valueOf(Times.ofDay(time));
      case UUID uuid -> TextNode.valueOf(uuid.toString());
      case byte[] bytes -> text(bytes);
      case PqList list -> array(list, element(node));
      case PqStruct struct -> object(struct, node);
      case PqMap map when node instanceof GroupNode group && group.isMap() -> object(map, group);
      default -> throw new UnknownTypeException(node);
    };
  }

  /** The node of the elements of a list. In old files the repeated node itself is that node. */
  static SchemaNode element(SchemaNode list) {
    SchemaNode element = list instanceof GroupNode group ? group.getListElement() : null;
    return element == null ? list : element;
  }

  static boolean isUnsigned(SchemaNode node) {
    return switch (node) {
      case PrimitiveNode leaf ->
          leaf.logicalType() instanceof LogicalType.IntType type && !type.isSigned();
      // Lists of lists in old files have a group around their numbers.
      case GroupNode group -> group.children().size() == 1 && isUnsigned(group.children().get(0));
    };
  }

  static boolean isByte(SchemaNode node) {
    return node instanceof PrimitiveNode leaf
        && leaf.logicalType() instanceof LogicalType.IntType type
        && !type.isSigned()
        && type.bitWidth() == Byte.SIZE;
  }

  static boolean isFloat(SchemaNode node) {
    return node instanceof PrimitiveNode leaf
        && (leaf.type() == PhysicalType.FLOAT
            || leaf.type() == PhysicalType.DOUBLE
            || leaf.logicalType() instanceof LogicalType.Float16Type);
  }

  /** Whether the node, or one in it, holds bytes that are not declared as text. */
  static boolean hasBytes(SchemaNode node) {
    return switch (node) {
      case PrimitiveNode leaf ->
          switch (leaf.logicalType()) {
            case null ->
                leaf.type() == PhysicalType.BYTE_ARRAY
                    || leaf.type() == PhysicalType.FIXED_LEN_BYTE_ARRAY;
            case LogicalType.BsonType _, LogicalType.GeometryType _, LogicalType.GeographyType _ ->
                true;
            default -> false;
          };
      case GroupNode group ->
          !group.isVariant() && group.children().stream().anyMatch(ParquetValues::hasBytes);
    };
  }

  /**
   * Whether the node holds a map of structs whose first field nests two lists or maps. The library
   * looks at the wrong value to see if such a struct is null, and so loses some.
   */
  static boolean isMisread(SchemaNode node) {
    if (!(node instanceof GroupNode group)) {
      return false;
    }
    if (group.getMapValue() instanceof GroupNode value && value.isStruct()) {
      SchemaNode leaf = value;
      while (leaf instanceof GroupNode inner && !inner.children().isEmpty()) {
        leaf = inner.children().getFirst();
      }
      if (leaf.maxRepetitionLevel() - value.maxRepetitionLevel() > 1) {
        return true;
      }
    }
    return group.children().stream().anyMatch(ParquetValues::isMisread);
  }

  private static ArrayNode array(PqList list, SchemaNode element) {
    ArrayNode array = JsonNodeFactory.instance.arrayNode(list.size());
    for (int i = 0; i < list.size(); i++) {
      array.add(list.isNull(i) ? NullNode.getInstance() : json(list.get(i), element));
    }
    return array;
  }

  private static ObjectNode object(PqStruct struct, SchemaNode node) {
    List<SchemaNode> fields = node instanceof GroupNode group ? group.children() : List.of();
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < struct.getFieldCount(); i++) {
      if (!struct.isNull(i)) {
        object.set(struct.getFieldName(i), json(struct.getValue(i), fields.get(i)));
      }
    }
    return object;
  }

  private static ObjectNode object(PqMap map, GroupNode node) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (PqMap.Entry entry : map.getEntries()) {
      if (node.getMapKey() instanceof GroupNode) {
        throw new UnknownTypeException(node);
      }
      object.set(
          json(entry.getKey(), node.getMapKey()).asText(),
          json(value(entry, node.getMapValue()), node.getMapValue()));
    }
    return object;
  }

  /** The general getter of the library misjudges whether a list of lists is null. */
  private static @Nullable Object value(PqMap.Entry entry, SchemaNode node) {
    return switch (node) {
      case GroupNode group when group.isList() -> entry.getListValue();
      case GroupNode group when group.isMap() -> entry.getMapValue();
      case null, default -> entry.getValue();
    };
  }

  private static JsonNode text(byte[] bytes) {
    try {
      return TextNode.valueOf(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      return TextNode.valueOf(Base64.getEncoder().encodeToString(bytes));
    }
  }
}
