package io.vecraft.edge;

/** When a port builds its gRPC service, which takes about as long as the rest of a start. */
public enum GrpcStart {
  /** For a gateway of a cluster, which gets calls with deadlines as soon as it is ready. */
  BEFORE_LISTENING,
  /** For a single node, which must start quickly and often never needs the service. */
  AT_FIRST_CALL
}
