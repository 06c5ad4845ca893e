package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.vecraft.crd.cluster.StorageSpec;
import io.vecraft.crd.common.DeletionPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Desired state of a collection.
 *
 * @param cluster name of the VecraftCluster, in the same namespace
 * @param name of the collection; absent: that of the resource
 * @param vector dimension, metric and encoding; absent: records have no default vector
 * @param embedding converts texts to vectors; absent: records contain their vectors
 * @param schema declared fields of the metadata and their types
 * @param shards how many at least
 * @param replicas replicas of each shard; absent: {@code control.shardReplicas} of the cluster
 * @param storage dedicated nodes for its shards; absent: the cluster's
 * @param index the graph over the vectors
 * @param timeTravelWindowSeconds how long old versions can be read
 * @param deletionPolicy whether records are retained or deleted with the resource
 * @param textFields fields of the metadata that are searched by their words
 * @param vectors further vectors of a record, by name
 * @param ttl the expiry of records; absent: none
 * @param audit what the audit log records; absent: {@code access}
 * @param tenancy whether each record belongs to a tenant; cannot be changed
 * @param reranker orders the hits of searches that ask for it
 * @param tenantQuotas limits by tenant
 * @param textRevision of the analysis of words; absent: the collection keeps its own
 * @param standbyEmbedding a second embedding that is kept ready; absent: none
 * @param synonyms lists of words or phrases that find each other
 * @param adopt whether it takes over an existing collection that has no living owner
 */
@ValidationRule(
    value = "self.cluster == oldSelf.cluster",
    message = "cluster cannot be changed",
    fieldPath = ".cluster")
@ValidationRule(
    value = "has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name == oldSelf.name)",
    message = "the name of a collection cannot be changed")
@ValidationRule(
    value = "!has(self.name) || self.name.matches(r'^[^[:cntrl:]./\\\\:*?\"<>|]{1,255}$')",
    message =
        "the name of a collection has 1 to 255 bytes, without control characters, dots, slashes,"
            + " backslashes, colons, asterisks, question marks, double quotes, angle brackets and"
            + " bars")
@ValidationRule(
    value = "has(self.vector) == has(oldSelf.vector)",
    message = "vector cannot be added or removed: add a named vector to vectors")
@ValidationRule(
    value = "has(self.vector) || !has(self.embedding)",
    message = "an embedding needs vector, with its dimension")
@ValidationRule(
    value = "(has(self.tenancy) && self.tenancy) == (has(oldSelf.tenancy) && oldSelf.tenancy)",
    message = "tenancy cannot be changed")
@ValidationRule(
    value = "has(self.embedding) == has(oldSelf.embedding)",
    message =
        "embedding cannot be added or removed: create another collection and write the records to it")
@ValidationRule(
    value =
        "has(self.embedding) || !has(self.vector) || !has(oldSelf.vector) ||"
            + " self.vector.dimension == oldSelf.vector.dimension",
    message =
        "the dimension can only change with an embedding: create another collection and write the records to it")
@ValidationRule(
    value = "has(self.embedding) || !has(self.standbyEmbedding)",
    message = "standbyEmbedding needs embedding")
@ValidationRule(
    value =
        "!has(self.vector) || !has(self.embedding) || !has(self.embedding.dimension) ||"
            + " self.embedding.dimension == self.vector.dimension",
    message = "embedding.dimension must equal vector.dimension")
@ValidationRule(
    value = "!has(self.schema) || self.schema.size() <= 256",
    message = "a collection declares at most 256 fields")
