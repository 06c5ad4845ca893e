package io.vecraft.coordinator.write;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.Barriers;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import java.util.Set;

/**
 * Gives a write that reads first the timestamp of its read: that of a record without effect in
 * TRANSACTION, under the request's id. A retry is answered with the first record, so it reads the
 * same and writes the same. Everything acknowledged before the request began is below it.
 */
record Marks(ClusterAccess cluster, Appender appender) {
  /**
   * The timestamp, once replicas can be read at it and the catalog here has reached it.
   *
   * @param partitions of the shards that will be read
   */
  long take(
      WriteContext context,
      CollectionState collection,
      ByteString digest,
      Set<Integer> partitions) {
    Operation mark =
        Operation.newBuilder()
            .setCollectionId(collection.getId())
            .setOpenShard(
                OpenShard.newBuilder().setEpoch(1).setSchemaStamp(collection.getSchemaStamp()))
            .build();
    Outcome outcome =
        appender.append(
            Partitions.TRANSACTION,
            append(context, collection, digest).addOperations(mark).build(),
            context.deadline());
    if (isMoved(outcome)) {
      throw new VecraftException(
          ErrorCode.COLLECTION_NOT_FOUND,
          "collection " + collection.getDefinition().getName() + " is being dropped",
          "collection");
    }
    long asOf = outcome.orThrow().stamp();
    Barriers.Barrier barrier = cluster.barriers().sync(partitions, context.deadline());
    cluster.catalogAt(barrier);
    cluster.replicas().awaitCatalog(barrier.stamp(), context.deadline());
    return asOf;
  }

  /** An append of the request, without operations. */
  static Append.Builder append(
      WriteContext context, CollectionState collection, ByteString digest) {
    return Append.newBuilder()
        .setRequestId(context.requestId())
        .setRequestDigest(digest)
        .setPrincipal(context.principal())
        .setTraceId(context.traceId())
        .setTenant(context.tenant().orElse(""))
        .setMinStamp(Math.max(context.sessionStamp(), collection.getSchemaStamp()));
  }

  static boolean isMoved(Outcome outcome) {
    return outcome instanceof Outcome.Failed(VecraftException error)
        && error.code() == ErrorCode.MOVED;
  }
}
