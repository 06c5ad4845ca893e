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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class AuthenticatorTest {
  private final Secret key = Secret.newKey();
  private final AtomicReference<Catalog> catalog = new AtomicReference<>(catalog(stored(key)));
  private Optional<String> first = Optional.of("first");
  private final Authenticator keys = new Authenticator(catalog::get, () -> first, true);

  private static ApiKey stored(Secret secret) {
    return ApiKey.newBuilder()
        .setId(secret.id())
        .setSha256(secret.sha256())
        .addAllGrants(List.of("read", "write:docs"))
        .build();
  }

  private static Catalog catalog(ApiKey... keys) {
    return Catalog.restore(
        new Partitions(1), 1, 1, List.of(), List.of(keys), ClusterState.getDefaultInstance());
  }

  private static void refused(Authenticator keys, String text) {
    assertThatThrownBy(() -> keys.authenticate(Optional.of(text)))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
  }

  @Test
  void aKeyIsItsPrincipal() {
    Principal principal = keys.authenticate(Optional.of(key.text()));
    assertThat(principal.name()).isEqualTo(key.id());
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
    assertThat(stored(key).toByteString().toString(StandardCharsets.ISO_8859_1))
        .doesNotContain(key.text().substring(20));
    assertThat(key.toString()).doesNotContain(key.text());
    assertThat(keys.authenticate(Optional.of(key.text())).toString()).doesNotContain(key.text());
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
    keys.current(principal);
    keys.current(keys.authenticate(Optional.of("first")));
    keys.current(Principal.LOCAL);
    catalog.set(catalog());
    assertThatThrownBy(() -> keys.current(principal))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
  }

  @Test
  void aCallThatTakesLongEndsWhenTheFirstKeyIsReplaced() {
    Principal principal = keys.authenticate(Optional.of("first"));
    keys.current(principal);
    first = Optional.of("second");
    assertThatThrownBy(() -> keys.current(principal))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
    keys.current(keys.authenticate(Optional.of("second")));
  }

  @Test
  void aKeyThatWasCreatedElsewhereIsUnknownNotWrong() {
    Secret other = Secret.newKey();
    assertThat(keys.needsCatalog(other.text())).isTrue();
    assertThat(keys.needsCatalog(key.text())).isFalse();
    assertThat(keys.needsCatalog(key.text() + "x")).isFalse();
    assertThat(keys.needsCatalog(Secret.ofKey(key.id()).text())).as("rotated elsewhere").isTrue();
    assertThat(keys.needsCatalog("first")).isFalse();
    assertThat(keys.needsCatalog("vk_" + "z".repeat(60))).isFalse();
    catalog.set(catalog(stored(key), stored(other)));
    assertThat(keys.needsCatalog(other.text())).isFalse();
    keys.authenticate(Optional.of(other.text()));
  }

  @Test
  void withoutRequirementAMissingKeyIsLocalAndAWrongOneIsWrong() {
    Authenticator open = new Authenticator(catalog::get, Optional::empty, false);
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
