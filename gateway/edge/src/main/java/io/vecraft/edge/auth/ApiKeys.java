package io.vecraft.edge.auth;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.ApiKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The keys of the catalog, ready to be checked. A key reads {@code vk_ID_SECRET}: the id finds its
 * entry, the whole text's SHA-256 is compared with the stored one in constant time. A secret has
 * 256 random bits, so a fast hash is enough. Safe for concurrent use.
 */
public final class ApiKeys {
  private static final String PREFIX = "vk_";
  private static final int ID_BYTES = 8;
  private static final int ID_CHARS = 2 * ID_BYTES;
  private static final int SECRET_BYTES = 32;
  private static final int MOST_CHARS = 256;

  private static final Pattern ID = Pattern.compile("[0-9a-f]{" + ID_CHARS + "}");
  private static final String ADMIN = "admin";

  /** The id of the first key as a credential. */
  public static final String BOOTSTRAP = "bootstrap";

  private final Supplier<Catalog> catalog;
  private final Supplier<Optional<String>> adminKey;
  private final boolean required;
  private volatile Ring ring;
  private volatile Optional<AdminKey> knownAdminKey = Optional.empty();

  private record AdminKey(String key, byte[] bytes, Principal principal) {}

  /** The keys of one catalog. */
  private record Ring(Catalog catalog, Map<String, Entry> byId) {}

  private record Entry(byte[] hash, Principal principal) {}

  /** A new key; the text is shown once and never stored. */
  public record NewKey(ApiKey key, String text) {
    @Override
    public String toString() {
      return "NewKey[" + key.getId() + "]";
    }
  }

  /**
   * @param catalog the newest catalog
   * @param adminKey a key that is always accepted; the last one given holds
   * @param required whether a call without a key is refused
   */
  public ApiKeys(Supplier<Catalog> catalog, Supplier<Optional<String>> adminKey, boolean required) {
    this.catalog = catalog;
    this.adminKey = adminKey;
    this.required = required;
    this.ring = ring(catalog.get());
  }

  /**
   * The caller with that key.
   *
   * @throws VecraftException {@code unauthenticated} when the key is wrong, or missing and required
   */
  public Principal authenticate(Optional<String> key) {
    if (key.isEmpty()) {
      if (required) {
        throw new VecraftException(
            ErrorCode.UNAUTHENTICATED,
            "a key is needed: Authorization: Bearer KEY, or X-Api-Key: KEY");
      }
      return Principal.LOCAL;
    }
    return find(key.get())
        .orElseThrow(() -> new VecraftException(ErrorCode.UNAUTHENTICATED, "the key is not valid"));
  }

  private Optional<Principal> find(String key) {
    if (key.length() > MOST_CHARS) {
      return Optional.empty();
    }
    // The first key is known as text, so it needs no hash; the time depends on the caller's alone.
    Optional<AdminKey> admin = currentAdminKey();
    if (admin.isPresent()
        && MessageDigest.isEqual(key.getBytes(StandardCharsets.UTF_8), admin.get().bytes)) {
      return Optional.of(admin.get().principal);
    }
    byte[] hash = hash(key);
    return id(key)
        .map(id -> current().byId.get(id))
        .filter(entry -> MessageDigest.isEqual(hash, entry.hash))
        .map(Entry::principal);
  }

  private Optional<AdminKey> currentAdminKey() {
    Optional<String> now = adminKey.get();
    if (now.isEmpty()) {
      return Optional.empty();
    }
    String key = now.get();
    Optional<AdminKey> known = knownAdminKey;
    return known.isPresent() && known.get().key.equals(key) ? known : replaceAdminKey(key);
  }

  private synchronized Optional<AdminKey> replaceAdminKey(String key) {
    if (knownAdminKey.filter(known -> known.key.equals(key)).isEmpty()) {
      // A separate Access makes this principal unequal to that of the former key.
      var principal = new Principal(ADMIN, access(List.of("admin")), BOOTSTRAP);
      knownAdminKey =
          Optional.of(new AdminKey(key, key.getBytes(StandardCharsets.UTF_8), principal));
    }
    return knownAdminKey;
  }

  private static Access access(List<String> grants) {
    return Access.of(grants, Roles.PREDEFINED, Subject.NONE);
  }

  /** The id in a key of the usual form. */
  private static Optional<String> id(String key) {
    return key.startsWith(PREFIX) && key.length() > PREFIX.length() + ID_CHARS
        ? Optional.of(key.substring(PREFIX.length(), PREFIX.length() + ID_CHARS))
        : Optional.empty();
  }

  /**
   * Whether a key has the form of those that are created, and this process has none with its id: it
   * may be so new that the catalog here does not have it yet.
   */
  public boolean isUnknown(String key) {
    Optional<String> id = key.length() <= MOST_CHARS ? id(key) : Optional.empty();
    return id.isPresent()
        && !current().byId.containsKey(id.get())
        && ID.matcher(id.get()).matches();
  }

  /**
   * Checks that a key which was accepted earlier still is, for calls that take long.
   *
   * @throws VecraftException {@code unauthenticated} when it has been revoked, or replaced as the
   *     first key
   */
  public void requireValid(Principal principal) {
    if (principal.name().equals(ADMIN)
        && currentAdminKey().filter(k -> k.principal.equals(principal)).isEmpty()) {
      throw new VecraftException(ErrorCode.UNAUTHENTICATED, "the first key has been replaced");
    }
    boolean ofCatalog = ID.matcher(principal.name()).matches();
    if (ofCatalog && !current().byId.containsKey(principal.name())) {
      throw new VecraftException(
          ErrorCode.UNAUTHENTICATED, "the key " + principal.name() + " has been revoked");
    }
  }

  private Ring current() {
    Catalog now = catalog.get();
    Ring known = ring;
    if (known.catalog != now) {
      // Most changes of the catalog are not about keys.
      known =
          List.copyOf(known.catalog.keys()).equals(List.copyOf(now.keys()))
              ? new Ring(now, known.byId)
              : ring(now);
      ring = known;
    }
    return known;
  }

  /** The permit of a caller for one call. */
  public Permit permit(Principal principal, Endpoint endpoint, Optional<String> tenant) {
    return new Permit(principal, endpoint, tenant, catalog);
  }

  private static Ring ring(Catalog catalog) {
    var byId = new HashMap<String, Entry>();
    for (ApiKey key : catalog.keys()) {
      byId.put(
          key.getId(),
          new Entry(
              key.getSha256().toByteArray(),
              new Principal(key.getId(), access(key.getGrantsList()), key.getId())));
    }
    return new Ring(catalog, byId);
  }

  /**
   * Makes a key.
   *
   * @param name for people
   * @param grants checked by {@link Access#requireMayGive}
   * @param nowMs milliseconds since the epoch
   */
  public static NewKey make(String name, List<String> grants, long nowMs, SecureRandom random) {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    String idText = HexFormat.of().formatHex(id);
    String text =
        PREFIX + idText + "_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    return new NewKey(
        ApiKey.newBuilder()
            .setId(idText)
            .setSha256(ByteString.copyFrom(hash(text)))
            .setName(name)
            .addAllGrants(grants)
            .setCreatedMs(nowMs)
            .build(),
        text);
  }

  private static byte[] hash(String key) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
