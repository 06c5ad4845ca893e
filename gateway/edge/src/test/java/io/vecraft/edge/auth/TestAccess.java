package io.vecraft.edge.auth;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ClusterState;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import java.util.List;
import java.util.Optional;

/** The roles and collections of the tests of this package. */
final class TestAccess {
  static final Roles ROLES =
      Roles.of(
          List.of(
              Role.custom("ingest", List.of("records.write"), ""),
              Role.custom("purge", List.of("records.delete"), ""),
              Role.custom("keys", List.of("access.manage"), ""),
              Role.custom("own", List.of("records.read"), "{\"owner\":\"$user\"}"),
              Role.custom(
                  "staff",
                  List.of("records.read", "collection.read"),
                  "{\"acl\":{\"$in\":\"$groups\"}}")));

  static final Subject ANA = new Subject(Optional.of("ana"), List.of("hr"), Optional.empty());

  /** The alias {@code live} stands for {@code log-1}. */
  static final Catalog CATALOG =
      Catalog.restore(
          new Partitions(1),
          1,
          9,
          List.of(
              collection(1, "docs", false).build(),
              collection(2, "log-1", false).addAliases("live").build(),
              collection(3, "log-shop", true).build(),
              collection(4, "shop", true).build()),
          List.of(),
          ClusterState.getDefaultInstance());

  private TestAccess() {}

  private static CollectionState.Builder collection(long id, String name, boolean tenancy) {
    return CollectionState.newBuilder()
        .setId(id)
        .setDefinition(CollectionDefinition.newBuilder().setName(name).setTenancy(tenancy));
  }

  static Access access(String... grants) {
    return Access.of(List.of(grants), ROLES, ANA);
  }

  /** The empty text stands for no tenant. */
  static Permit permit(Access access, Endpoint endpoint, String tenant) {
    return new Permit(new Principal("k", access, "k"), endpoint, given(tenant), () -> CATALOG);
  }

  /** The empty text stands for no collection, or no tenant. */
  static AccessCheck check(Access access, Endpoint endpoint, String collection, String tenant) {
    return AccessCheck.of(
        new Principal("k", access, "k"), endpoint, given(collection), given(tenant), CATALOG);
  }

  private static Optional<String> given(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }
}
