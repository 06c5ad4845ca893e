package io.vecraft.edge.body;

import static io.vecraft.edge.body.DefinitionField.stored;
import static io.vecraft.edge.body.Types.EMBEDDING;
import static io.vecraft.edge.body.Types.POOL;
import static io.vecraft.edge.body.Types.SCHEMA;
import static io.vecraft.edge.body.Types.choice;
import static io.vecraft.edge.body.Types.upTo;

import io.vecraft.edge.admin.CollectionParams;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.index.text.Analysis;
import io.vecraft.journal.api.AutoLayout;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.journal.catalog.NodePool;
import java.util.List;
import java.util.Optional;

/**
 * Definitions of collections and changes of them. {@link #TABLE} is the one list of their fields:
 * REST, gRPC, descriptions and definition files follow it.
 */
public final class CollectionBody {
  private static final Table<CollectionParams> INDEX =
      new Table<CollectionParams>("IndexSettings")
          .field(
              "m",
              upTo(Limit.HNSW_M).documentedDefault(16),
              stored("index.m"),
              "Links of a vector in the graph")
          .field(
              "ef_construction",
              upTo(Limit.EF_CONSTRUCTION).documentedDefault(100),
              stored("index.ef_construction"),
              "Candidates kept while the graph is built")
          .changeable()
          .field(
              "quantization",
              choice("none", "lvq8").documentedDefault("none"),
              stored("index.quantization"),
              "With lvq8, searches compare 8-bit codes first; has no effect while the layout is auto")
          .field(
              "layout",
              choice(AutoLayout.NAME, "fast", "compact").documentedDefault(AutoLayout.NAME),
              CollectionParams::layout,
              "With fast, searches take less time and the index more memory; auto takes the fastest"
                  + " layout and quantization that fit the memory. A definition that names only a"
                  + " quantization gets compact")
          .changeable();

