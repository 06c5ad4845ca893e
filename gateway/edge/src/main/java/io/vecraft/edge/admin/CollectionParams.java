package io.vecraft.edge.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.admin.CollectionAdmin.Alteration;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.inference.embedding.PassageSettings;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Expiry;
import io.vecraft.proto.journal.Reranker;
import io.vecraft.proto.journal.Synonyms;
import io.vecraft.proto.journal.TenantQuota;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A collection as a client defines or changes it. The table of its fields has checked each value.
 * For one thread.
 */
public final class CollectionParams {
  /** Among the {@link #vectors} of a change, this drops the one of its name. */
  public static final VectorDefinition DROPPED = CollectionAdmin.DROPPED;

  private static final FieldDescriptor SCHEMA = field(CollectionDefinition.SCHEMA_FIELD_NUMBER);
  private static final FieldDescriptor METRIC = field(CollectionDefinition.METRIC_FIELD_NUMBER);
  private static final FieldDescriptor POOL = field(CollectionDefinition.POOL_FIELD_NUMBER);

  static final FieldDescriptor STANDBY = field(CollectionDefinition.STANDBY_FIELD_NUMBER);

  private final Checks checks;
  private final String changeable;
  private final CollectionDefinition.Builder values = CollectionDefinition.newBuilder();
  private final Set<FieldDescriptor> given = new HashSet<>();

  /**
   * Parameters without fields.
   *
   * @param changeable names the fields that can change, for the error of an empty change
   */
  public CollectionParams(Checks checks, String changeable) {
    this.checks = checks;
    this.changeable = changeable;
  }

  private static FieldDescriptor field(int number) {
    return CollectionDefinition.getDescriptor().findFieldByNumber(number);
  }

  /** Gives a field of the definition a value. */
  public void set(FieldDescriptor field, Object value) {
    values.setField(field, value);
    given.add(field);
  }

  /** Asks for the default of a field, which differs from omitting it. */
  public void setDefault(FieldDescriptor field) {
    given.add(field);
  }

  /** Declares fields of the metadata. */
  public void schema(Map<String, String> types) {
    if (!types.isEmpty()) {
      values.putAllSchema(types);
      given.add(SCHEMA);
    }
  }

  /** Settings of the embedding provider, a JSON object. */
  public void embedding(String json) {
    set(field(CollectionDefinition.EMBEDDING_JSON_FIELD_NUMBER), json);
  }

  /** Settings of the standby embedding; empty removes it. */
  public void standbyEmbedding(Optional<String> json) {
    json.ifPresent(settings -> values.getStandbyBuilder().setJson(settings));
    given.add(STANDBY);
  }

  /** The next owner; empty for none. It must fit into the header by which it will act. */
  public void owner(String next) {
    if (!next.isEmpty() && !CallFactory.OWNER.matcher(next).matches()) {
      throw Checks.invalid("a text of the form " + CallFactory.OWNER + " is needed", "owner");
    }
    values.setOwner(next);
    given.add(field(CollectionDefinition.OWNER_FIELD_NUMBER));
  }

  /** The text fields; naming none differs from omitting them. */
  public void textFields(Map<String, TextField> fields) {
    values.putAllTextFields(fields);
    given.add(field(CollectionDefinition.TEXT_FIELDS_FIELD_NUMBER));
  }

  /** All rules of synonyms; none are stored as no value. */
  public void synonyms(Synonyms synonyms) {
    if (synonyms.getRulesCount() > 0) {
      values.setSynonyms(synonyms);
    }
    given.add(field(CollectionDefinition.SYNONYMS_FIELD_NUMBER));
  }

  /** Defines named vectors, or drops them with {@link #DROPPED}. */
  public void vectors(Map<String, VectorDefinition> vectors) {
    values.putAllVectors(vectors);
    given.add(field(CollectionDefinition.VECTORS_FIELD_NUMBER));
  }

  /** Indexes by field; an empty type removes one. */
  public void indexes(Map<String, String> types) {
    values.putAllIndexes(new TreeMap<>(types));
    given.add(field(CollectionDefinition.INDEXES_FIELD_NUMBER));
  }

  /** The reranker; empty asks for none. */
  public void reranker(Optional<Reranker> reranker) {
    reranker.ifPresent(values::setReranker);
    given.add(field(CollectionDefinition.RERANKER_FIELD_NUMBER));
  }

  /** Refuses a reranker that this server cannot use. Blocks while a model is loaded. */
  void checkReranker(EmbeddingProviders providers, Deadline deadline) {
    if (values.hasReranker()) {
      providers.rerankers().check(values.getReranker(), deadline);
    }
  }

