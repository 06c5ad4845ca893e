package io.vecraft.storage.read;

import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.proto.journal.Patch;
import java.util.Optional;

/** A {@link MetadataEdit} in a patch of the journal. */
public final class PatchEdits {
  private PatchEdits() {}

  /**
   * The edit of a patch.
   *
   * @throws IllegalArgumentException if a path is malformed, which the gateway keeps out
   */
  public static MetadataEdit of(Patch patch) {
    return new MetadataEdit(
        patch.getReplace(),
        Optional.of(patch.getAt()).filter(at -> !at.isEmpty()).map(MetadataPath::parse),
        patch.getRemoveList().stream().map(MetadataPath::parse).toList());
  }

  /** Gives a patch the edit; a plain merge sets no field. */
  public static Patch.Builder set(Patch.Builder patch, MetadataEdit edit) {
    edit.at().ifPresent(at -> patch.setAt(at.toString()));
    edit.remove().forEach(path -> patch.addRemove(path.toString()));
    return patch.setReplace(edit.replace());
  }
}
