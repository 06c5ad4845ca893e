package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three tenants with equal ids answer every request as three separate collections do, which have
 * had the same writes: also scores, conditions and the past, across a split, after a restart and
 * after a restore.
 */
class TenantsModelTest extends ComparedCollections {
  /** Their stored ids begin alike, and with two shards some of them share one. */
  private static final List<String> TENANTS = List.of("a", "a-b", "a0");

  @Override
  List<String> owners() {
    return TENANTS;
  }

  /** One tenant in the shared collection, and the collection that stands for it. */
  @Override
  List<Side> sides(String tenant) {
    return List.of(
        new Side("shared", List.of(STRONG, "X-Tenant: " + tenant)),
        new Side("own-" + tenant, List.of(STRONG)));
  }

  @Test
  void threeTenantsEqualThreeCollections() {
    run(10);
  }

  @Test
  @Tag("last_tier")
  void alsoAfterManyWrites() {
    run(100);
  }

  private void run(int steps) {
    try (Standalone _ = start("data")) {
      ok(
          http.send(
              "PUT",
              "/v1/collections/shared",
              DEFINITION.formatted(",\"tenancy\":true,\"shards\":2")));
      for (String tenant : TENANTS) {
        ok(http.send("PUT", "/v1/collections/own-" + tenant, DEFINITION.formatted("")));
        both(tenant, "/vectors", NO_VERSION, "{'vectors':[%s]}".formatted(records(IDS.size())));
      }
      steps(steps);
      addLargeNeighbour();
      steps(steps);
      split("shared", 5);
      ok(http.send("POST", "/v1/collections/shared/compact", ""));
    }
    try (Standalone _ = start("data")) {
      TENANTS.forEach(this::readEverything);
      steps(steps);
    }
    DatabaseRestore.of(new Past(archive(), "latest", Optional.empty()))
        .write(directory.resolve("restored"), _ -> {});
    try (Standalone _ = start("restored")) {
      steps(steps);
      TENANTS.forEach(this::readEverything);
    }
    assertThat(outcomes).contains("conflict", "updated", "deleted");
  }

  /** It makes the first tenant a small part of its shard, which is then read in other ways. */
  private void addLargeNeighbour() {
    String name =
        IntStream.range(0, 100)
            .mapToObj(i -> "large" + i)
            .filter(
                other -> ShardHash.shardOf(other, 2) == ShardHash.shardOf(TENANTS.getFirst(), 2))
            .findFirst()
            .orElseThrow();
    String records =
        IntStream.range(0, 400).mapToObj(i -> record("" + i, "")).collect(Collectors.joining(","));
    ok(
        http.send(
            "POST",
            "/v1/collections/shared/vectors",
            ("{'vectors':[" + records + "]}").replace('\'', '"'),
            "X-Tenant: " + name));
  }
}
