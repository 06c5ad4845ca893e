package io.vecraft.edge.write;

import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.text.StoredTexts;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.storage.rpc.WireBytes;
import java.util.List;
import java.util.Optional;

/**
 * What one item of a write asks for.
 *
 * @param path of an upsert's record, or of a patch's metadata
 * @param text that the record has afterwards, or that its vector is to be made of; never blank
 * @param keepsText whether the record stores that text
 * @param vector that the caller gives; it has no numbers if there is none
 * @param passages that the caller gives with that vector
 * @param mayWait whether its vectors may be made after the write
 */
record TextChange(
    int position,
    boolean isPatch,
    String id,
    String path,
    Optional<String> text,
    boolean keepsText,
    float[] vector,
    List<PassageVector> passages,
    boolean mayWait) {
  Subject subject(String field) {
    return new Subject(id, Checks.under(path, field));
  }

  boolean copies(NamedVector stored) {
    return vector.length > 0
        && StoredTexts.isCopy(vector, WireBytes.floats(Embedding.firstVector(stored)));
  }
}
