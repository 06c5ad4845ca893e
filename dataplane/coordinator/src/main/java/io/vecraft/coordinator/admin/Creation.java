package io.vecraft.coordinator.admin;

import static io.vecraft.proto.journal.CollectionDefinition.EMBEDDING_JSON_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.HNSW_EF_CONSTRUCTION_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.HNSW_M_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.LAYOUT_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.QUANTIZATION_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.SCHEMA_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.TEXT_FIELDS_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.TTL_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.VECTORS_FIELD_NUMBER;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.journal.api.AutoLayout;
import io.vecraft.journal.api.Standby;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The definition in a request to create a collection.
 *
 * @param given as the request has it
 * @param complete checked and with its defaults, except for the automatic layout and the newest
 *     revision of the analysis
 * @param named the fields that the request has
 */
public record Creation(
    CollectionDefinition given, CollectionDefinition complete, Set<FieldDescriptor> named) {

  /** See {@link CollectionAdmin#create(WriteContext, CollectionDefinition, Set)}. */
  public static Creation of(CollectionDefinition definition, Set<FieldDescriptor> given) {
    var named = new HashSet<>(given);
    named.addAll(definition.getAllFields().keySet());
    boolean namesText = named.stream().anyMatch(f -> f.getNumber() == TEXT_FIELDS_FIELD_NUMBER);
    return new Creation(
        definition,
        DefinitionRules.complete(
            SearchRules.withDefaultWindow(
                namesText ? definition : SearchRules.withDefaultText(definition))),
        named);
  }

  /** Whether the request names neither a layout nor a quantization. */
  boolean leavesLayoutOpen() {
    return named.stream()
        .map(FieldDescriptor::getNumber)
        .noneMatch(number -> number == LAYOUT_FIELD_NUMBER || number == QUANTIZATION_FIELD_NUMBER);
  }

  /** The paths of the fields in which a collection is not as requested; what is omitted matches. */
  public List<String> differences(CollectionDefinition present) {
    // A program that names the former model still starts after a switch.
    return present.hasStandby()
            && differencesFrom(Standby.described(Standby.exchanged(present))).isEmpty()
        ? List.of()
        : differencesFrom(Standby.described(present));
  }

  private List<String> differencesFrom(CollectionDefinition present) {
    return named.stream()
        .sorted()
        .filter(field -> !matches(field, present))
        .map(Creation::path)
        .toList();
  }

  private boolean matches(FieldDescriptor field, CollectionDefinition present) {
    return switch (field.getNumber()) {
      case SCHEMA_FIELD_NUMBER ->
          present.getSchemaMap().entrySet().containsAll(given.getSchemaMap().entrySet());
      case TEXT_FIELDS_FIELD_NUMBER -> SearchRules.textFieldsMatch(given, present);
      case CollectionDefinition.TEXT_REVISION_FIELD_NUMBER ->
          TextFields.revision(present) == given.getTextRevision();
      case VECTORS_FIELD_NUMBER -> SearchRules.vectorsMatch(given, present);
      case CollectionDefinition.INDEXES_FIELD_NUMBER ->
          ClientRules.match(given.getIndexesMap(), present.getIndexesMap());
      case CollectionDefinition.TENANT_QUOTAS_FIELD_NUMBER -> TenantQuotas.match(given, present);
      case CollectionDefinition.ANNOTATIONS_FIELD_NUMBER ->
          ClientRules.match(given.getAnnotationsMap(), present.getAnnotationsMap());
      // It follows from the embedding, which is compared.
      case CollectionDefinition.EMBEDDING_COLUMN_FIELD_NUMBER -> true;
      case EMBEDDING_JSON_FIELD_NUMBER ->
          EmbeddingRules.areEqual(given.getEmbeddingJson(), present.getEmbeddingJson());
      case TTL_FIELD_NUMBER -> SearchRules.ttlMatches(given, present);
      // To released programs compact, which is stored as no value, is the default written out.
      case LAYOUT_FIELD_NUMBER ->
          present.getLayout().equals(complete.getLayout())
              || (complete.getLayout().isEmpty() && AutoLayout.isChosen(present));
      default -> present.getField(field).equals(complete.getField(field));
    };
  }

  private static String path(FieldDescriptor field) {
    return switch (field.getNumber()) {
      case HNSW_M_FIELD_NUMBER -> "index.m";
      case HNSW_EF_CONSTRUCTION_FIELD_NUMBER -> "index.ef_construction";
      case QUANTIZATION_FIELD_NUMBER, LAYOUT_FIELD_NUMBER -> "index." + field.getName();
      case EMBEDDING_JSON_FIELD_NUMBER -> "embedding";
      default -> field.getName();
    };
  }
}
