package io.vecraft.coordinator.write;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.coordinator.request.RecordText;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.index.metadata.SchemaValidator;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.FeatureLevels.Need;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.rpc.WireBytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** What a written item must be, whoever sent it. Messages name the field by its path. */
final class WriteValidation {
  /** Longest id, bytes of UTF-8. */
  static final int ID_BYTES_MAX = 512;

  private final CollectionDefinition definition;
  private final SchemaValidator schema;
  private final int metadataBytesMax;
  private final Consumer<Need> needs;

  WriteValidation(CollectionDefinition definition, int metadataBytesMax) {
    this(definition, metadataBytesMax, need -> {});
  }

  /** As the other constructor; {@code needs} is told of values that older processes misread. */
  WriteValidation(CollectionDefinition definition, int metadataBytesMax, Consumer<Need> needs) {
    this.needs = needs;
    this.metadataBytesMax = metadataBytesMax;
    this.definition = definition;
    this.schema = SchemaValidator.of(MetadataSchema.of(definition.getSchemaMap()));
  }

  /** Ids of one request: present where they must be, not too long, none twice. */
  static void checkIds(List<? extends WriteItem> items, String list) {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < items.size(); i++) {
      String id = items.get(i).id();
      String field = list + "[" + i + "].id";
      if (id.isEmpty()) {
        if (!(items.get(i) instanceof WriteItem.Upsert)) {
          throw new VecraftException(ErrorCode.INVALID_ARGUMENT, "id is required", field);
        }
        continue;
      }
      checkId(id, field);
      if (!seen.add(id)) {
        throw new VecraftException(
            ErrorCode.DUPLICATE_ID, "id " + id + " is in the request twice", field);
      }
    }
  }

  /** One id. */
  static void checkId(String id, String field) {
    byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
    if (bytes.length == 0 || bytes.length > ID_BYTES_MAX) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "id has %d bytes, allowed are 1 to %d".formatted(bytes.length, ID_BYTES_MAX),
          field);
    }
    if (!new String(bytes, StandardCharsets.UTF_8).equals(id)) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT, "id is not valid Unicode: half of a surrogate pair", field);
    }
  }

  /**
   * The item as it is journaled: metadata and named vectors in their one form.
   *
   * @param field path of the item
   */
  WriteItem checked(WriteItem item, String field) {
    return switch (item) {
      case WriteItem.Upsert u -> {
        if (u.vector().length > 0 && !Embedding.hasColumns(definition)) {
          VectorChecks.check(u.vector(), definition, field + ".vector");
        }
        List<NamedVector> vectors = ofRecord(u.vectors(), field);
        byte[] metadata =
            RecordText.kept(
                metadata(u.metadata(), MetadataEdit.REPLACE, field),
                u.text(),
                schema,
                metadataBytesMax);
        var checked =
            new WriteItem.Upsert(u.id(), u.vector(), metadata, u.text(), u.condition(), vectors);
        yield u.vector().length > 0 && Embedding.hasColumns(definition)
            ? placed(checked, field)
            : checked;
      }
      case WriteItem.Patch p ->
          new WriteItem.Patch(
              p.id(), changes(p, field), p.condition(), vectors(p.vectors(), field), p.edit());
      case WriteItem.Pinned p -> {
        byte[] changes = changes(p.asked(), field);
        List<NamedVector> vectors =
            vectors(
                (p.written() instanceof WriteItem.Patch written ? written : p.asked()).vectors(),
                field);
        yield switch (p.written()) {
          case WriteItem.Upsert u -> {
            VectorChecks.check(u.vector(), definition, field + ".metadata.text");
            // What the record had before is not checked again, as with every patch.
            List<NamedVector> all = NamedVectors.patched(u.vectors(), NamedVectors.named(vectors));
            yield new WriteItem.Pinned(
                p.asked(),
                new WriteItem.Upsert(
                    u.id(), u.vector(), u.metadata(), u.text(), u.condition(), all));
          }
          default ->
              new WriteItem.Pinned(
                  p.asked(),
                  new WriteItem.Patch(p.id(), changes, p.condition(), vectors, p.asked().edit()));
        };
      }
      case WriteItem.Delete d -> d;
    };
  }

  /** The record with its default vector checked, and where {@link #inColumns} puts it. */
  private WriteItem.Upsert placed(WriteItem.Upsert u, String field) {
    var given = new ArrayList<>(u.vectors());
    given.add(NamedVector.newBuilder().setDense(WireBytes.of(u.vector())).build());
    List<NamedVector> all = vectors(given, field);
    float[] vector =
        NamedVectors.find(all, NamedVectors.DEFAULT).isPresent() ? u.vector() : new float[0];
    return new WriteItem.Upsert(
        u.id(), vector, u.metadata(), u.text(), u.condition(), NamedVectors.named(all));
  }

  /**
   * A caller's default vector belongs to the serving embedding, and its removal concerns all. An
   * item that names the serving column was prepared by the gateway, and stays as it is.
   */
  private List<NamedVector> inColumns(List<NamedVector> given, String field) {
    Optional<NamedVector> own = NamedVectors.find(given, NamedVectors.DEFAULT);
    Embedding serving = Embedding.serving(definition);
    if (own.isEmpty()
        || (serving.isColumn() && NamedVectors.find(given, serving.name()).isPresent())) {
      return given;
    }
    var placed = new ArrayList<>(NamedVectors.named(given));
    if (VectorKind.of(own.get()).isPresent()) {
      placed.add(
          serving.own(VectorChecks.checked(own.get(), definition, field + ".vector").getDense()));
    } else {
      placed.removeIf(vector -> Embedding.namesColumn(vector.getName()));
      Embedding.all(definition).forEach(one -> placed.add(one.own(ByteString.EMPTY)));
    }
    return placed;
  }

  private List<NamedVector> ofRecord(List<NamedVector> given, String field) {
    if (given.isEmpty()) {
      return given;
    }
    if (NamedVectors.find(given, NamedVectors.DEFAULT).isPresent()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "a name is empty; the default vector belongs in the field vector",
          field + ".vectors");
    }
    return NamedVectors.patched(List.of(), vectors(given, field));
  }

  private List<NamedVector> vectors(List<NamedVector> given, String field) {
    var checked = new ArrayList<NamedVector>(given.size());
    boolean columns = Embedding.hasColumns(definition);
    for (NamedVector vector : NamedVectors.sorted(columns ? inColumns(given, field) : given)) {
      String name = vector.getName();
      String path = field + (name.isEmpty() ? ".vector" : ".vectors." + name);
      if (!checked.isEmpty() && checked.getLast().getName().equals(name)) {
        throw new VecraftException(
            ErrorCode.INVALID_ARGUMENT, "the vector appears more than once in the record", path);
      }
      if (Embedding.namesMark(name)) {
        checked.add(vector);
      } else if (Embedding.namesColumn(name) || (columns && name.isEmpty())) {
        VectorChecks.checkEmbedded(vector, definition, field + ".vector");
        checked.add(vector);
      } else if (VectorKind.of(vector).isPresent()) {
        checked.add(VectorChecks.checked(vector, definition, path));
      } else {
        var _ = VectorChecks.definition(name, definition, path);
        checked.add(vector);
      }
    }
    return checked;
  }

  private byte[] changes(WriteItem.Patch patch, String field) {
    int removed = patch.edit().remove().size();
    long inEach = patch.edit().remove().stream().filter(MetadataPath::hasEach).count();
    if (removed > MetadataEdit.REMOVE_MAX || inEach > MetadataEdit.REMOVE_EACH_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "the patch removes %d paths, %d of them with []; allowed are %d and %d"
              .formatted(removed, inEach, MetadataEdit.REMOVE_MAX, MetadataEdit.REMOVE_EACH_MAX),
          field + ".remove");
    }
    return metadata(patch.metadata(), patch.edit(), field);
  }

  private byte[] metadata(byte[] json, MetadataEdit edit, String field) {
    try {
      byte[] canonical = MetadataJson.canonical(json, metadataBytesMax);
      byte[] placed =
          edit.at().isEmpty()
              ? canonical
              : MetadataJson.canonical(edit.placed(canonical), metadataBytesMax);
      schema
          .check(placed)
          .map(time ->
              new Need(
                  time.shortened() ? FeatureLevels.SEARCH : FeatureLevels.SPELLINGS,
                  time.shortened() ? "a time without its zone or seconds" : "a time in this form",
                  field + ".metadata." + time.field()))
          .ifPresent(needs);
      return canonical;
    } catch (MetadataException e) {
      ErrorCode code =
          switch (e.kind()) {
            case MALFORMED -> ErrorCode.INVALID_ARGUMENT;
            case LIMIT -> ErrorCode.LIMIT_EXCEEDED;
            case SCHEMA -> ErrorCode.SCHEMA_VIOLATION;
          };
      String path = field + ".metadata" + (e.field().isEmpty() ? "" : "." + e.field());
      throw new VecraftException(code, String.valueOf(e.getMessage()), path);
    }
  }
}
