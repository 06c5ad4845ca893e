package io.vecraft.qdrant.face;

import com.linecorp.armeria.server.ServerBuilder;
import io.vecraft.edge.Face;
import io.vecraft.qdrant.Qdrant;
import io.vecraft.qdrant.grpc.QdrantServices;
import io.vecraft.qdrant.rest.QdrantRest;
import java.util.List;
import java.util.Optional;

/** Qdrant's API. Each of its ports answers REST and gRPC, so a client may name either. */
public final class QdrantFace implements Face {
  private final List<Integer> ports;
  private final boolean smallNumbers;

  private QdrantFace(List<Integer> ports, boolean smallNumbers) {
    this.smallNumbers = smallNumbers;
    this.ports = List.copyOf(ports);
  }

  /** The face on these ports; 0 picks a free one. No class of it is loaded before this call. */
  public static Face on(List<Integer> ports, boolean smallNumbers) {
    return new QdrantFace(ports, smallNumbers);
  }

  @Override
  public void addTo(ServerBuilder server, Context context) {
    // Its paths, such as /metrics and /, have other answers than those of the gateway's own port.
  }

  @Override
  public Optional<Separate> separate(Context context) {
    var qdrant = new Qdrant(context.services());
    return Optional.of(
        new Separate(
            ports,
            "--qdrant-port",
            QdrantRest.build(qdrant, context, smallNumbers),
            () -> QdrantServices.of(qdrant, context).build()));
  }
}
