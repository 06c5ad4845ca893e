package io.vecraft.edge.auth;

import static io.vecraft.edge.auth.TestAccess.CATALOG;
import static io.vecraft.edge.auth.TestAccess.ROLES;
import static io.vecraft.edge.auth.TestAccess.access;
import static io.vecraft.edge.auth.TestAccess.check;
import static io.vecraft.edge.auth.TestAccess.permit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.coordinator.AliasGuard;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What roles, patterns and filters allow, and what must be refused. */
class RolesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "read:l*g | a star stands only at the end",
        "read:** | a star stands only at the end",
        "read:acme.* | this one has '.'",
        "read:/t | no collection after the colon",
        "read:docs/ | a tenant is",
        "read:docs/* | a tenant is",
        "read:docs/a/b | a tenant is",
        "Read | a grant is a role",
        "reader:docs | role reader does not exist",
        "keys:docs | would allow nothing",
      })
  void aMalformedGrantIsRefused(String grant, String message) {
    assertThatThrownBy(() -> Access.ALL.requireMayGive(List.of(grant), ROLES))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "admin | records.read | \"\" | is predefined",
        "R | records.read | \"\" | a role's name",
        "r | records.peek | \"\" | a permission is one of records.read",
        "r | records.write | {'a':1} | not records.write",
        "r | records.history | {'a':1} | not records.history",
        "r | collection.read | {'a':1} | needs records.read",
        "r | records.read | {'$not':{'a':1}} | $not is not allowed",
        "r | records.read | {'$or':[{'a':1},{'b':{'$ne':1}}]} | $ne is not allowed",
        "r | records.read | {'a':{'$nin':'$groups'}} | $nin is not allowed",
        "r | records.read | {'a':{'$exists':false}} | $exists without true",
        "r | records.read | {'a':{'$empty':true}} | $empty is not allowed",
        "r | records.read | {'a':{'$size':0}} | $size is not allowed",
        "r | records.read | {} | a condition is an object with a field",
        "r | records.read | {'$or':[{}]} | a condition is an object with a field",
        "r | records.read | {'$and':[]} | at least one condition",
        "r | records.read | {'a':{}} | needs a value or an operator",
        "r | records.read | {'a':'$group'} | $group is none of",
        "r | records.read | {'a':'$groups'} | $groups is a list",
        "r | records.read | {'a':{'$prefix':'$user'}} | $user can stand only",
        "r | records.read | {'a':1,'a':2} | not JSON",
      })
  void aRoleThatCouldShowTooMuchIsRefused(
      String name, String permission, String filter, String message) {
    assertThatThrownBy(() -> Role.custom(name, List.of(permission), filter.replace('\'', '"')))
        .hasMessageContaining(message);
  }

  @Test
  void valuesStayTextsAndAMissingOneMatchesNothing() {
    ReadFilter filter =
        ReadFilter.parse(
            json(
                "{'$or':[{'a':{'$in':['$$x','$groups']}},{'b':'$user'},{'c':{'$eq':'$tenant'}}]}"));
    var subject = new Subject(Optional.of("$groups"), List.of("\"]}", "$user"), Optional.empty());
    assertThat(filter.bind(subject).json())
        .isEqualTo(
            json(
                "{'$or':[{'a':{'$in':['$x','\\']}','$user']}},{'b':'$groups'},{'c':{'$in':[]}}]}"));
  }

  private static String json(String quoted) {
    return quoted.replace('\'', '"');
  }

  @Test
  void filtersOfRolesAreJoinedAndARoleWithoutOneLiftsThem() {
    assertThat(check(access("staff:d*", "own", "read:shop"), Endpoint.SEARCH, "docs", "").filter())
        .map(ReadFilter.Bound::json)
        .contains(json("{'$or':[{'acl':{'$in':['hr']}},{'owner':'ana'}]}"));
    AccessCheck lifted = check(access("staff", "search:docs"), Endpoint.SEARCH, "docs", "");
    assertThat(lifted.filter()).isEmpty();
    assertThat(lifted.grant()).contains("search:docs");
  }

  @Test
  void aFilteredReaderGetsNothingThatCoversHiddenRecords() {
    for (Endpoint endpoint : List.of(Endpoint.HISTORY, Endpoint.CHECKSUMS, Endpoint.TAIL)) {
      assertThat(check(access("staff"), endpoint, "docs", "").allowed()).isFalse();
    }
    assertThat(check(access("staff"), Endpoint.WATCH_CATALOG, "", "").allowed()).isFalse();
    for (Access blind : List.of(access("purge"), access("purge", "staff"))) {
      Permit permit = permit(blind, Endpoint.DELETE_RECORDS, "");
      assertThatThrownBy(() -> permit.checkByFilter("docs"))
          .hasMessageContaining("lacks the permission records.read");
    }
  }

  @Test
  void aGrantOfATenantHoldsOnlyForItInACollectionWithTenancy() {
    Access one = access("admin:shop/a", "write:docs/a");
    assertThat(check(one, Endpoint.UPSERT, "shop", "").tenant()).contains("a");
    assertThat(check(one, Endpoint.UPSERT, "shop", "b").reason())
        .contains("the caller k lacks the permission records.write on tenant b of collection shop");
    assertThat(check(one, Endpoint.SEARCH, "docs", "a").allowed()).isFalse();
    assertThat(check(one, Endpoint.GET_COLLECTION, "shop", "").allowed()).isTrue();
    assertThat(check(one, Endpoint.CHECKSUMS, "shop", "a").allowed()).isFalse();
    assertThat(check(one, Endpoint.DROP_COLLECTION, "shop", "a").allowed()).isFalse();
    assertThat(check(access("read:shop/a", "read:shop/b"), Endpoint.SEARCH, "shop", "").reason())
        .hasValueSatisfying(reason -> assertThat(reason).contains("name one in the header"));
  }

  @Test
  void aClaimedTenantIsNeverAPattern() {
    var starred = new Subject(Optional.empty(), List.of(), Optional.of("*"));
    Access access = Access.of(List.of("admin"), ROLES, starred);
    assertThat(check(access, Endpoint.SEARCH, "shop", "a").allowed()).isFalse();
  }

  @Test
  void aRefusalIsTheSameWhateverTheNameStandsFor() {
    for (String name : List.of("docs", "shop", "live", "absent")) {
      assertThat(check(access("admin:other*"), Endpoint.SEARCH, name, "a").reason())
          .contains("the caller k lacks the permission records.read on collection " + name);
    }
  }

  @Test
  void theEngineDecidesAgainForTheCollectionThatItFinds() {
    Permit permit =
        permit(access("search:log-*", "staff:docs", "read:shop/a"), Endpoint.SEARCH, "");
    permit.check("live");
    AliasGuard guard = permit.readScope().guard();
    assertThat(guard.filterIn(CATALOG.requireCollection("log-1"))).isEmpty();
    assertThat(guard.filterIn(CATALOG.requireCollection("docs"))).isPresent();
    assertThat(guard.accepts("live", CATALOG.requireCollection("shop"))).isFalse();
  }

  @Test
  void aTransactionWithDifferentPermissionsStaysInItsCollections() {
    Access access = access("ingest:log-1", "purge:docs");
    Permit permit = permit(access, Endpoint.TRANSACTION, "");
    permit.checkSteps(
        List.of(
            new Permit.Need("live", Permission.RECORDS_WRITE),
            new Permit.Need("docs", Permission.RECORDS_DELETE)));
    AliasGuard guard = permit.writeScope().guard();
    assertThat(guard.accepts("live", CATALOG.requireCollection("log-1"))).isTrue();
    assertThat(guard.accepts("docs", CATALOG.requireCollection("docs"))).isTrue();
    assertThat(guard.accepts("live", CATALOG.requireCollection("docs"))).isFalse();
  }

  @Test
  void aLongCallEndsWhenItsRightsShrink() {
    Permit tail = permit(access("read:shop"), Endpoint.TAIL, "");
    tail.checkCollectionOrCluster(Optional.of("shop"));
    tail.requireStillAllowed(new Principal("k", access("read"), "k"));
    for (String less : List.of("search:shop", "read:shop/a")) {
      assertThatThrownBy(() -> tail.requireStillAllowed(new Principal("k", access(less), "k")))
          .hasMessageContaining("lacks the permission records.history");
    }
  }

  @Test
  void aSwapGivesItsCallerNoOtherRecords() {
    Roles roles =
        Roles.of(
            List.of(
                Role.custom("deploy", List.of("collection.manage"), ""),
                ROLES.find("staff").orElseThrow()));
    Function<String, Permit> swap =
        grants ->
            permit(
                Access.of(List.of(grants.split(" ")), roles, TestAccess.ANA),
                Endpoint.SWAP_COLLECTIONS,
                "");
    for (String alike : List.of("deploy", "deploy staff", "admin:docs admin:log-* read")) {
      swap.apply(alike).checkSwap("docs", "log-1");
    }
    for (String more : List.of("search:docs", "staff search:log-1", "search:*/a search:docs")) {
      assertThatThrownBy(() -> swap.apply("deploy " + more).checkSwap("docs", "log-1"))
          .hasMessageContaining("records.read alike on docs and log-1");
    }
  }

  @Test
  void aRoleWithAllPermissionsButErasureStillHandsOutAdmin() {
    var former = EnumSet.complementOf(EnumSet.of(Permission.RECORDS_ERASE));
    Roles roles = Roles.of(List.of(new Role("root", former, Optional.empty())));
    Access root = Access.of(List.of("root"), roles, Subject.NONE);
    root.requireMayGive(List.of("admin", "admin:docs", "admin:shop/a"), roles);
    assertThat(root.covers(Access.ALL)).as("counts as an administrator").isTrue();
    assertThat(root.mayErase("docs", "")).isFalse();

    Access ofDocs = Access.of(List.of("root:docs", "write"), roles, Subject.NONE);
    ofDocs.requireMayGive(List.of("admin:docs"), roles);
    for (Access writer : List.of(ofDocs, access("keys", "write"))) {
      assertThatThrownBy(() -> writer.requireMayGive(List.of("admin:shop/a"), roles))
          .hasMessageContaining("lacks the permission records.erase");
    }
  }

  @Test
  void aCallerGivesAndDefinesNoMoreThanItHas() {
    Access giver = access("keys", "write:log-*", "staff:docs");
    giver.requireMayGive(List.of("read:log-1", "write:log-s*/a", "staff:log-*"), ROLES);
    giver.requireHas(List.of("staff:docs"), ROLES);
    for (String more : List.of("write", "write:l*", "admin:log-1", "read:docs", "staff:docs")) {
      assertThatThrownBy(() -> giver.requireMayGive(List.of(more), ROLES))
          .hasMessageContaining("cannot give " + more);
    }
    Role wider = Role.custom("keys", List.of("access.manage", "records.write"), "");
    assertThatThrownBy(() -> giver.requireMayDefine(wider))
        .hasMessageContaining("records.write on the cluster");
  }
}
