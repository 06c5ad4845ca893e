package io.vecraft.coordinator.admin;

import static io.vecraft.proto.journal.CollectionDefinition.HNSW_EF_CONSTRUCTION_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.LAYOUT_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.POOL_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.REPLICAS_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.SCHEMA_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.TEXT_FIELDS_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.TIME_TRAVEL_WINDOW_S_FIELD_NUMBER;
import static io.vecraft.proto.journal.CollectionDefinition.VECTORS_FIELD_NUMBER;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.coordinator.admin.CollectionAdmin.Alteration;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.ArrayList;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The digests by which the journal recognizes a retry of a creation or a change. They cover every
 * field of the definition, also a future one.
 *
 * <p>Invariant: a request that a release could make keeps its digest, so that a retry after an
 * upgrade has its first outcome. A field that is not given therefore adds nothing.
 */
public final class DefinitionDigest {
  private DefinitionDigest() {}

  /** The digest of a creation; the definition has its defaults. */
  public static ByteString ofCreation(CollectionDefinition complete) {
    CollectionDefinition released =
        complete.toBuilder().clearSchema().clearTextFields().clearVectors().build();
    return RequestDigest.ofTexts(
        "create", schema(complete) + released + textFields(complete) + vectors(complete));
  }

  public static ByteString ofChange(String name, Alteration alteration) {
    CollectionDefinition values = alteration.values();
    var given = new TreeMap<Integer, FieldDescriptor>();
    alteration.fields().forEach(field -> given.put(field.getNumber(), field));

    // The released fields have forms of their own, in which defaults are written out.
    var arguments = new ArrayList<String>();
    arguments.add(name);
    given.remove(SCHEMA_FIELD_NUMBER);
    arguments.add(schema(values));
    long window = values.getTimeTravelWindowS();
    arguments.add(
        given.remove(TIME_TRAVEL_WINDOW_S_FIELD_NUMBER) == null
            ? OptionalLong.empty().toString()
            : OptionalLong.of(window == 0 ? DefinitionRules.WINDOW_S_DEFAULT : window).toString());
    int ef = values.getHnswEfConstruction();
    arguments.add(
        given.remove(HNSW_EF_CONSTRUCTION_FIELD_NUMBER) == null
            ? OptionalInt.empty().toString()
            : OptionalInt.of(ef == 0 ? DefinitionRules.EF_CONSTRUCTION_DEFAULT : ef).toString());
    arguments.add(
        given.remove(REPLICAS_FIELD_NUMBER) == null
            ? OptionalInt.empty().toString()
            : OptionalInt.of(values.getReplicas()).toString());
    if (given.remove(POOL_FIELD_NUMBER) != null) {
      arguments.add(NodePool.of(values));
    }
    if (given.remove(LAYOUT_FIELD_NUMBER) != null) {
      String layout = values.getLayout();
      arguments.add("layout " + (layout.isEmpty() ? DefinitionRules.COMPACT : layout));
    }

    if (given.remove(TEXT_FIELDS_FIELD_NUMBER) != null) {
      arguments.add(textFields(values));
    }
    if (given.remove(VECTORS_FIELD_NUMBER) != null) {
      arguments.add(vectors(values));
    }

    Map<FieldDescriptor, Object> set = values.getAllFields();
    for (FieldDescriptor field : given.values()) {
      // The space keeps this apart from the name of a pool.
      arguments.add(field.getName() + (set.containsKey(field) ? " = " + set.get(field) : " reset"));
    }
    return RequestDigest.ofTexts("alter", arguments.toArray(String[]::new));
  }

  /** Without the revisions, which the server chooses: a retry may find another one. */
  private static String textFields(CollectionDefinition definition) {
    var fields = new TreeMap<>(definition.getTextFieldsMap());
    fields.replaceAll((path, field) -> field.toBuilder().clearRevision().build());
    return fields.isEmpty() ? "" : "text_fields " + fields;
  }

  private static String vectors(CollectionDefinition definition) {
    var vectors = new TreeMap<>(definition.getVectorsMap());
    return vectors.isEmpty() ? "" : "vectors " + vectors;
  }

  /** The schema as text, the same for equal schemas: maps have no fixed order. */
  private static String schema(CollectionDefinition definition) {
    return new TreeMap<>(definition.getSchemaMap()).toString();
  }
}
