package io.vecraft.edge.body;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.edge.admin.CollectionParams;
import io.vecraft.edge.call.Checks;
import io.vecraft.journal.api.AutoLayout;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A row of {@link CollectionBody#TABLE}, with the field of the journal's definition that stores it.
 * The two have the same name.
 *
 * @param group the object that it is in, such as {@code index}; empty at the top
 */
public record DefinitionField(String group, Field<CollectionParams> row, FieldDescriptor storedIn) {
  private static final Map<String, String> STORED_UNDER_OTHER_NAMES =
      Map.of(
          "index.m", "hnsw_m",
          "index.ef_construction", "hnsw_ef_construction",
          "embedding", "embedding_json");

  /** Separate, because the table calls {@link #stored} before it is complete. */
  private static final class Rows {
    static final List<DefinitionField> ALL = of("", CollectionBody.TABLE).toList();
  }

  /** All fields, in the order of the table. */
  public static List<DefinitionField> all() {
    return Rows.ALL;
  }

  private static Stream<DefinitionField> of(String group, Table<CollectionParams> table) {
    return table.fields().stream()
        .flatMap(row ->
            row.nested().isPresent()
                ? of(row.name(), row.nested().get())
                : Stream.of(new DefinitionField(group, row, storage(group, row.name()))));
  }

  private static FieldDescriptor storage(String group, String name) {
    String stored = STORED_UNDER_OTHER_NAMES.getOrDefault(Checks.under(group, name), name);
    FieldDescriptor field = CollectionDefinition.getDescriptor().findFieldByName(stored);
    if (field == null) {
      throw new IllegalStateException(
          "CollectionDefinition in record.proto has no field " + stored);
    }
    return field;
  }

  /** The setter of the row at that path. */
  static <V> BiConsumer<CollectionParams, V> stored(String path) {
    return (params, value) ->
        all().stream()
            .filter(field -> field.path().equals(path))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("a collection has no field " + path))
            .set(params, value);
  }

  /**
   * A default is stored as no value. That makes a definition that names it equal to one that does
   * not, and to one from before the field existed.
   */
  private void set(CollectionParams params, Object value) {
    Object typed = typed(value, storedIn);
    if (row.byDefault().filter(byDefault -> typed(byDefault, storedIn).equals(typed)).isPresent()) {
      params.setDefault(storedIn);
    } else {
      params.set(storedIn, typed);
    }
  }

  /** What a change may have, for a message. */
  static String changeableOnes() {
    return Types.either(
        all().stream()
            .filter(field -> field.row.changeable())
            .map(field -> field.storedIn.isMapField() ? field.path() + " additions" : field.path())
            .toList());
  }

  public String name() {
    return row.name();
  }

  /** Such as {@code index.m}. */
  public String path() {
    return Checks.under(group, name());
  }

  /** Whether its value is the text of a JSON object. */
  public boolean isJson() {
    return storedIn.getName().endsWith("_json");
  }

  /** Released clients expect the fields up to the quantization in every description. */
  public boolean isAlwaysDescribed() {
    return storedIn.getNumber() <= CollectionDefinition.QUANTIZATION_FIELD_NUMBER;
  }

  /** Its value in the description of a collection; empty where the description omits it. */
  public Optional<Object> described(CollectionDefinition definition) {
    if (storedIn.getNumber() == CollectionDefinition.LAYOUT_FIELD_NUMBER
        && AutoLayout.isChosen(definition)) {
      // Released clients do not know this value; descriptions have auto_layout instead.
      return Optional.empty();
    }
    if (storedIn.getNumber() == CollectionDefinition.METRIC_FIELD_NUMBER) {
      return Optional.of(Manhattan.releasedMetric(definition));
    }
    if (storedIn.getNumber() == CollectionDefinition.TEXT_REVISION_FIELD_NUMBER) {
      return Optional.of(TextFields.revision(definition));
    }

    // A copy that is created from the description must not get the default text field instead.
    boolean noText =
        storedIn.getNumber() == CollectionDefinition.TEXT_FIELDS_FIELD_NUMBER
            && TextFields.areImplied(definition);
    return isAlwaysDescribed() || noText || definition.getAllFields().containsKey(storedIn)
        ? Optional.of(definition.getField(storedIn))
        : Optional.empty();
  }

  /** The value as that field of a message takes it: their numbers may differ in width. */
  public static Object typed(Object value, FieldDescriptor field) {
    if (!(value instanceof Number number)) {
      return value;
    }
    return switch (field.getJavaType()) {
      case INT -> Math.toIntExact(number.longValue());
      case LONG -> number.longValue();
      case FLOAT -> number.floatValue();
      case DOUBLE -> number.doubleValue();
      default -> throw new IllegalStateException(field.getFullName() + " cannot hold " + value);
    };
  }
}
