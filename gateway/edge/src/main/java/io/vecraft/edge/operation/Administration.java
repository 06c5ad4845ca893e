package io.vecraft.edge.operation;

import java.util.List;
import java.util.stream.Stream;

/** All declared operations, in the order of the OpenAPI document. */
public final class Administration {
  public static final List<Operation> ALL =
      Stream.of(
              CollectionOperations.ALL,
              ErasureOperations.ALL,
              IdentityOperations.ALL,
              ClusterOperations.ALL,
              ArchiveOperations.ALL,
              CredentialOperations.ALL)
          .flatMap(List::stream)
          .toList();

  private Administration() {}
}
