package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.client.InvalidArgumentException;
import io.vecraft.client.RestRequest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Names a row and its record. The tenant is null in a collection without tenancy, and where the
 * stream has not named it.
 */
record Key(@Nullable String tenant, String id) {
  private static final int ID_BYTES_MAX = 512;

  /** Why no record can have this key. */
  Optional<String> flaw() {
    if (id.isEmpty() || id.getBytes(UTF_8).length > ID_BYTES_MAX) {
      return Optional.of("an id has 1 to " + ID_BYTES_MAX + " bytes of UTF-8");
    }
    try {
      Optional.ofNullable(tenant).ifPresent(name -> RestRequest.of("GET", "/").tenant(name));
      return Optional.empty();
    } catch (InvalidArgumentException e) {
      return Optional.of(e.reason());
    }
  }

  @Override
  public String toString() {
    return tenant == null ? id : tenant + "/" + id;
  }
}
