package io.vecraft.coordinator.admin;

import static io.vecraft.coordinator.admin.CollectionAdmin.TEXT_FIELDS_MAX;
import static io.vecraft.coordinator.admin.CollectionAdmin.TTL_S_MAX;
import static io.vecraft.coordinator.admin.CollectionAdmin.VECTORS_MAX;
import static io.vecraft.coordinator.admin.CollectionAdmin.WEIGHT_MAX;
import static io.vecraft.coordinator.admin.DefinitionRules.invalid;
import static io.vecraft.coordinator.admin.DefinitionRules.oneOf;
import static io.vecraft.coordinator.admin.DefinitionRules.range;

import com.google.common.collect.Sets;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.text.Analysis;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Expiry;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.journal.VectorDefinition;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The part of {@link DefinitionRules} about text fields, named vectors and expiry.
 *
 * <p>In a request, a setting without a value is omitted, and a default may be written out: the
 * weight 1, the language {@value #DEFAULT_LANGUAGE}, the kind {@value #DENSE}, the weighting
 * {@value #UNWEIGHTED}. In a stored definition these have no value.
 */
final class SearchRules {
  private static final int WINDOW_MIN = 16;
  private static final int WINDOW_DEFAULT = 256;
  private static final int NAME_BYTES_MAX = 255;
  private static final String DEFAULT_LANGUAGE = "english";
  private static final String DENSE = "dense";
  private static final String SPARSE = "sparse";
  private static final String UNWEIGHTED = "none";
  private static final String KEYWORD = "keyword";
  private static final String DATETIME = "datetime";

  private SearchRules() {}

  /** A new definition that names no text fields, with the default one if it is due. */
  static CollectionDefinition withDefaultText(CollectionDefinition definition) {
    boolean holdsText = definition.getSchemaOrDefault(TextFields.DEFAULT, KEYWORD).equals(KEYWORD);
    return TextFields.areImplied(definition) && holdsText
        ? definition.toBuilder()
            .putTextFields(TextFields.DEFAULT, TextField.getDefaultInstance())
            .build()
        : definition;
  }

  /** A new definition with passages expects long texts, whose words rank better by window. */
  static CollectionDefinition withDefaultWindow(CollectionDefinition definition) {
    TextField text = definition.getTextFieldsMap().get(TextFields.DEFAULT);
    return text == null || text.hasWindow() || !definition.getEmbeddingColumn().getPassages()
        ? definition
        : definition.toBuilder()
            .putTextFields(TextFields.DEFAULT, text.toBuilder().setWindow(WINDOW_DEFAULT).build())
            .build();
  }

  /** Checks the three parts, and brings them into their stored form. */
  static void complete(CollectionDefinition.Builder d) {
    if (d.getDimension() == 0 && !d.getMetric().equals("cosine")) {
      throw invalid(
          "dimension",
          "the metric %s needs a dimension, or an embedding that implies it"
              .formatted(d.getMetric()));
    }
    if (d.hasTtl()) {
      expiry(d);
    }
    atMost("text_fields", d.getTextFieldsCount(), TEXT_FIELDS_MAX);
    int revision = TextFields.revision(d);
    new TreeMap<>(d.getTextFieldsMap())
        .forEach((path, field) ->
            d.putTextFields(
                path, textField(d, path, field.toBuilder().setRevision(revision).build())));
    atMost("vectors", d.getVectorsCount(), VECTORS_MAX);
    new TreeMap<>(d.getVectorsMap()).forEach((name, v) -> d.putVectors(name, vector(name, v)));
  }

  /**
   * The values of a change, in which each text field, each vector and the expiry has all its
   * settings.
   */
  static CollectionDefinition changes(CollectionDefinition old, CollectionDefinition values) {
    var changes = values.toBuilder();
    if (values.hasTtl()) {
      changes.setTtl(old.getTtl().toBuilder().mergeFrom(values.getTtl()));
    }
    values
        .getTextFieldsMap()
        .forEach((path, given) ->
            changes.putTextFields(
                path,
                old.getTextFieldsOrDefault(path, TextField.getDefaultInstance()).toBuilder()
                    .mergeFrom(given)
                    .build()));
    values
        .getVectorsMap()
        .forEach((name, given) -> {
          if (!old.containsVectors(name) || given.equals(CollectionAdmin.DROPPED)) {
            return;
          }
          if (!matches(given, old.getVectorsOrThrow(name))) {
            throw new VecraftException(
                ErrorCode.CONFLICT,
                "the vector %s exists with other settings, which cannot change: drop it first, or add one with another name"
                    .formatted(name),
                "vectors." + name);
          }
          changes.removeVectors(name);
        });
    return changes.build();
  }

  /**
   * A changed definition with the stamps by which shards tell a dropped vector from a later one of
   * the same name; see record.proto.
   *
   * @param opened gives a stamp after which no partition takes a write for an earlier definition
   *     than that of {@code before}
   */
  static CollectionDefinition stamped(
      CollectionState before, CollectionDefinition changed, LongSupplier opened) {
    CollectionDefinition old = before.getDefinition();
    var d = changed.toBuilder();
    long floor = Math.max(before.getSchemaStamp(), old.getVectorDroppedAfter() + 1);
    Set<String> added =
        Sets.difference(changed.getVectorsMap().keySet(), old.getVectorsMap().keySet());
    if (old.getVectorDroppedAfter() != 0 && !added.isEmpty()) {
      long since = Math.max(floor, opened.getAsLong());
      added.forEach(name ->
          d.putVectors(
              name, changed.getVectorsOrThrow(name).toBuilder().setSinceStamp(since).build()));
    }
    if (!changed.getVectorsMap().keySet().containsAll(old.getVectorsMap().keySet())) {
      d.setVectorDroppedAfter(
          old.getVectorsMap().values().stream()
              .mapToLong(VectorDefinition::getSinceStamp)
              .reduce(floor, Math::max));
    }
    return d.build();
  }

  /** Whether the text fields of a request are as they are stored; what it omits matches. */
  static boolean textFieldsMatch(CollectionDefinition given, CollectionDefinition present) {
    return given.getTextFieldsMap().entrySet().stream()
        .allMatch(e ->
            present.containsTextFields(e.getKey())
                && matches(e.getValue(), present.getTextFieldsOrThrow(e.getKey())));
  }

  /** As {@link #textFieldsMatch}. */
  static boolean vectorsMatch(CollectionDefinition given, CollectionDefinition present) {
    return given.getVectorsMap().entrySet().stream()
        .allMatch(e ->
            present.containsVectors(e.getKey())
                && matches(e.getValue(), present.getVectorsOrThrow(e.getKey())));
  }

  /** As {@link #textFieldsMatch}; a pause is a state, and is not compared. */
  static boolean ttlMatches(CollectionDefinition given, CollectionDefinition present) {
    Expiry stored = present.getTtl();
    return given.hasTtl() == present.hasTtl()
        && stored(stored.toBuilder().mergeFrom(given.getTtl()).setPaused(stored.getPaused()))
            .equals(stored);
  }

  private static Expiry stored(Expiry.Builder ttl) {
    if (ttl.getDefaultS() == 0) {
      ttl.clearDefaultS();
    }
    return (ttl.getPaused() ? ttl : ttl.clearPaused()).build();
  }

  private static boolean matches(TextField given, TextField stored) {
    TextField explicit =
        stored.toBuilder()
            .setSpellings(stored.getSpellings())
            .setWindow(stored.getWindow())
            .build();
    return stored(explicit.toBuilder().mergeFrom(given)).equals(explicit);
  }

  private static boolean matches(VectorDefinition given, VectorDefinition stored) {
    return stored(stored.toBuilder().mergeFrom(given)).equals(stored);
  }

  private static TextField stored(TextField.Builder field) {
    if (field.getWeight() == 1) {
      field.clearWeight();
    }
    return field.setLanguage(language(field.getLanguage())).build();
  }

  private static String language(String given) {
    return given.equals(DEFAULT_LANGUAGE) ? "" : given;
  }

  private static VectorDefinition stored(VectorDefinition.Builder vector) {
    if (vector.getKind().equals(DENSE)) {
      vector.clearKind();
    }
    if (vector.getWeighting().equals(UNWEIGHTED)) {
      vector.clearWeighting();
    }
    // Generated clients send the default of the other kinds.
    if (vector.getKind().equals(SPARSE) && vector.getMetric().equals("cosine")) {
      vector.clearMetric();
    }
    return vector.build();
  }

  private static TextField textField(CollectionDefinition.Builder d, String path, TextField given) {
    String at = "text_fields." + path;
    checkPath(path, at);
    String type = d.getSchemaOrDefault(path, KEYWORD);
    if (!type.equals(KEYWORD)) {
      throw invalid(
          at,
          "%s is declared as %s: a text field is a keyword or not declared".formatted(path, type));
    }
    if (!(given.getWeight() >= 0 && given.getWeight() <= WEIGHT_MAX)) {
      throw invalid(
          at + ".weight",
          "the weight is %s, allowed is above 0 and at most %d"
              .formatted(given.getWeight(), WEIGHT_MAX));
    }
    if (given.getWindow() != 0 && given.getWindow() < WINDOW_MIN) {
      throw invalid(
          at + ".window",
          "the window is %d, allowed is 0 or at least %d".formatted(given.getWindow(), WINDOW_MIN));
    }
    if (!language(given.getLanguage()).isEmpty()) {
      oneOf(at + ".language", given.getLanguage(), Set.copyOf(Analysis.languages()));
    }
    return stored(given.toBuilder());
  }

  private static VectorDefinition vector(String name, VectorDefinition given) {
    String at = "vectors." + name;
    if (name.isEmpty()) {
      throw invalid("vectors", "the vector without a name is defined by dimension and metric");
    }
    if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
        || name.chars().anyMatch(Character::isISOControl)) {
      throw invalid(
          "vectors",
          "a vector's name is 1 to %d bytes of UTF-8 without control characters"
              .formatted(NAME_BYTES_MAX));
    }
    if (given.equals(CollectionAdmin.DROPPED)) {
      throw invalid(at, "a new collection has no vector to drop");
    }
    VectorDefinition v = stored(given.toBuilder());
    if (!v.getKind().isEmpty()) {
      oneOf(at + ".kind", v.getKind(), Set.of(DENSE, SPARSE, "multi"));
    }
    return v.getKind().equals(SPARSE) ? sparse(v, at) : withDimension(v, at);
  }

  private static VectorDefinition sparse(VectorDefinition v, String at) {
    if (v.getDimension() != 0) {
      throw invalid(at + ".dimension", "a sparse vector has no dimension");
    }
    if (!v.getMetric().isEmpty()) {
      throw invalid(at + ".metric", "a sparse vector has no metric: its score is the dot product");
    }
    if (!v.getWeighting().isEmpty()) {
      oneOf(at + ".weighting", v.getWeighting(), Set.of("idf", UNWEIGHTED));
    }
    return v;
  }

  private static VectorDefinition withDimension(VectorDefinition v, String at) {
    if (!v.getWeighting().isEmpty()) {
      throw invalid(at + ".weighting", "only a vector of the kind sparse has a weighting");
    }
    if (v.getDimension() == 0) {
      throw invalid(at + ".dimension", "a dimension is needed, unless the kind is sparse");
    }
    range(
        at + ".dimension",
        Integer.toUnsignedLong(v.getDimension()),
        1,
        DefinitionRules.DIMENSION_MAX);
    String metric = v.getMetric().isEmpty() ? "cosine" : v.getMetric();
    oneOf(at + ".metric", metric, DefinitionRules.METRICS);
    return v.toBuilder().setMetric(metric).build();
  }

  /** Declares the field of the expiry, unless the schema has it. */
  private static void expiry(CollectionDefinition.Builder d) {
    String path = d.getTtl().getField();
    if (path.isEmpty()) {
      throw invalid("ttl.field", "the field that holds a record's time of expiry is needed");
    }
    checkPath(path, "ttl.field");
    range("ttl.default_s", d.getTtl().getDefaultS(), 0, TTL_S_MAX);
    String type = d.getSchemaOrDefault(path, DATETIME);
    if (!type.equals(DATETIME)) {
      throw invalid(
          "ttl.field",
          "%s is declared as %s: the time of expiry is a datetime".formatted(path, type));
    }
    d.putSchema(path, DATETIME).setTtl(stored(d.getTtl().toBuilder()));
  }

  private static void checkPath(String path, String at) {
    if (path.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
      throw invalid(at, "the name of this field has at most %d bytes".formatted(NAME_BYTES_MAX));
    }
    try {
      FieldPath.parse(path);
    } catch (IllegalArgumentException e) {
      throw invalid(at, String.valueOf(e.getMessage()));
    }
  }

  private static void atMost(String field, int count, int max) {
    if (count > max) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "%s has %d entries, allowed are %d".formatted(field, count, max),
          field);
    }
  }
}
