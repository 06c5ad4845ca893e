package io.vecraft.edge.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.coordinator.Allowance;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PermitTest {
  private static final List<Endpoint> ONE_OF_EACH_SCOPE =
      List.of(
          Endpoint.HEALTH,
          Endpoint.GET_CLUSTER,
          Endpoint.SEARCH,
          Endpoint.TRANSACTION,
          Endpoint.TAIL,
          Endpoint.LIST_COLLECTIONS);

  private static final Map<Scope, Consumer<Permit>> CHECKS =
      Map.of(
          Scope.CLUSTER, Permit::checkCluster,
          Scope.COLLECTION, permit -> permit.check("a"),
          Scope.COLLECTIONS, permit -> permit.checkEach(List.of("a", "b")),
          Scope.COLLECTION_OR_CLUSTER, permit -> permit.checkCollectionOrCluster(Optional.empty()),
          Scope.VISIBLE, permit -> permit.visible().test("a"));

  @Test
  void onlyTheCheckOfTheDeclaredScopeCounts() {
    for (Endpoint endpoint : ONE_OF_EACH_SCOPE) {
      CHECKS.forEach((scope, check) -> {
        var permit = new Permit(Principal.LOCAL, endpoint);
        if (scope == endpoint.scope()) {
          assertThatThrownBy(permit::requireChecked).hasMessageContaining("has not checked");
          check.accept(permit);
          permit.requireChecked();
        } else {
          assertThatThrownBy(() -> check.accept(permit)).hasMessageContaining("is declared with");
        }
      });
    }
  }

  @Test
  void aCheckThatFailsLeavesTheCallUnchecked() {
    var writer = caller("write:a");
    var permit = new Permit(writer, Endpoint.TRANSACTION);
    assertThatThrownBy(() -> permit.checkEach(List.of("a", "b")))
        .hasMessageContaining("the caller k lacks the permission records.write on collection b");
    assertThatThrownBy(permit::requireChecked).hasMessageContaining("has not checked");
  }

  @Test
  void aCallThatIsDeclaredToReadCannotWrite() {
    var search = new Permit(Principal.LOCAL, Endpoint.SEARCH);
    search.check("a");
    for (Permit permit : List.of(search, new Permit(Principal.NOBODY, Endpoint.HEALTH))) {
      assertThatThrownBy(permit::writeScope).hasMessageContaining("declared to read");
    }
  }

  @Test
  void aNameThatALaggingCatalogLacksIsGuardedAsItMayBeAnAlias() {
    var permit = new Permit(caller("read:a"), Endpoint.SEARCH);
    permit.check("a");
    assertThat(permit.readScope().guard().granted()).contains(List.of(Allowance.of("a")));
  }

  private static Principal caller(String... grants) {
    return new Principal("k", Access.of(List.of(grants), Roles.PREDEFINED, Subject.NONE), "k");
  }
}
