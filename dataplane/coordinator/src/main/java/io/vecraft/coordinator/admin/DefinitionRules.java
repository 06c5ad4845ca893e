package io.vecraft.coordinator.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.journal.api.AutoLayout;
import io.vecraft.journal.api.CollectionNames;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.journal.api.TextFields;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Map;
import java.util.Set;

/**
 * What a collection's definition must be, and what it is where nothing is said. A field that is not
 * named here is stored as the gateway has checked it, and is unset where it has its default.
 */
public final class DefinitionRules {
  static final int DIMENSION_MAX = 65_536;
  static final long WINDOW_S_DEFAULT = 3_600;
  static final long WINDOW_S_MAX = 10L * 365 * 24 * 3_600;
  static final int M_DEFAULT = 16;
  static final int EF_CONSTRUCTION_DEFAULT = 100;

  /** The layout that is stored as no value. */
  static final String COMPACT = "compact";

  static final Set<String> METRICS = Set.of("cosine", "dot", "l2", Manhattan.NAME);
  private static final Set<String> QUANTIZATIONS = Set.of("none", "lvq8");
  private static final Set<String> LAYOUTS = Set.of("", COMPACT, "fast", AutoLayout.NAME);

  private DefinitionRules() {}

  /** The definition with its defaults, checked. */
  public static CollectionDefinition complete(CollectionDefinition given) {
    var d = given.toBuilder();
    CollectionNames.check(d.getName(), "name");
    range("dimension", Integer.toUnsignedLong(d.getDimension()), 0, DIMENSION_MAX);
    if (d.getMetric().isEmpty()) {
      d.setMetric("cosine");
    }
    oneOf("metric", d.getMetric(), METRICS);
    if (d.hasEmbeddingColumn() && d.getEmbeddingColumn().getMetric().isEmpty()) {
      d.getEmbeddingColumnBuilder().setMetric(d.getMetric());
    }
    if (d.getShards() == 0) {
      d.setShards(1);
    }
    range("shards", Integer.toUnsignedLong(d.getShards()), 1, ShardSplits.SHARDS_MAX);
    range("replicas", Integer.toUnsignedLong(d.getReplicas()), 0, ReplicaMap.MAX_REPLICAS);
    if (d.getTimeTravelWindowS() == 0) {
      d.setTimeTravelWindowS(WINDOW_S_DEFAULT);
    }
    range("time_travel_window_s", d.getTimeTravelWindowS(), 1, WINDOW_S_MAX);
    if (d.getHnswM() == 0) {
      d.setHnswM(M_DEFAULT);
    }
    range("index.m", Integer.toUnsignedLong(d.getHnswM()), 2, 128);
    if (d.getHnswEfConstruction() == 0) {
      d.setHnswEfConstruction(EF_CONSTRUCTION_DEFAULT);
    }
    range("index.ef_construction", Integer.toUnsignedLong(d.getHnswEfConstruction()), 1, 10_000);
    if (d.getQuantization().isEmpty()) {
      d.setQuantization("none");
    }
    oneOf("index.quantization", d.getQuantization(), QUANTIZATIONS);
    oneOf("index.layout", d.getLayout(), LAYOUTS);
    if (d.getLayout().equals(COMPACT)) {
      // Definitions with and without it are the same.
      d.clearLayout();
    }
    if (d.getMetric().equals(Manhattan.NAME)
        && (!d.getQuantization().equals("none") || d.getLayout().equals("fast"))) {
      throw invalid("index", "the metric l1 has neither a quantization nor the layout fast");
    }
    SearchRules.complete(d);
    checkSchema(d.getSchemaMap());
    TenantQuotas.complete(d);
    ClientRules.complete(d);
    return d.build();
  }

  /** The definition after a change. */
  public static CollectionDefinition altered(
      CollectionDefinition old, CollectionAdmin.Alteration alteration) {
    var d = old.toBuilder();
    for (FieldDescriptor field : alteration.fields()) {
      if (!field.isMapField()) {
        d.clearField(field);
      }
    }
    alteration
        .values()
        .getSchemaMap()
        .forEach((field, type) -> {
          String declared = old.getSchemaOrDefault(field, type);
          if (!declared.equals(type)) {
            throw new VecraftException(
                ErrorCode.CONFLICT,
                "%s is declared as %s: a declared type does not change".formatted(field, declared),
                "schema." + field);
          }
        });
    d.mergeFrom(SearchRules.changes(old, alteration.values()));
    alteration
        .values()
        .getVectorsMap()
        .forEach((name, vector) -> {
          if (vector.equals(CollectionAdmin.DROPPED)) {
            d.removeVectors(name);
          }
        });
    int revision = alteration.values().getTextRevision();
    return withRoots(
        old, complete(revision == 0 ? d.build() : TextFields.withRevision(d.build(), revision)));
  }

  /** A collection gets more shards by splits, so its root shards stay. */
  private static CollectionDefinition withRoots(
      CollectionDefinition old, CollectionDefinition changed) {
    if (changed.getShards() < old.getShards()) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "the collection has %d shards, and their number can only grow".formatted(old.getShards()),
          "shards");
    }
    return changed.getShards() == old.getShards()
        ? changed
        : changed.toBuilder().setRootShards(ShardSplits.rootCount(old)).build();
  }

  private static void checkSchema(Map<String, String> schema) {
    try {
      MetadataSchema.of(schema);
    } catch (IllegalArgumentException e) {
      throw invalid("schema", String.valueOf(e.getMessage()));
    }
  }

  static void range(String field, long value, long min, long max) {
    if (value < min || value > max) {
      throw invalid(field, field + " is " + value + ", allowed are " + min + " to " + max);
    }
  }

  static void oneOf(String field, String value, Set<String> allowed) {
    if (!allowed.contains(value)) {
      throw invalid(field, "\"" + value + "\" is not one of " + allowed.stream().sorted().toList());
    }
  }

  static VecraftException invalid(String field, String message) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, message, field);
  }
}
