package io.vecraft.edge.body;

import static io.vecraft.edge.body.Types.ACK;
import static io.vecraft.edge.body.Types.BOOL;
import static io.vecraft.edge.body.Types.COLLECTION;
import static io.vecraft.edge.body.Types.ID;
import static io.vecraft.edge.body.Types.METADATA;
import static io.vecraft.edge.body.Types.STRING;
import static io.vecraft.edge.body.Types.VECTOR;
import static io.vecraft.edge.body.Types.VERSION;

import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** Records that are written: one, a batch, a patch, and the operations of a transaction. */
public final class RecordBody {
  static final String ABOUT_ACK = "Answers once the journal has the write, or once it is applied";
  static final String ABOUT_IF_VERSION = "Only if the record has this version";
  private static final String ABOUT_PATCH = "The keys to set or remove";
  private static final String ONE_CHANGE =
      """
      [{"required": ["metadata"]}, {"required": ["remove"]}, {"required": ["vector"]},
       {"required": ["vectors"]}]
      """;

  private final Bodies bodies;

  public RecordBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** One record for a collection. */
  public record Single(String collection, RecordParams record, Ack ack) {}

  /** Records for the collection of the path. */
  public record Batch(List<RecordParams> records, Ack ack) {}

  /** Changes for one record, or for all that match a filter; then the item has no id. */
  public record Patch(WriteItem.Patch item, Optional<Filter> filter, Ack ack) {}

  /**
   * The fields, and their values while they are read. Errors of its methods are about fields below
   * {@code path}.
   */
  public static final class Parts {
    static final Table<Parts> RECORD =
        new Table<Parts>("Record")
            .about(
                "Every vector is optional; if_absent, if_present and if_version exclude each other")
            .rule(
                "not",
                """
                {"required": ["if_absent", "if_version"],
                 "properties": {"if_absent": {"const": true}}}
                """)
            .field("id", ID, (p, v) -> p.id = v, "Without one, the server makes one")
            .field(
                "vector",
                VECTOR,
                (p, v) -> p.vector = Optional.of(v),
                "The record's default vector")
            .field(
                "vectors",
                VectorValues.BY_NAME,
                (p, v) -> p.vectors = Optional.of(v),
                "Its named vectors")
            .field(
                "passages",
                VectorValues.PASSAGES,
                (p, v) -> p.passages = v,
                "The passages of its text as they were read, which spares embedding it")
            .field(
                "text",
                STRING,
                (p, v) -> p.text = Optional.of(v),
                "Kept in the metadata as text, and embedded unless the record has a vector. The"
                    + " collection needs an embedding or text fields; with a vector, text fields")
            .field(
                "embed_later",
                BOOL,
                (p, v) -> p.embedLater = v,
                "In a collection with passages, stores the text at once and embeds it afterwards")
            .field("metadata", METADATA, (p, v) -> p.metadata = v, "Stored with it, for filters")
            .field("if_absent", BOOL, (p, v) -> p.ifAbsent = v, "Only if no record has this id")
            .field("if_present", BOOL, (p, v) -> p.ifPresent = v, "Only if a record has this id")
            .field("if_version", VERSION, (p, v) -> p.ifVersion = v, ABOUT_IF_VERSION);

    static final Table<Parts> SINGLE =
        RECORD
            .extended("InsertRequest")
            .example(
                """
                {"collection": "docs", "id": "doc-1", "vector": [0.1, 0.2, 0.3, 0.4],
                 "metadata": {"category": "documents", "year": 2024}}
                """)
            .field(
                "collection",
                COLLECTION.orElse(Checks.DEFAULT_COLLECTION),
                (p, v) -> p.collection = v,
                "Where to write")
            .field("ack", ACK, (p, v) -> p.ack = v, ABOUT_ACK);

    static final Table<Parts> BATCH =
        new Table<Parts>("UpsertRequest")
            .example(
                """
                {"vectors": [
                  {"id": "doc-1", "vector": [0.1, 0.2, 0.3, 0.4],
                   "metadata": {"category": "documents"}},
                  {"id": "doc-2", "vector": [0.4, 0.3, 0.2, 0.1], "if_absent": true}],
                 "ack": "applied"}
                """)
            .field(
                "vectors",
                Type.of(Schemas.list(Schemas.ref(RECORD), Limit.BATCH_ITEMS), RecordBody::records),
                (p, v) -> p.records = v,
                "The records to write; no id twice")
            .needs("vectors")
            .field("ack", ACK, (p, v) -> p.ack = v, ABOUT_ACK);

    private static final Table<Parts> PATCH_FIELDS =
        new Table<Parts>("Patch")
            .about(
                "Keys merge, null removes. A new text of a record whose vector was made of its text"
                    + " also makes a new vector")
            .rule("anyOf", ONE_CHANGE)
            .field("metadata", METADATA, (p, v) -> p.metadata = v, ABOUT_PATCH)
            .field(
                "replace",
                BOOL.documentedDefault(false),
                (p, v) -> p.replace = v,
                "The metadata replaces the object instead of merging into it")
            .field(
                "at",
                STRING,
                (p, v) -> p.at = Optional.of(v),
                "Path of the object that the metadata is for, such as a.b, a[0] or a[]")
            .field(
                "remove",
                Shapes.list(STRING, MetadataEdit.REMOVE_MAX, "paths"),
                (p, v) -> p.remove = v,
                "Paths that are removed first, such as a.b or a[].b")
            .field(
                "vector",
                VectorValues.PATCHED,
                (p, v) -> p.patchedVector = Optional.of(v),
                "Replaces the default vector; null removes it")
            .field(
                "vectors",
                VectorValues.BY_NAME,
                (p, v) -> p.vectors = Optional.of(v),
                "Replace the vectors of these names; null removes one")
            .field("if_version", VERSION, (p, v) -> p.ifVersion = v, ABOUT_IF_VERSION)
            .field("ack", ACK, (p, v) -> p.ack = v, ABOUT_ACK);

