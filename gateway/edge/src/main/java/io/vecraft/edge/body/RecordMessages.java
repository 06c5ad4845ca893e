package io.vecraft.edge.body;

import com.google.protobuf.Struct;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.Structs;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.index.metadata.MetadataEdit;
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

  /** Metadata in either form; empty where there is none. */
  public static byte[] metadata(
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
  public static MetadataEdit edit(
      boolean replace, String at, List<String> remove, Checks checks, String path) {
    return checks.edit(
        /* hasMetadata= */ true,
        replace,
        Optional.of(at).filter(text -> !text.isEmpty()),
        remove,
        path);
  }
}
