package io.vecraft.edge.read;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.HistoryAnswer;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.read.VersionView;
import java.util.List;
import java.util.stream.Stream;

/**
 * History and journal for a caller that may not read the records: who changed what and when stays,
 * and the metadata becomes an empty object, so that no field of an answer is missing.
 */
public final class HiddenContents {
  private static final String CODE = "contents_hidden";
  private static final ByteString EMPTY = ByteString.copyFromUtf8("{}");

  private HiddenContents() {}

  public static HistoryAnswer of(HistoryAnswer answer, String collection) {
    List<VersionView> versions = answer.versions().stream().map(HiddenContents::of).toList();
    Warning hidden = warning("versions", "collection " + collection);
    return new HistoryAnswer(
        versions,
        answer.cursor(),
        answer.consistency(),
        Stream.concat(answer.warnings().stream(), Stream.of(hidden)).toList());
  }

  private static VersionView of(VersionView version) {
    byte[] metadata = version.kind().equals("delete") ? new byte[0] : EMPTY.toByteArray();
    return new VersionView(
        version.version(), version.kind(), version.requestId(), version.principal(), metadata);
  }

  /** Whether an operation carries contents of a record. */
  public static boolean areIn(Operation operation) {
    return operation.hasUpsert() || operation.hasPatch();
  }

  /** The paths of a patch are keys of the metadata, so they go too. No answer shows vectors. */
  public static Operation of(Operation operation) {
    Operation.Builder hidden = operation.toBuilder();
    if (operation.hasUpsert()) {
      hidden.getUpsertBuilder().setMetadata(EMPTY);
    } else {
      hidden.getPatchBuilder().setMetadata(EMPTY).clearAt().clearRemove();
    }
    return hidden.build();
  }

  public static Warning warning(String field, String records) {
    return new Warning(
        CODE,
        field,
        "the metadata is withheld and shown as empty: the caller lacks the permission records.read, without a filter, on "
            + records);
  }
}