    public static final Table<Parts> PATCH =
        PATCH_FIELDS
            .extended("PatchRequest")
            .example("{\"metadata\": {\"year\": 2025, \"category\": null}}");

    public static final Table<Parts> PATCH_ONE =
        PATCH_FIELDS
            .extended("PatchOneRequest")
            .example("{\"id\": \"..\", \"metadata\": {\"year\": 2025, \"category\": null}}")
            .oneOf("id", "filters")
            .field("id", ID, (p, v) -> p.id = v, "The record to change")
            .field(
                "filters",
                Types.FILTER,
                (p, v) -> p.filter = Optional.of(v),
                "Changes all that match; excludes id and if_version, and vectors can only be removed");

    static final Table<Parts> TRANSACTION_PATCH =
        new Table<Parts>("TransactionPatch")
            .take(
                PATCH_ONE,
                p -> p,
                "id",
                "metadata",
                "replace",
                "at",
                "remove",
                "vector",
                "vectors",
                "if_version")
            .rule("anyOf", ONE_CHANGE)
            .needs("id");

    static final Table<Parts> MATCHING_PATCH =
        new Table<Parts>("MatchingPatch")
            .about("Vectors can only be removed")
            .field(
                "filters",
                Types.FILTER,
                (p, v) -> p.filter = Optional.of(v),
                "The records to change")
            .needs("filters")
            .takeAllBut(TRANSACTION_PATCH, p -> p, "id", "if_version")
            .rule("anyOf", ONE_CHANGE);

    static final Table<Parts> TRANSACTION_DELETE =
        new Table<Parts>("TransactionDelete")
            .field("id", ID, (p, v) -> p.id = v, "The record to delete")
            .needs("id")
            .take(RECORD, p -> p, "if_version");

    private String id = "";
    private Optional<float[]> vector = Optional.empty();
    private Optional<NamedVector> patchedVector = Optional.empty();
    private Optional<List<NamedVector>> vectors = Optional.empty();
    private Optional<String> text = Optional.empty();
    private byte[] metadata = new byte[0];
    private List<PassageVector> passages = List.of();
    private boolean embedLater;
    private boolean replace;
    private Optional<String> at = Optional.empty();
    private List<String> remove = List.of();
    private boolean ifAbsent;
    private boolean ifPresent;
    private Optional<Filter> filter = Optional.empty();
    private long ifVersion;
    private String collection = "";
    private Ack ack = Ack.JOURNAL;
    private List<RecordParams> records = List.of();

    RecordParams record(Checks checks, String path) {
      return new RecordParams(
          path,
          id,
          vector,
          vectors,
          text,
          metadata,
          checks.condition(ifAbsent, ifPresent, ifVersion, path),
          passages,
          embedLater);
    }

    WriteItem.Patch patch(Checks checks, String path) {
      var changed = new ArrayList<>(vectors.orElse(List.of()));
      patchedVector.ifPresent(changed::add);
      MetadataEdit edit = checks.edit(metadata.length > 0, replace, at, remove, path);
      if (metadata.length == 0 && remove.isEmpty() && changed.isEmpty()) {
        throw Checks.invalid(
            "metadata, remove, vector or vectors is needed", Checks.under(path, "metadata"));
      }
      return new WriteItem.Patch(
          id, metadata, checks.condition(false, ifVersion, path), changed, edit);
    }

    Optional<Filter> filter() {
      return filter;
    }

    WriteItem.Delete delete(Checks checks, String path) {
      return new WriteItem.Delete(id, checks.condition(false, ifVersion, path));
    }
  }

  public Single single(byte[] body) {
    Parts p = bodies.read(body, Parts.SINGLE, new Parts());
    return new Single(p.collection, p.record(bodies.checks(), ""), p.ack);
  }

  public Batch batch(byte[] body) {
    Parts p = bodies.read(body, Parts.BATCH, new Parts());
    return new Batch(p.records, p.ack);
  }

  /** A patch of the record that the path names. */
  public Patch patch(byte[] body, String id) {
    Parts p = bodies.read(body, Parts.PATCH, new Parts());
    p.id = id;
    return new Patch(p.patch(bodies.checks(), ""), Optional.empty(), p.ack);
  }

  /** A patch that names its record itself, or has a filter. */
  public Patch patchOne(byte[] body) {
    Parts p = bodies.read(body, Parts.PATCH_ONE, new Parts());
    if (p.id.isEmpty() == p.filter.isEmpty()) {
      throw Checks.invalid("either id or filters is needed", "id");
    }
    WriteItem.Patch item = p.patch(bodies.checks(), "");
    if (p.filter.isPresent() && p.ifVersion != 0) {
      throw Checks.invalid("if_version needs id, the id of one record", "if_version");
    }
    return new Patch(item, p.filter, p.ack);
  }

  private static List<RecordParams> records(JsonIn in, Bodies bodies) {
    var records = new ArrayList<RecordParams>();
    var seen = new HashSet<String>();
    in.array();
    while (in.element()) {
      String path = "vectors[" + records.size() + "]";
      RecordParams record =
          Parts.RECORD.read(in, bodies, new Parts()).record(bodies.checks(), path);
      if (!record.id().isEmpty()) {
        bodies.checks().unique(seen, record.id(), path + ".id");
      }
      records.add(record);
      bodies.bounded(in, Limit.BATCH_ITEMS, records.size(), "vectors");
    }
    bodies.checks().items(records.size(), "vectors");
    return records;
  }
}
