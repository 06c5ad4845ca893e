package io.vecraft.coordinator.request;

import com.google.protobuf.ByteString;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.storage.read.PatchEdits;
import io.vecraft.storage.read.RecordView;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** Items as operations of the journal. */
public final class Operations {
  private Operations() {}

  /** The operation of an item in its collection; without a tenant its id is the stored one. */
  public static Operation of(CollectionState collection, Optional<String> tenant, WriteItem item) {
    if (item instanceof WriteItem.Pinned pinned) {
      return of(collection, tenant, pinned.written());
    }
    String id = Tenants.storedId(tenant, item.id());
    Operation.Builder operation = routed(collection, id);
    switch (item) {
      case WriteItem.Upsert u -> {
        var upsert =
            Upsert.newBuilder()
                .setId(id)
                .setVector(vector(u.vector()))
                .addAllNamedVectors(u.vectors())
                .setMetadata(ByteString.copyFrom(u.metadata()));
        if (u.condition().conditional()) {
          upsert.setPrecondition(u.condition().toProto());
        }
        operation.setUpsert(upsert);
      }
      case WriteItem.Patch p -> {
        var patch = Patch.newBuilder().setId(id).setMetadata(ByteString.copyFrom(p.metadata()));
        PatchEdits.set(patch, p.edit()).addAllVectors(p.vectors());
        if (p.condition().conditional()) {
          patch.setPrecondition(p.condition().toProto());
        }
        operation.setPatch(patch);
      }
      case WriteItem.Pinned _ -> throw new IllegalStateException("pinned");
      case WriteItem.Delete d -> {
        var delete = Delete.newBuilder().setId(id);
        if (d.condition().conditional()) {
          delete.setPrecondition(d.condition().toProto());
        }
        operation.setDelete(delete);
      }
    }
    return operation.build();
  }

  /** An operation without a kind, for the shard of a stored id. */
  public static Operation.Builder routed(CollectionState collection, String id) {
    ShardPlacement shard = ShardHash.placementOf(collection, id);
    return Operation.newBuilder()
        .setCollectionId(collection.getId())
        .setShard(ShardSplits.root(shard))
        .setDetachedShard(shard.getDetachedShard())
        .setShardEpoch(shard.getEpoch())
        .setSchemaStamp(collection.getSchemaStamp());
  }

  /** The delete of a record that was read; it holds while the record has that version. */
  public static Operation deleteOf(
      CollectionState collection, Optional<String> tenant, RecordView read) {
    return deleteOf(collection, tenant, read.id(), read.version());
  }

  public static Operation deleteOf(
      CollectionState collection, Optional<String> tenant, String id, long version) {
    var item = new WriteItem.Delete(id, Condition.ifVersion(version));
    Operation.Builder operation = of(collection, tenant, item).toBuilder();
    operation.getDeleteBuilder().setVersionRead(true);
    return operation.build();
  }

  /** The size of a write, which stays the same when its shard moves: a retry is divided by it. */
  public static int bytes(Operation write) {
    return write.toBuilder().clearDetachedShard().setShardEpoch(1).build().getSerializedSize();
  }

  private static ByteString vector(float[] vector) {
    return ByteString.copyFrom(littleEndian(vector));
  }

  /** A vector as the journal has it. */
  public static byte[] littleEndian(float[] vector) {
    ByteBuffer bytes =
        ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(vector);
    return bytes.array();
  }

  /** The kind in answers, lower case. */
  public static String kind(Operation operation) {
    return operation.getKindCase().name().toLowerCase(java.util.Locale.ROOT);
  }
}