  /** Quotas by tenant. They are sorted, so that a retry has the same digest. */
  public void tenantQuotas(Map<String, TenantQuota> quotas) {
    values.putAllTenantQuotas(new TreeMap<>(quotas));
    given.add(field(CollectionDefinition.TENANT_QUOTAS_FIELD_NUMBER));
  }

  /** Annotations by key; an empty text removes one. */
  public void annotations(Map<String, String> texts) {
    values.putAllAnnotations(new TreeMap<>(texts));
    given.add(field(CollectionDefinition.ANNOTATIONS_FIELD_NUMBER));
  }

  /** The expiry of records; empty asks for none. */
  public void ttl(Optional<Expiry> ttl) {
    ttl.ifPresent(values::setTtl);
    given.add(field(CollectionDefinition.TTL_FIELD_NUMBER));
  }

  /** The layout of the index; its default has a value too, because no value means compact. */
  public void layout(String name) {
    set(field(CollectionDefinition.LAYOUT_FIELD_NUMBER), name);
  }

  /** The fields that the request names, also those that have their default. */
  Set<FieldDescriptor> named() {
    return Set.copyOf(given);
  }

  /** The pool that is named; empty where nothing is said. */
  Optional<String> pool() {
    return given.contains(POOL)
        ? Optional.of(NodePool.orShared(values.getPool()))
        : Optional.empty();
  }

  /**
   * Adds to the settings of a local model what its files say, and its metric unless one is given.
   * Blocks while the model is loaded.
   *
   * @param existing the collection of that name
   * @return the warnings about settings that were guessed, or are not the model's
   */
  List<Warning> completeEmbedding(
      EmbeddingProviders embeddings, Optional<CollectionDefinition> existing, Deadline deadline) {
    Optional<CollectionDefinition> present =
        existing.map(known -> EmbeddingChanges.namedBy(values.getEmbeddingJson(), known));
    EmbeddingProviders.Completed completed;
    try {
      String stored = present.map(CollectionDefinition::getEmbeddingJson).orElse("");
      completed = embeddings.complete(values.getEmbeddingJson(), stored, deadline);
    } catch (VecraftException e) {
      throw e.under("embedding");
    }
    values.setEmbeddingJson(completed.json());
    // A collection that exists keeps its metric, and a retry must have the first attempt's.
    completed
        .metric()
        .filter(metric -> !given.contains(METRIC) && values.getMetric().isEmpty())
        .filter(metric -> present.stream().allMatch(known -> known.getMetric().equals(metric)))
        .ifPresent(values::setMetric);
    return completed.warnings();
  }

  /** The definition; what was not set is left to its default. */
  public CollectionDefinition definition(String name, EmbeddingProviders embeddings) {
    CollectionDefinition.Builder definition = values.clone().setName(name);
    int dimension = values.getDimension();
    String embedding = values.getEmbeddingJson();
    if (embedding.isEmpty()) {
      return definition.build();
    }
    if (dimension != 0) {
      embedding = withDimension(embeddings, embedding, dimension);
    }
    int implied = impliedDimension(embeddings, embedding, dimension);
    if (PassageSettings.in(embedding).isPresent()) {
      definition.getEmbeddingColumnBuilder().setNumber(1).setDimension(implied).setPassages(true);
    }
    return definition.setEmbeddingJson(embedding).setDimension(implied).build();
  }

  private static String withDimension(EmbeddingProviders embeddings, String json, int dimension) {
    try {
      return embeddings.withDimension(json, dimension);
    } catch (VecraftException e) {
      throw e.under("embedding");
    }
  }

  private int impliedDimension(EmbeddingProviders embeddings, String json, int dimension) {
    int implied;
    try {
      implied = embeddings.validate(json);
    } catch (VecraftException e) {
      throw e.field().filter(f -> f.startsWith("embedding")).isPresent() ? e : e.under("embedding");
    }
    if (dimension != 0 && dimension != implied) {
      throw new VecraftException(
          ErrorCode.DIMENSION_MISMATCH,
          "the embedding has %d dimensions, not %d".formatted(implied, dimension),
          "dimension");
    }
    checks.limits().check(Limit.DIMENSION, implied, "embedding.dimension");
    return implied;
  }

  /** A change; at least one thing changes. */
  public Alteration alteration() {
    if (given.isEmpty()) {
      throw Checks.invalid(changeable + " is needed", "");
    }
    return new Alteration(values.build(), named());
  }
}