  public static final Table<CollectionParams> TABLE =
      new Table<CollectionParams>("CollectionRequest")
          .about("Without a dimension or an embedding, records have no default vector")
          .example(
              """
              {"dimension": 4, "metric": "cosine", "shards": 2,
               "schema": {"category": "keyword", "year": "integer"}}
              """)
          .field("dimension", upTo(Limit.DIMENSION), stored("dimension"), "Length of the vectors")
          .field(
              "metric",
              choice("cosine", "dot", "l2", Manhattan.NAME).documentedDefault("cosine"),
              stored("metric"),
              "How vectors are compared")
          .field(
              "shards",
              upTo(Limit.SHARDS).documentedDefault(1),
              stored("shards"),
              "Parts among which records are spread by id, or by tenant; a change to more splits them")
          .changeable()
          .field(
              "tenancy",
              Types.BOOL.documentedDefault(false),
              stored("tenancy"),
              "Every record belongs to a tenant, and every call for records names one")
          .field(
              "schema",
              SCHEMA,
              CollectionParams::schema,
              "Declared fields of the metadata; a change adds to them")
          .changeable()
          .field(
              "indexes",
              Types.INDEXES,
              CollectionParams::indexes,
              "Fields of the metadata that are indexed as a type, but take any value; a change sets"
                  + " those that it names, and null removes one")
          .changeable()
          .field(
              "time_travel_window_s",
              upTo(Limit.TIME_TRAVEL_WINDOW_S).documentedDefault(3_600),
              stored("time_travel_window_s"),
              "Seconds that reads can go back")
          .changeable()
          .object("index", INDEX, "Settings of the vector index")
          .field("embedding", EMBEDDING, CollectionParams::embedding, "Computes vectors from texts")
          .changeable()
          .field(
              "text_fields",
              SearchSettings.TEXT_FIELDS,
              CollectionParams::textFields,
              "Fields of the metadata that are searched by their words; a change adds or changes"
                  + " them. Without it, a collection with a local model or without a dimension gets"
                  + " the field text")
          .changeable()
          .field(
              "text_revision",
              Types.whole(1, Analysis.REVISION),
              stored("text_revision"),
              "The rules by which texts are split into terms, in all fields. A new collection gets the"
                  + " newest that all processes have; a change rebuilds the text index")
          .changeable()
          .field(
              "synonyms",
              SynonymRules.TYPE,
              CollectionParams::synonyms,
              "Lists of words or phrases that find each other; a change replaces them all")
          .changeable()
          .field(
              "vectors",
              SearchSettings.VECTORS,
              CollectionParams::vectors,
              "Further vectors of a record, by name; a change adds to them, and null drops one with its values")
          .changeable()
          .field(
              "allow_zero_vectors",
              Types.BOOL.documentedDefault(false),
              stored("allow_zero_vectors"),
              "With cosine, takes vectors of zeros; their score is 0")
          .changeable()
          .field(
              "ttl",
              SearchSettings.TTL,
              CollectionParams::ttl,
              "Deletes records when their time has passed; null removes it")
          .changeable()
          .field(
              "reranker",
              RerankFields.RERANKER,
              CollectionParams::reranker,
              "The model that orders the hits of a search with rerank; null removes it")
          .changeable()
          .field(
              TenantQuotas.FIELD,
              QuotaSettings.QUOTAS,
              CollectionParams::tenantQuotas,
              "Limits by tenant, and under * for each other one; a change replaces the entries that it names, and null removes one")
          .changeable()
          .field(
              "replicas",
              upTo(Limit.REPLICAS),
              stored("replicas"),
              "Storage nodes of a cluster that have each shard, or all where there are fewer")
          .changeable()
          .field(
              "pool",
              POOL.documentedDefault(NodePool.SHARED),
              stored("pool"),
              "The storage nodes that have its shards")
          .changeable()
          .field(
              "audit",
              choice("access", "reads", "results").documentedDefault("access"),
              stored("audit"),
              "With reads, the audit log records each read; with results, also the ids and versions"
                  + " that it returned. The server's own level holds if it is higher")
          .changeable()
          .field(
              "annotations",
              Types.ANNOTATIONS,
              CollectionParams::annotations,
              "Texts that programs keep with the collection, without effect; a change sets those that"
                  + " it names, and null removes one")
          .changeable();

  private static final Type<Optional<String>> STANDBY =
      Type.of(
          Schemas.of("oneOf", List.of(Schemas.of("type", "object"), Schemas.of("type", "null"))),
          (in, bodies) ->
              in.isNull() ? Optional.empty() : Optional.of(EMBEDDING.json().read(in, bodies)));

  public static final Table<CollectionParams> CHANGES =
      TABLE
          .changes("CollectionChange")
          .without("embedding")
          .field(
              "embedding",
              Type.of(Schemas.of("type", "object"), EMBEDDING.json()),
              CollectionParams::embedding,
              "The described standby_embedding, to switch to it; or a new url or api_key_ref")
          .changeable()
          .field(
              "standby_embedding",
              STANDBY,
              CollectionParams::standbyEmbedding,
              "A second embedding, which is filled in the background; null removes it. Without a provider, the settings change the present ones")
          .changeable()
          .field(
              "owner",
              Types.STRING,
              CollectionParams::owner,
              "Hands the collection over; X-Collection-Owner names the present owner. An empty text releases it")
          .changeable()
          .about("What may change; the other fields of a definition are refused by name")
          .rule("minProperties", "1")
          .example("{\"schema\": {\"published\": \"datetime\"}, \"time_travel_window_s\": 7200}");

  private final Bodies bodies;

  public CollectionBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** Empty parameters for one of the tables to fill. */
  public static CollectionParams params(Checks checks) {
    return new CollectionParams(checks, DefinitionField.changeableOnes());
  }

  public CollectionParams definition(byte[] body) {
    return bodies.read(body, TABLE, params(bodies.checks()));
  }

  public CollectionParams change(byte[] body) {
    return bodies.read(body, CHANGES, params(bodies.checks()));
  }
}
