package io.vecraft.edge.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ApiKey;
import io.vecraft.proto.journal.ClusterState;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ApiKeysTest {
  private final ApiKeys.NewKey key =
      ApiKeys.make("reader", List.of("read", "write:docs"), 1, new SecureRandom());
  private final AtomicReference<Catalog> catalog = new AtomicReference<>(catalog(key.key()));
  private Optional<String> first = Optional.of("first");
  private final ApiKeys keys = new ApiKeys(catalog::get, () -> first, true);

  private static Catalog catalog(ApiKey... keys) {
    return Catalog.restore(
        new Partitions(1), 1, 1, List.of(), List.of(keys), ClusterState.getDefaultInstance());
  }

  private static void refused(ApiKeys keys, String text) {
    assertThatThrownBy(() -> keys.authenticate(Optional.of(text)))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
  }

  @Test
  void aKeyIsItsPrincipal() {
    Principal principal = keys.authenticate(Optional.of(key.text()));
    assertThat(principal.name()).isEqualTo(key.key().getId());
    Access access = principal.access();
    assertThat(access.allows(Permission.RECORDS_READ)).isTrue();
    assertThat(access.allows(Permission.RECORDS_WRITE)).isFalse();
    assertThat(access.rights(Permission.RECORDS_WRITE))
        .extracting(right -> right.records().collections())
        .containsExactly("docs");
    assertThat(access.rights(Permission.COLLECTION_MANAGE)).isEmpty();
  }

  @Test
  void theTextIsNotStored() {
    assertThat(key.key().toByteString().toString(StandardCharsets.ISO_8859_1))
        .doesNotContain(key.text().substring(20));
    assertThat(key.toString()).doesNotContain(key.text());
  }

  @Test
  void otherTextsAreRefused() {
    refused(keys, "");
    refused(keys, "vk_");
    refused(keys, key.text() + "x");
    refused(keys, key.text().substring(0, key.text().length() - 1));
    refused(keys, key.text().toUpperCase(java.util.Locale.ROOT));
    refused(keys, "x".repeat(10_000));
    assertThatThrownBy(() -> keys.authenticate(Optional.empty()))
        .isInstanceOf(VecraftException.class);
  }

  @Test
  void aRevokedKeyIsRefusedAtOnce() {
    keys.authenticate(Optional.of(key.text()));
    catalog.set(catalog());
    refused(keys, key.text());
  }

  @Test
  void theFirstKeyMayDoEverything() {
    assertThat(keys.authenticate(Optional.of("first")).access().covers(Access.ALL)).isTrue();
  }

  @Test
  void aReplacedFirstKeyIsRefused() {
    first = Optional.of("second");
    refused(keys, "first");
    keys.authenticate(Optional.of("second"));
  }

  @Test
  void aCallThatTakesLongEndsWhenItsKeyIsRevoked() {
    Principal principal = keys.authenticate(Optional.of(key.text()));
    keys.requireValid(principal);
    keys.requireValid(keys.authenticate(Optional.of("first")));
    keys.requireValid(Principal.LOCAL);
    catalog.set(catalog());
    assertThatThrownBy(() -> keys.requireValid(principal))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
  }

  @Test
  void aCallThatTakesLongEndsWhenTheFirstKeyIsReplaced() {
    Principal principal = keys.authenticate(Optional.of("first"));
    keys.requireValid(principal);
    first = Optional.of("second");
    assertThatThrownBy(() -> keys.requireValid(principal))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
    keys.requireValid(keys.authenticate(Optional.of("second")));
  }

  @Test
  void aKeyThatWasCreatedElsewhereIsUnknownNotWrong() {
    ApiKeys.NewKey other = ApiKeys.make("new", List.of("read"), 2, new SecureRandom());
    assertThat(keys.isUnknown(other.text())).isTrue();
    assertThat(keys.isUnknown(key.text())).isFalse();
    assertThat(keys.isUnknown(key.text() + "x")).isFalse();
    assertThat(keys.isUnknown("first")).isFalse();
    assertThat(keys.isUnknown("vk_" + "z".repeat(60))).isFalse();
    catalog.set(catalog(key.key(), other.key()));
    assertThat(keys.isUnknown(other.text())).isFalse();
    keys.authenticate(Optional.of(other.text()));
  }

  @Test
  void withoutRequirementAMissingKeyIsLocalAndAWrongOneIsWrong() {
    ApiKeys open = new ApiKeys(catalog::get, Optional::empty, false);
    assertThat(open.authenticate(Optional.empty())).isEqualTo(Principal.LOCAL);
    refused(open, "first");
  }

  @Test
  void badGrantsAreNamed() {
    for (String bad : List.of("", "root", "read:", "READ", "write docs")) {
      assertThatThrownBy(() -> Access.ALL.requireMayGive(List.of("read", bad), Roles.PREDEFINED))
          .isInstanceOfSatisfying(
              VecraftException.class, e -> assertThat(e.field()).contains("grants[1]"));
    }
  }
}
