package io.vecraft.program.imports.engine;

import io.vecraft.index.filter.FieldType;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.SchemaValidator;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.ImportException;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.RecordSource;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Fields that an import adds to the schema of an existing collection. A declared type stays, so it
 * is declared only when the stored records and those of the file have it.
 *
 * @param fields types by name, as the server takes them
 */
record SchemaAdditions(Map<String, String> fields) {

  boolean isEmpty() {
    return fields.isEmpty();
  }

  /** The types that are known; the server refuses others. */
  Map<String, FieldType> types() {
    Map<String, FieldType> types = new HashMap<>();
    fields.forEach((field, type) -> FieldType.of(type).ifPresent(t -> types.put(field, t)));
    return types;
  }

  /** The types of the fields of a collection, once it has these too. */
  Map<String, FieldType> typesIn(ImportTarget target) {
    Map<String, FieldType> types = target.types();
    types.putAll(types());
    return types;
  }

  /**
   * Refuses a type that the stored records do not have.
   *
   * @throws UsageException names the option and what the records hold
   */
  void requireStored(ImportTarget target) {
    if (isEmpty()) {
      return;
    }
    Map<String, FieldType> stored = target.storedTypes();
    types()
        .forEach((field, type) -> {
          FieldType has = stored.getOrDefault(field, valueOf(type));
          if (has != valueOf(type)) {
            throw new UsageException(
                "--schema %s=%s: records of %s have %s in %s; leave the option out or name a new --collection"
                    .formatted(field, type.text(), target.name(), named(has), field));
          }
        });
  }

  /** How stored records show a value of the type. */
  private static FieldType valueOf(FieldType type) {
    return switch (type) {
      case KEYWORD, DATETIME -> FieldType.KEYWORD;
      case INTEGER, FLOAT -> FieldType.FLOAT;
      case BOOL -> FieldType.BOOL;
    };
  }

  private static String named(FieldType stored) {
    return switch (stored) {
      case KEYWORD, DATETIME -> "texts";
      case INTEGER, FLOAT -> "numbers";
      case BOOL -> "booleans";
    };
  }

  /**
   * Refuses a type that a record of the file does not have.
   *
   * @throws ImportException names the record
   */
  void requireRecords(Path file, RecordSource source, ImportDisplay display) {
    Map<String, String> known =
        types().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, type -> type.getValue().text()));
    SchemaValidator validator = SchemaValidator.of(MetadataSchema.of(known));
    try (ImportDisplay.Counter checked = display.count("records checked", source.total())) {
      while (source.hasNext()) {
        checked.add(1);
        require(validator, file, source.next(), display);
      }
    }
  }

  private static void require(
      SchemaValidator validator, Path file, ImportRecord record, ImportDisplay display) {
    try {
      validator.check(record.metadataJson());
    } catch (MetadataException e) {
      throw new ImportException(
          "%s: %s (id %s): %s"
              .formatted(file, record.place(), display.printable(record.id()), e.getMessage()),
          e);
    }
  }

  /** As the option has them: {@code year=integer,zip=keyword}. */
  @Override
  public String toString() {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + field.getValue())
        .collect(Collectors.joining(","));
  }
}
