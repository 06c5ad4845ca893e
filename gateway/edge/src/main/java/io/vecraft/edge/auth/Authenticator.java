package io.vecraft.edge.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.HashCode;
import com.google.protobuf.ByteString;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.MetaStoreException;
import io.vecraft.proto.edge.Token;
import io.vecraft.proto.journal.Identity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the caller of a credential: the bootstrap key, a key ({@code vk_}), a session or token
 * ({@code vt_}), or else a signed token. Rights always follow the newest catalog here.
 *
 * <p>Safe for concurrent use. Only {@link #lookUp}, {@link #isValid} and {@link #close} block.
 */
public final class Authenticator implements AutoCloseable {
  /** The id of the first key as a credential. */
  public static final String BOOTSTRAP = "bootstrap";

  private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
  private static final String ADMIN = "admin";
  private static final int KEY_CHARS_MAX = 256;
  private static final int VERIFIED_MAX = 10_000;
  private static final Duration UPKEEP_INTERVAL = Duration.ofMinutes(10);

  private final Supplier<Catalog> catalog;
  private final Supplier<Optional<String>> adminKey;
  private final boolean required;
  private final SignedTokens signed;
  private final LongSupplier nowMs;
  private final Tokens tokens;
  private final KeyUses uses;
  private final FormerKeys formerKeys = new FormerKeys();
  private final Optional<BackgroundLoop> upkeep;
  private final Cache<HashCode, Verified> verified =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(VERIFIED_MAX).build();
  private volatile KeyRing ring;
  private volatile @Nullable AdminKey knownAdminKey;
  private volatile @Nullable AdminKey replacedAdminKey;

  /**
   * The sources that the authenticator needs to verify tokens, which the catalog does not hold.
   *
   * @param store keeps tokens and the last uses of keys; without one there are no tokens
   * @param nowMs the time by which credentials expire, milliseconds since the epoch
   */
  public record Sources(Optional<MetaStore> store, SignedTokens signed, LongSupplier nowMs) {}

  private record Verified(SignedTokens.Claims claims, long generation, Derived access) {}

  private static final class AdminKey {
    private final byte[] bytes;
    private final byte[] hash;
    private final Principal principal;

    AdminKey(String text) {
      this.bytes = text.getBytes(StandardCharsets.UTF_8);
      this.hash = Secret.hash(text);
      this.principal =
          new Principal(
              ADMIN, Access.ALL, BOOTSTRAP, new Proof(Proof.Kind.BOOTSTRAP, text, Long.MAX_VALUE));
    }
  }

  /** One that knows keys only. */
  public Authenticator(
      Supplier<Catalog> catalog, Supplier<Optional<String>> adminKey, boolean required) {
    this(
        catalog,
        adminKey,
        required,
        new Sources(Optional.empty(), SignedTokens.NONE, System::currentTimeMillis));
  }

  /**
   * Starts to follow the store.
   *
   * @param catalog the newest catalog
   * @param adminKey a key that is always accepted; the last one given holds
   * @param required whether a call without a credential is refused
   */
  public Authenticator(
      Supplier<Catalog> catalog,
      Supplier<Optional<String>> adminKey,
      boolean required,
      Sources sources) {
    this.catalog = catalog;
    this.adminKey = adminKey;
    this.required = required;
    this.signed = sources.signed();
    this.nowMs = sources.nowMs();
    this.tokens = new Tokens(sources.store());
    this.uses = new KeyUses(sources.store());
    this.ring = new KeyRing(catalog.get().access());
    this.upkeep =
        sources.store().map(_ -> new BackgroundLoop("access", UPKEEP_INTERVAL, this::tidy).start());
  }

  /**
   * The caller with that credential.
   *
   * @throws VecraftException {@code unauthenticated} when it is wrong, or missing and required;
   *     {@code unavailable} when that cannot be told now
   */
  public Principal authenticate(Optional<String> credential) {
    if (credential.isEmpty()) {
      if (required) {
        throw refused("a key is needed: Authorization: Bearer KEY, or X-Api-Key: KEY");
      }
      return Principal.LOCAL;
    }
    String text = credential.get();
    // The first key is known as text, so it needs no hash; the time depends on the caller's alone.
    AdminKey admin = text.length() <= KEY_CHARS_MAX ? currentAdminKey() : null;
    if (admin != null
        && MessageDigest.isEqual(text.getBytes(StandardCharsets.UTF_8), admin.bytes)) {
      return admin.principal;
    }
    if (text.startsWith(Secret.KEY)) {
      return ofKey(text);
    }
    return text.startsWith(Secret.TOKEN) ? ofToken(text) : ofSigned(text);
  }

  private @Nullable AdminKey currentAdminKey() {
    Optional<String> text = adminKey.get();
    if (text.isEmpty()) {
      return null;
    }
    AdminKey known = knownAdminKey;
    if (known == null || !known.principal.proof().text().equals(text.get())) {
      replacedAdminKey = known == null ? replacedAdminKey : known;
      known = new AdminKey(text.get());
      knownAdminKey = known;
    }
    return known;
  }

  private Principal ofKey(String text) {
    KeyRing.Entry key = ring().find(Secret.id(Secret.KEY, text).orElse(""));
    if (key == null) {
      throw notValid();
    }
    long end = key.check(Secret.hash(text), nowMs);
    uses.used(key.id());
    return new Principal(key.id(), key.access(), key.id(), new Proof(Proof.Kind.KEY, text, end));
  }

  private Principal ofToken(String text) {
    String id = Secret.id(Secret.TOKEN, text).filter(Secret::isId).orElseThrow(this::noToken);
    Tokens.Held held = held(id);
    Token token = held.token();
    if (!MessageDigest.isEqual(Secret.hash(text), token.getSha256().toByteArray())) {
      throw noToken();
    }
    Proof.Kind kind = token.getSession() ? Proof.Kind.SESSION : Proof.Kind.TOKEN;
    return new Principal(
        token.getPrincipal(),
        accessOf(held, ring()),
        id,
        new Proof(kind, text, token.getExpiresMs()));
  }

  private Tokens.Held held(String id) {
    Tokens.Held held = tokens.find(id);
    if (held != null) {
      return held;
    }
    throw tokens.isAbsent(id)
        ? noToken()
        : new VecraftException(
            ErrorCode.UNAVAILABLE, "the metadata store, which keeps tokens, does not answer");
  }

  /** A token lives no longer, and allows no more, than the credential that made it. */
  private Access accessOf(Tokens.Held held, KeyRing known) {
    Token token = held.token();
    if (nowMs.getAsLong() >= token.getExpiresMs()) {
      throw refused(
          "the %s has expired at %s"
              .formatted(
                  token.getSession() ? "session" : "token",
                  Instant.ofEpochMilli(token.getExpiresMs())));
    }
    Directory directory = known.directory();
    if (token.getSession()) {
      Optional<String> epoch =
          directory.ofPrincipal(token.getPrincipal()).map(Identity::getSessionEpoch);
      if (!directory.isEnabled(token.getPrincipal())
          || !epoch.equals(Optional.of(token.getSessionEpoch()))) {
        throw refused("the session has ended with a change of its user; log in again");
      }
      return directory.accessOf(token.getPrincipal());
    }
    Access maker = accessOfMaker(token, known);
    return held.access().at(known.version(), () -> directory.within(token.getGrantsList(), maker));
  }

  private Access accessOfMaker(Token token, KeyRing known) {
    if (!token.getParent().isEmpty()) {
      return accessOf(held(token.getParent()), known);
    }
    byte[] hash = token.getKeySha256().toByteArray();
    KeyRing.Entry key = known.find(token.getPrincipal());
    if (key != null) {
      var unused = key.check(hash, nowMs);
      return key.access();
    }
    AdminKey admin = currentAdminKey();
    boolean ofAdmin = admin != null && MessageDigest.isEqual(hash, admin.hash);
    if (ofAdmin || (!required && token.getPrincipal().equals(Principal.LOCAL.name()))) {
      return Access.ALL;
    }
    throw refused("the key that made this token is not valid any more");
  }

  /** Whether a token would be accepted now. */
  public boolean isValid(Token token) {
    try {
      if (!token.getParent().isEmpty()) {
        tokens.lookUp(token.getParent());
      }
      var unused = accessOf(new Tokens.Held(token), ring());
      return true;
    } catch (VecraftException e) {
      return e.code() != ErrorCode.UNAUTHENTICATED;
    }
  }

  /**
   * A token that is bound to the credential of a caller.
   *
   * @throws VecraftException {@code permission_denied} if that is short-lived and no session
   */
  public Token.Builder tokenOf(Principal maker) {
    Token.Builder token = newToken(maker.name());
    return switch (maker.proof().kind()) {
      case NONE -> token;
      case BOOTSTRAP, KEY ->
          token.setKeySha256(ByteString.copyFrom(Secret.hash(maker.proof().text())));
      case SESSION -> token.setParent(maker.credentialId());
      case TOKEN, SIGNED, SIGNED_GRANTS ->
          throw new VecraftException(
              ErrorCode.PERMISSION_DENIED, "a token cannot make tokens; use a key or a session");
    };
  }

  /** The session of a user whose password was accepted. */
  public Token.Builder sessionOf(Identity user) {
    return newToken(user.getPrincipal()).setSession(true).setSessionEpoch(user.getSessionEpoch());
  }

  private Token.Builder newToken(String principal) {
    return Token.newBuilder()
        .setPrincipal(principal)
        .setCreatedMs(nowMs.getAsLong())
        .setCatalogStamp(catalog.get().stamp());
  }

  private Principal ofSigned(String text) {
    if (text.length() > SignedTokens.CHARS_MAX) {
      throw refused(
          "the key is not valid: a token has at most " + SignedTokens.CHARS_MAX + " characters");
    }
    HashCode hash = HashCode.fromBytes(Secret.hash(text));
    long generation = signed.generation();
    Verified token = verified.getIfPresent(hash);
    if (token == null || token.generation != generation) {
      token = new Verified(signed.verify(text), generation, new Derived());
      verified.put(hash, token);
    }
    SignedTokens.Claims claims = token.claims;
    if (nowMs.getAsLong() >= claims.expiresMs()) {
      throw refused("the token has expired");
    }
    String name = claims.issuer() + ":" + claims.subject();
    KeyRing known = ring();
    if (known.directory().ofPrincipal(name).filter(Identity::getDisabled).isPresent()) {
      throw refused("the subject of the token is disabled");
    }
    Access access =
        token.access.at(known.version(), () -> known.directory().accessOf(name, claims));
    Proof.Kind kind = claims.grants().isPresent() ? Proof.Kind.SIGNED_GRANTS : Proof.Kind.SIGNED;
    return new Principal(name, access, signedId(hash), new Proof(kind, text, claims.expiresMs()));
  }

  private static String signedId(HashCode hash) {
    return HexFormat.of().toHexDigits(hash.asLong());
  }

  /** Whose credential a text is or was, for the audit event of its refusal. */
  public Optional<Holder> holderOf(String text) {
    byte[] hash = Secret.hash(text);
    AdminKey replaced = replacedAdminKey;
    if (replaced != null && MessageDigest.isEqual(hash, replaced.hash)) {
      return Optional.of(new Holder(ADMIN, BOOTSTRAP));
    }
    if (text.startsWith(Secret.KEY)) {
      return Secret.id(Secret.KEY, text)
          .map(ring()::find)
          .filter(key -> key.has(hash))
          .map(KeyRing.Entry::id)
          .or(() -> formerKeys.idOf(hash))
          .map(id -> new Holder(id, id));
    }
    if (text.startsWith(Secret.TOKEN)) {
      return Secret.id(Secret.TOKEN, text)
          .flatMap(tokens::presentOrEnded)
          .filter(token -> MessageDigest.isEqual(hash, token.getSha256().toByteArray()))
          .map(token -> new Holder(token.getPrincipal(), token.getId()));
    }
    return text.length() > SignedTokens.CHARS_MAX
        ? Optional.empty()
        : signed
            .principalOf(text)
            .map(name -> new Holder(name, signedId(HashCode.fromBytes(hash))));
  }

  /**
   * The caller of a call that takes long, as its credential is verified now.
   *
   * @throws VecraftException {@code unauthenticated} once that has ended
   */
  public Principal current(Principal principal) {
    Proof proof = principal.proof();
    if (proof.kind() == Proof.Kind.NONE) {
      return principal;
    }
    if (proof.kind() == Proof.Kind.BOOTSTRAP && !adminKey.get().equals(Optional.of(proof.text()))) {
      throw refused("the first key has been replaced");
    }
    if (proof.kind() == Proof.Kind.KEY && ring().find(principal.name()) == null) {
      throw refused("the key " + principal.name() + " has been revoked");
    }
    return authenticate(Optional.of(proof.text()));
  }

  /**
   * Returns the refusal of a caller whose credential has been revoked. One that has merely expired
   * has none, because a request may finish what it was admitted for.
   */
  public Optional<VecraftException> revocationOf(Principal principal) {
    try {
      var _ = current(principal);
      return Optional.empty();
    } catch (VecraftException e) {
      Proof proof = principal.proof();
      boolean isRemoved = proof.kind() == Proof.Kind.KEY && ring().find(principal.name()) == null;
      boolean isEnded = isRemoved || nowMs.getAsLong() < proof.expiresMs();
      // A credential that cannot be verified now was valid a moment ago.
      return Optional.of(e).filter(_ -> isEnded && e.code() == ErrorCode.UNAUTHENTICATED);
    }
  }

  /** Whether a credential may be so new that the catalog here lacks it, or its user. */
  public boolean needsCatalog(String text) {
    Optional<String> keyId = Secret.id(Secret.KEY, text);
    if (keyId.isPresent()) {
      KeyRing.Entry key = ring().find(keyId.get());
      return key == null ? Secret.isId(keyId.get()) : !key.seemsToHave(text);
    }
    Tokens.Held held = Secret.id(Secret.TOKEN, text).map(tokens::find).orElse(null);
    return held != null && held.token().getCatalogStamp() > catalog.get().stamp();
  }

  /** Whether a credential is a token that this process has to {@link #lookUp}. */
  public boolean needsLookup(String text) {
    Optional<String> id = Secret.id(Secret.TOKEN, text).filter(Secret::isId);
    return id.isPresent()
        && (tokens.needsLookup(id.get())
            || parentOf(id.get()).filter(tokens::needsLookup).isPresent());
  }

  /** Asks the metadata store for a token. It blocks, and does not fail. */
  public void lookUp(String text) {
    Secret.id(Secret.TOKEN, text)
        .ifPresent(id -> {
          tokens.lookUp(id);
          parentOf(id).ifPresent(tokens::lookUp);
        });
  }

  private Optional<String> parentOf(String id) {
    return Optional.ofNullable(tokens.find(id))
        .map(held -> held.token().getParent())
        .filter(parent -> !parent.isEmpty());
  }

  /**
   * The rights of a key, user, subject or group, for questions about others. Those of a subject
   * lack what the claims of its tokens add, and what its issuer takes away.
   *
   * @param name the id of a key, the name of an identity, or a user as the journal records it
   */
  public Optional<Principal> named(String name) {
    KeyRing known = ring();
    Directory directory = known.directory();
    KeyRing.Entry key = known.find(name);
    if (key != null) {
      return Optional.of(
          new Principal(name, key.hasExpired(nowMs) ? Access.NONE : key.access(), name));
    }
    Optional<Identity> found = directory.named(name).or(() -> directory.ofPrincipal(name));
    if (found.isPresent() && found.get().getKind() == Identity.Kind.GROUP) {
      var members = new Subject(Optional.empty(), List.of(name), Optional.empty());
      Access access = Access.of(found.get().getGrantsList(), directory.roles(), members);
      return Optional.of(new Principal(name, access, ""));
    }
    return found
        .map(Identity::getPrincipal)
        .or(() -> Optional.of(name).filter(member -> !directory.groupsOf(member).isEmpty()))
        .map(principal -> new Principal(principal, directory.accessOf(principal), ""));
  }

  /** The permit of a caller for one call. */
  public Permit permit(Principal principal, Endpoint endpoint, Optional<String> tenant) {
    return new Permit(principal, endpoint, tenant, catalog);
  }

  public PrincipalNames namesFor(Principal caller) {
    return new PrincipalNames(ring(), caller);
  }

  /** Roles and identities as this process knows them. */
  public Directory directory() {
    return ring().directory();
  }

  /** Whether a call without a credential is refused. */
  public boolean isRequired() {
    return required;
  }

  /** Whether an administrator gets in whatever the catalog says. */
  public boolean hasOtherAdmin() {
    return !required || adminKey.get().isPresent();
  }

  public Tokens tokens() {
    return tokens;
  }

  public SignedTokens signedTokens() {
    return signed;
  }

  public FormerKeys formerKeys() {
    return formerKeys;
  }

  public KeyUses uses() {
    return uses;
  }

  /** The time by which credentials expire. */
  public long nowMs() {
    return nowMs.getAsLong();
  }

  private KeyRing ring() {
    AccessState now = catalog.get().access();
    KeyRing known = ring;
    if (known.state() != now) {
      known = new KeyRing(now);
      ring = known;
    }
    return known;
  }

  private void tidy() {
    uses.flush(id -> ring().find(id) != null);
    tokens.sweep(nowMs.getAsLong());
  }

  /** Stores the last uses of keys, and stops following the store. */
  @Override
  public void close() {
    upkeep.ifPresent(BackgroundLoop::close);
    tokens.close();
    signed.close();
    try {
      uses.flush(id -> ring().find(id) != null);
    } catch (MetaStoreException | IllegalStateException e) {
      LOG.info("the last uses of keys are not stored: {}", e.getMessage());
    }
  }

  private VecraftException noToken() {
    return refused("the token is not valid: it has expired, was revoked, or never existed");
  }

  static VecraftException notValid() {
    return refused("the key is not valid");
  }

  private static VecraftException refused(String reason) {
    return new VecraftException(ErrorCode.UNAUTHENTICATED, reason);
  }
}
