package io.vecraft.operator.cluster.layout;

/** Ports of the processes. */
public final class Ports {
  /** Services between processes. */
  public static final int INTERNAL = 9000;

  /** Replication between journal nodes. */
  public static final int REPLICATION = 9001;

  /** Health and metrics. */
  public static final int OPS = 9002;

  /** The port for clients. */
  public static final int PUBLIC = 8750;

  /** Where Qdrant's clients expect REST and gRPC. */
  public static final int QDRANT_REST = 6333;

  public static final int QDRANT_GRPC = 6334;

  public static final int ETCD_CLIENT = 2379;
  public static final int ETCD_PEER = 2380;

  /** Health and metrics of etcd. */
  public static final int ETCD_OPS = 2381;

  private Ports() {}
}