@ValidationRule(
    value =
        "!has(oldSelf.schema) || !has(self.schema) || oldSelf.schema.all(f, !(f in self.schema) || self.schema[f] == oldSelf.schema[f])",
    message = "declared fields keep their types")
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record CollectionSpec(
    @Required @JsonPropertyDescription("Name of the VecraftCluster, in the same namespace.")
        String cluster,
    @JsonPropertyDescription("Name of the collection; that of the resource when absent.")
        @Nullable String name,
    @JsonPropertyDescription(
            "Dimension, metric and encoding of the default vector; records have none when absent.")
        @Nullable VectorSpec vector,
    @JsonPropertyDescription(
            "Converts texts to vectors; when absent, records contain their vectors. After a change"
                + " the stored texts are embedded again, and then the new model serves.")
        @Nullable EmbeddingSpec embedding,
    @JsonPropertyDescription("Declared fields of the metadata, with their types.")
        Map<String, FieldType> schema,
    @Default("1")
        @Min(1)
        @Max(256)
        @JsonPropertyDescription("Shards; a change to more splits them.")
        int shards,
    @Min(1)
        @Max(100)
        @JsonPropertyDescription(
            "Replicas of each shard, on different storage nodes; spec.control.shardReplicas of the"
                + " cluster when absent. Limited by the number of storage nodes.")
        @Nullable Integer replicas,
    @JsonPropertyDescription(
            "Dedicated storage nodes, a StatefulSet for the shards of this collection; those of the"
                + " cluster when absent. Shards move without interruption when this changes.")
        @Nullable StorageSpec storage,
    @Default("{}") @JsonPropertyDescription("The graph over the vectors.") IndexSpec index,
    @Default("3600")
        @Min(1)
        @Max(315360000)
        @JsonPropertyDescription("Seconds that old versions of records can be read.")
        long timeTravelWindowSeconds,
    @Default("Retain")
        @JsonPropertyDescription(
            "Whether records are retained or deleted with this resource: Retain or Delete.")
        DeletionPolicy deletionPolicy,
    @JsonPropertyDescription(
            "Fields of the metadata that are searched by their words. When absent, a new collection"
                + " without vector or with a local model gets the field text.")
        Map<String, TextFieldSpec> textFields,
    @JsonPropertyDescription(
            "Further vectors of a record, by name; their settings cannot be changed.")
        Map<String, NamedVectorSpec> vectors,
    @JsonPropertyDescription("Deletes records when their time has passed.")
        @Nullable ExpirySpec ttl,
    @JsonPropertyDescription(
            "What the audit log records: reads is each read, results also what it returned. The"
                + " level of the cluster holds if it is higher.")
        @Nullable AuditLevel audit,
    @JsonPropertyDescription("Keeps records apart by tenant; cannot be changed.")
        @Nullable Boolean tenancy,
    @JsonPropertyDescription("Limits by tenant, and under * for each other one; needs tenancy.")
        Map<String, TenantQuotaSpec> tenantQuotas,
    @JsonPropertyDescription("Orders the hits of searches with rerank.")
        @Nullable RerankerSpec reranker,
    @Min(1)
        @Max(2)
        @JsonPropertyDescription(
            "The rules by which texts are split into terms. When absent, a new collection gets the"
                + " newest, and an existing one keeps its own.")
        @Nullable Integer textRevision,
    @JsonPropertyDescription(
            "A second embedding that is kept ready, for a comparison or a rollback.")
        @Nullable EmbeddingSpec standbyEmbedding,
    @JsonPropertyDescription("Lists of words or phrases that find each other in searches.")
        List<List<String>> synonyms,
    @JsonPropertyDescription(
            "Take over an existing collection that a client has created, or whose resource is gone.")
        @Nullable Boolean adopt) {
  private static final long WINDOW_S = 3_600;

  public CollectionSpec(
      String cluster,
      @Nullable String name,
      @Nullable VectorSpec vector,
      @Nullable EmbeddingSpec embedding,
      @Nullable Map<String, FieldType> schema,
      int shards,
      @Nullable Integer replicas,
      @Nullable StorageSpec storage,
      @Nullable IndexSpec index,
      long timeTravelWindowSeconds,
      @Nullable DeletionPolicy deletionPolicy,
      @Nullable Map<String, TextFieldSpec> textFields,
      @Nullable Map<String, NamedVectorSpec> vectors,
      @Nullable ExpirySpec ttl,
      @Nullable AuditLevel audit,
      @Nullable Boolean tenancy,
      @Nullable Map<String, TenantQuotaSpec> tenantQuotas,
      @Nullable RerankerSpec reranker,
      @Nullable Integer textRevision,
      @Nullable EmbeddingSpec standbyEmbedding,
      @Nullable List<List<String>> synonyms,
      @Nullable Boolean adopt) {
    this.adopt = adopt;
    this.cluster = cluster;
    this.name = name;
    this.vector = vector;
    this.embedding = embedding;
    this.schema = schema == null ? Map.of() : Map.copyOf(schema);
    this.shards = shards == 0 ? 1 : shards;
    this.replicas = replicas;
    this.storage = storage;
    this.index = index == null ? IndexSpec.DEFAULT : index;
    this.timeTravelWindowSeconds =
        timeTravelWindowSeconds == 0 ? WINDOW_S : timeTravelWindowSeconds;
    this.deletionPolicy = deletionPolicy == null ? DeletionPolicy.RETAIN : deletionPolicy;
    this.textFields = textFields == null ? Map.of() : Map.copyOf(textFields);
    this.vectors = vectors == null ? Map.of() : Map.copyOf(vectors);
    this.ttl = ttl;
    this.audit = audit;
    this.tenancy = tenancy;
    this.reranker = reranker;
    this.tenantQuotas = tenantQuotas == null ? Map.of() : Map.copyOf(tenantQuotas);
    this.textRevision = textRevision;
    this.standbyEmbedding = standbyEmbedding;
    this.synonyms = synonyms == null ? List.of() : List.copyOf(synonyms);
  }

  /** A collection without text fields, named vectors and expiry. */
  public CollectionSpec(
      String cluster,
      @Nullable String name,
      VectorSpec vector,
      @Nullable EmbeddingSpec embedding,
      @Nullable Map<String, FieldType> schema,
      int shards,
      @Nullable Integer replicas,
      @Nullable StorageSpec storage,
      @Nullable IndexSpec index,
      long timeTravelWindowSeconds,
      @Nullable DeletionPolicy deletionPolicy) {
    this(
        cluster,
        name,
        vector,
        embedding,
        schema,
        shards,
        replicas,
        storage,
        index,
        timeTravelWindowSeconds,
        deletionPolicy,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  /** Converts texts to vectors, where it is configured. */
  public Optional<EmbeddingSpec> texts() {
    return Optional.ofNullable(embedding);
  }
}
