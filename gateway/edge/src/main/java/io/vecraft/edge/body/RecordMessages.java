package io.vecraft.edge.body;

import com.google.protobuf.Struct;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.Structs;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.proto.api.PatchManyRequest;
import io.vecraft.proto.api.PatchRequest;
import io.vecraft.proto.api.Record;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Records that are written, as gRPC messages have them. */
public final class RecordMessages {
  private RecordMessages() {}

  public static RecordParams record(Record record, Checks checks, String path) {
    Optional<float[]> vector =
        record.getVectorCount() == 0
            ? Optional.empty()
            : Optional.of(
                checks.vector(
                    MessageValues.floats(record.getVectorCount(), record::getVector),
                    Checks.under(path, "vector")));
    String id = record.getId().isEmpty() ? "" : checks.id(record.getId(), Checks.under(path, "id"));
    return new RecordParams(
        path,
        id,
        vector,
        record.getVectorsCount() == 0
            ? Optional.empty()
            : Optional.of(VectorMessages.read(record.getVectorsMap(), checks, path)),
        record.getText().isEmpty() ? Optional.empty() : Optional.of(record.getText()),
        metadata(
            record.hasMetadata(), record.getMetadata(), record.getMetadataJson(), checks, path),
        checks.condition(
            record.getIfAbsent(),
            record.getIfPresent(),
            MessageValues.stamp(record.getIfVersion(), Checks.under(path, "if_version")),
            path),
        VectorMessages.passages(record.getPassagesList(), checks, path),
        record.getEmbedLater());
  }

  public static RecordBody.Patch patch(PatchRequest request, Checks checks) {
    var item =
        new WriteItem.Patch(
            checks.id(request.getId(), "id"),
            metadata(
                request.getMetadataJson().isEmpty() || request.hasMetadata(),
                request.getMetadata(),
                request.getMetadataJson(),
                checks,
                ""),
            condition(request.getIfVersion(), checks, ""),
            VectorMessages.patched(
                request.hasVector(), request.getVector(), request.getVectorsMap(), checks, ""),
            edit(request.getReplace(), request.getAt(), request.getRemoveList(), checks, ""));
    return new RecordBody.Patch(item, Optional.empty(), MessageValues.ack(request.getAck()));
  }

  public static RecordBody.Patch patchMany(PatchManyRequest request, Checks checks) {
    Ack ack = MessageValues.ack(request.getAck());
    Optional<Filter> filter = checks.filterOfMessage(request.getFilter(), request.getFiltersMap());
    if (filter.isPresent() == request.getAll()) {
      throw Checks.invalid("either a filter or all is needed", "filter");
    }
    String json = request.getMetadataJson();
    if (!request.hasMetadata() && json.isEmpty() && request.getRemoveCount() == 0) {
      throw Checks.invalid("metadata, metadata_json or remove is needed", "metadata");
    }
    byte[] metadata = metadata(request.hasMetadata(), request.getMetadata(), json, checks, "");
    MetadataEdit edit =
        edit(request.getReplace(), request.getAt(), request.getRemoveList(), checks, "");
    var item = new WriteItem.Patch("", metadata, Condition.NONE, List.of(), edit);
    return new RecordBody.Patch(item, Optional.of(filter.orElse(Filter.ALL)), ack);
  }

  /** The delete of one record, whose fields stand at {@code path}. */
  static WriteItem.Delete delete(String id, long ifVersion, Checks checks, String path) {
    return new WriteItem.Delete(
        checks.id(id, Checks.under(path, "id")), condition(ifVersion, checks, path));
  }

  static Condition condition(long ifVersion, Checks checks, String path) {
    long version = MessageValues.stamp(ifVersion, Checks.under(path, "if_version"));
    return checks.condition(false, version, path);
  }

  /** Metadata in either form; empty where there is none. */
  static byte[] metadata(
      boolean hasStruct, Struct struct, String json, Checks checks, String path) {
    if (!json.isEmpty()) {
      String field = Checks.under(path, "metadata_json");
      if (hasStruct) {
        throw Checks.invalid("metadata and metadata_json exclude each other", field);
      }
      return checks.metadata(json.getBytes(StandardCharsets.UTF_8), field);
    }
    String field = Checks.under(path, "metadata");
    return hasStruct ? checks.metadata(Structs.json(struct, field), field) : new byte[0];
  }

  /** What a patch does with metadata; a message without metadata has an empty object. */
  static MetadataEdit edit(
      boolean replace, String at, List<String> remove, Checks checks, String path) {
    return checks.edit(
        /* hasMetadata= */ true,
        replace,
        Optional.of(at).filter(text -> !text.isEmpty()),
        remove,
        path);
  }
}
