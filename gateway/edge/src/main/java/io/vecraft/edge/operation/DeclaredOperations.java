package io.vecraft.edge.operation;

import java.util.List;
import java.util.stream.Stream;

/** All declared operations, in the order of the OpenAPI document. */
public final class DeclaredOperations {
  public static final List<Operation> ALL =
      Stream.of(
              QueryOperations.ALL,
              RecordOperations.ALL,
              TenantOperations.ALL,
              CollectionOperations.ALL,
              ErasureOperations.ALL,
              IdentityOperations.ALL,
              ClusterOperations.ALL,
              RequestOperations.ALL,
              ArchiveOperations.ALL,
              CredentialOperations.ALL,
              CallerOperations.ALL,
              LineageOperations.ALL,
              List.of(RecordOperations.CHECKSUMS))
          .flatMap(List::stream)
          .toList();

  private DeclaredOperations() {}
}
