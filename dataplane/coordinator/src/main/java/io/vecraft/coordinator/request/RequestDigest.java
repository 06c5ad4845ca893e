package io.vecraft.coordinator.request;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.NamedVectors;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * SHA-256 of what a request asks for, in one form: a retry has the same, another body has another.
 * Everything is preceded by its length or its number, so no two requests share a form. Text stands
 * for the vector that was made of it: an embedding provider need not repeat itself.
 */
public final class RequestDigest {
  private final Hasher hasher = Hashing.sha256().newHasher();

  private RequestDigest(String call) {
    text(call);
  }

  /** Of items of one collection. */
  public static ByteString ofItems(
      String call, String collection, List<? extends WriteItem> items) {
    var digest = new RequestDigest(call);
    digest.text(collection);
    digest.hasher.putInt(items.size());
    items.forEach(digest::item);
    return digest.done();
  }

  /** Of a transaction. */
  public static ByteString ofTransaction(List<TransactionOperation> operations) {
    var digest = new RequestDigest("transaction");
    digest.hasher.putInt(operations.size());
    for (TransactionOperation operation : operations) {
      digest.text(operation.collection());
      digest.item(operation.item());
    }
    return digest.done();
  }

  /** Of a batch of several operations. */
  public static ByteString ofBatch(String collection, Batch batch) {
    var digest = new RequestDigest("batch");
    digest.text(collection);
    digest.hasher.putBoolean(batch.stopAtMissing()).putInt(batch.operations().size());
    for (Batch.Operation operation : batch.operations()) {
      digest.text(operation.field());
      digest.text(operation.filter().map(Filter::toString).orElse(""));
      digest.hasher.putInt(operation.items().size());
      operation.items().forEach(digest::item);
    }
    return digest.done();
  }

  /** Of a call whose arguments are texts. */
  public static ByteString ofTexts(String call, String... arguments) {
    var digest = new RequestDigest(call);
    digest.hasher.putInt(arguments.length);
    for (String argument : arguments) {
      digest.text(argument);
    }
    return digest.done();
  }

  private void item(WriteItem item) {
    if (item instanceof WriteItem.Pinned pinned) {
      item(pinned.asked());
      return;
    }
    switch (item) {
      case WriteItem.Upsert u -> {
        vectors(NamedVectors.listed(u.vectors()));
        hasher.putByte((byte) 1);
        text(u.id());
        if (u.text().isEmpty()) {
          hasher.putByte((byte) 0).putInt(u.given().length);
          hasher.putBytes(Operations.littleEndian(u.given()));
        } else {
          hasher.putByte((byte) 1);
          text(u.text());
        }
        bytes(u.metadata());
      }
      case WriteItem.Patch p -> {
        edit(p.edit());
        vectors(NamedVectors.listed(p.vectors()));
        hasher.putByte((byte) 2);
        text(p.id());
        bytes(p.metadata());
      }
      case WriteItem.Pinned _ -> throw new IllegalStateException("pinned");
      case WriteItem.Delete d -> {
        hasher.putByte((byte) 3);
        text(d.id());
      }
    }
    switch (item.condition()) {
      case Condition.None() -> hasher.putByte((byte) 0);
      case Condition.IfAbsent() -> hasher.putByte((byte) 1);
      case Condition.IfVersion(long version) -> hasher.putByte((byte) 2).putLong(version);
      case Condition.IfPresent() -> hasher.putByte((byte) 3);
    }
  }

  /** Adds nothing to a patch that merges, whose digest earlier releases have stored. */
  private void edit(MetadataEdit edit) {
    if (edit.equals(MetadataEdit.MERGE)) {
      return;
    }
    hasher.putByte((byte) 5).putBoolean(edit.replace()).putInt(edit.remove().size());
    edit.remove().forEach(path -> text(path.toString()));
    text(edit.at().map(MetadataPath::toString).orElse(""));
  }

  /** Adds nothing to an item without named vectors, whose digest earlier releases have stored. */
  private void vectors(List<NamedVector> vectors) {
    if (vectors.isEmpty()) {
      return;
    }
    hasher.putByte((byte) 4).putInt(vectors.size());
    for (NamedVector vector : NamedVectors.sorted(vectors)) {
      text(vector.getName());
      bytes(vector.getDense().toByteArray());
      hasher.putBoolean(vector.hasSparse()).putInt(vector.getSparse().getIndicesCount());
      vector.getSparse().getIndicesList().forEach(hasher::putInt);
      hasher.putInt(vector.getSparse().getValuesCount());
      vector.getSparse().getValuesList().forEach(hasher::putFloat);
      hasher.putInt(vector.getMultiCount());
      vector.getMultiList().forEach(row -> bytes(row.toByteArray()));
    }
  }

  private void text(String text) {
    bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  private void bytes(byte[] bytes) {
    hasher.putInt(bytes.length).putBytes(bytes);
  }

  private ByteString done() {
    return ByteString.copyFrom(hasher.hash().asBytes());
  }
}
