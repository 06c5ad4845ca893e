package io.vecraft.coordinator;

import static io.vecraft.index.filter.FilterLimits.TERMS_MAX;

import com.google.common.base.Ascii;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.index.filter.Declarations;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldType;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterException;
import io.vecraft.index.filter.TypedFilter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.TextField;
import io.vecraft.storage.read.FilterWords;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A filter as the definition of its collection reads it. Made once for each request, before the
 * filter goes to the shards, so that every replica evaluates the same one.
 *
 * @param filter what the shards are asked
 * @param warnings operands of another type than their field's, and words in fields without an index
 * @param undeclared the fields that only the records can confirm, by {@link MissingFields}
 */
public record CheckedFilter(
    Optional<Filter> filter, List<Warning> warnings, List<NamedField> undeclared) {
  /** The field of requests that has the filter. */
  public static final String FIELD = "filters";

  private static final CheckedFilter NONE =
      new CheckedFilter(Optional.empty(), List.of(), List.of());

  /**
   * Reads a filter.
   *
   * @throws VecraftException {@code invalid_filter} when a datetime field is compared with a text
   *     that is no time, a condition has too many terms, or a vector is not defined
   */
  public static CheckedFilter of(Optional<Filter> filter, CollectionState collection) {
    if (filter.isEmpty()) {
      return NONE;
    }
    var declared = new Declared(collection.getDefinition());
    try {
      TypedFilter typed = TypedFilter.of(filter.get(), declared);
      return new CheckedFilter(
          Optional.of(typed.filter()),
          Stream.concat(
                  typed.remarks().stream()
                      .map(remark -> new Warning(Warning.OPERAND_TYPE, FIELD, remark)),
                  declared.unindexed.stream()
                      .limit(TypedFilter.REMARKS_MAX)
                      .map(CheckedFilter::notIndexed))
              .toList(),
          NamedField.in(filter.get())
              .distinct()
              .filter(field -> !declared.has(field.name()))
              .toList());
    } catch (FilterException e) {
      throw new VecraftException(ErrorCode.INVALID_FILTER, e.reason(), FIELD);
    }
  }

  private static Warning notIndexed(FieldPath field) {
    return new Warning(
        Warning.FIELD_NOT_INDEXED,
        FIELD,
        ("field %s is no text field, so the filter analyses the text of each record: add it to the"
                + " text_fields of the collection")
            .formatted(shortened(field.toString())));
  }

  private static String shortened(String name) {
    return Ascii.truncate(name, 64, "...");
  }

  /** Reads a definition, which has each field in its one text form. */
  private static final class Declared implements Declarations {
    private final CollectionDefinition definition;
    private final Set<FieldPath> unindexed = new LinkedHashSet<>();

    Declared(CollectionDefinition definition) {
      this.definition = definition;
    }

    boolean has(String field) {
      return definition.containsSchema(field) || definition.containsIndexes(field);
    }

    @Override
    public Optional<FieldType> type(FieldPath field) {
      return Optional.ofNullable(definition.getSchemaMap().get(field.toString()))
          .flatMap(FieldType::of);
    }

    @Override
    public Filter.Words analysed(Filter.Words words, boolean ofRecord) {
      FieldPath field = words.field();
      TextField text = ofRecord ? definition.getTextFieldsMap().get(field.toString()) : null;
      if (text == null && ofRecord) {
        unindexed.add(field);
      }
      var analysed =
          new Filter.Words(
              field,
              words.match(),
              words.words(),
              text == null ? "" : text.getLanguage(),
              TextFields.revision(definition));
      int terms = FilterWords.of(analysed).size();
      if (terms > TERMS_MAX) {
        throw new FilterException(
            "the words for field %s have %d terms, at most %d are allowed"
                .formatted(shortened(field.toString()), terms, TERMS_MAX),
            "");
      }
      return analysed;
    }

    @Override
    public String storedVector(String name) {
      if (Embedding.pendingColumn(name).isPresent()) {
        return name;
      }
      if (!name.isEmpty() && !Embedding.storedVectors(definition).containsKey(name)) {
        throw new FilterException(
            "collection %s has no vector named \"%s\"; its named vectors are %s"
                .formatted(
                    definition.getName(),
                    shortened(name),
                    new TreeSet<>(definition.getVectorsMap().keySet())),
            "");
      }
      return Embedding.storedName(name, definition);
    }
  }
}
