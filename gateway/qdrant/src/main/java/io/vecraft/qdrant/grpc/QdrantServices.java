package io.vecraft.qdrant.grpc;

import io.qdrant.client.grpc.QdrantGrpc;
import io.qdrant.client.grpc.QdrantOuterClass.HealthCheckReply;
import io.vecraft.edge.Face;
import io.vecraft.edge.grpc.UnaryMethods;
import io.vecraft.qdrant.Qdrant;

/** Puts Qdrant's gRPC services together. */
public final class QdrantServices {
  private static final HealthCheckReply HEALTH =
      HealthCheckReply.newBuilder()
          .setTitle(Qdrant.TITLE)
          .setVersion(Qdrant.VERSION)
          .setCommit(Qdrant.COMMIT)
          .build();

  private QdrantServices() {}

  /** Every method of the services that Qdrant's clients call, each with its row of access. */
  public static UnaryMethods of(Qdrant qdrant, Face.Context context) {
    var all = new UnaryMethods(context.services(), context.blocking(), context.closing());
    var methods = new Methods(all, context.services());
    all.constant(QdrantGrpc.getHealthCheckMethod(), HEALTH);
    PointMethods.bind(methods, qdrant);
    CollectionMethods.bind(methods, qdrant.collections(), qdrant.aliases());
    SnapshotMethods.bind(methods, qdrant.collections(), context.services().admin().archives());
    return all;
  }
}
