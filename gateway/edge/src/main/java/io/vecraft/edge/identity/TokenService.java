package io.vecraft.edge.identity;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.access.Draft;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.auth.Proof;
import io.vecraft.edge.auth.Secret;
import io.vecraft.edge.call.Audit;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.proto.edge.Token;
import io.vecraft.proto.journal.Identity;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logins and short-lived tokens, for REST and gRPC alike. Calls block. Safe for concurrent use. */
public final class TokenService {
  public static final long TTL_MIN_S = Duration.ofMinutes(1).toSeconds();
  public static final long TTL_MAX_S = Duration.ofHours(12).toSeconds();
  public static final long TTL_DEFAULT_S = Duration.ofHours(1).toSeconds();

  private static final Logger LOG = LoggerFactory.getLogger(TokenService.class);
  private static final Duration CODE_LIFE = Duration.ofMinutes(5);
  private static final Duration REDEEMED_LIFE = Duration.ofHours(8);
  private static final int SESSIONS_OF_USER_MAX = 100;
  private static final int TOKENS_OF_PRINCIPAL_MAX = 1_000;
  private static final int TOKENS_MAX = 20_000;
  private static final int GRANTS_BYTES_MAX = 4 << 10;

  private final Authenticator authenticator;
  private final CatalogSource catalogs;
  private final PasswordChecks passwords;
  private final Audit audit;

  TokenService(
      Authenticator authenticator, CatalogSource catalogs, PasswordChecks passwords, Audit audit) {
    this.authenticator = authenticator;
    this.catalogs = catalogs;
    this.passwords = passwords;
    this.audit = audit;
  }

  /**
   * A session or token without its secret.
   *
   * @param kind session or token
   * @param owner the user's name, or the id of the key that made it
   * @param grants none for a session, which has those of its user
   */
  public record Described(
      String id,
      String kind,
      String name,
      String owner,
      List<String> grants,
      long createdMs,
      long expiresMs) {}

  /** A new one; its secret is shown this once. */
  public record Made(Described token, Secret secret) {}

  /** Makes a session. A wrong name, a wrong password and a disabled user get the same answer. */
  public Made login(Call call, String name, String password, Optional<Long> ttlS) {
    long lifeMs = lifeMs(ttlS.orElse(TTL_MAX_S));
    passwords.requireNoPause(name, call.principal().name());
    Optional<Identity> user = user(name);
    String stored = user.filter(u -> !u.getDisabled()).map(Identity::getPasswordHash).orElse("");
    if (!passwords.matches(name, password, stored, call.principal().name(), call.deadline())) {
      audit.loginFailed(call, user.map(Identity::getPrincipal).orElse(""));
      throw new VecraftException(ErrorCode.UNAUTHENTICATED, "the name or the password is wrong");
    }
    Token.Builder session = authenticator.sessionOf(user.orElseThrow());
    endOldest(session.getPrincipal());
    Made made = store(session.setExpiresMs(session.getCreatedMs() + lifeMs));
    audit.login(call, session.getPrincipal(), made.secret().id());
    return made;
  }

  /** The password may have been set at another gateway a moment ago. */
  private Optional<Identity> user(String name) {
    try {
      catalogs.refresh();
    } catch (VecraftException e) {
      LOG.debug("a login uses the catalog as it is known here", e);
    }
    return authenticator.directory().named(name).filter(i -> i.getKind() == Identity.Kind.USER);
  }

  /** A program that logs in at each start must not lock its user out. */
  private void endOldest(String principal) {
    authenticator
        .tokens()
        .remove(
            authenticator.tokens().known().stream()
                .filter(token -> token.getSession() && token.getPrincipal().equals(principal))
                .sorted(Comparator.comparingLong(Token::getCreatedMs).reversed())
                .skip(SESSIONS_OF_USER_MAX - 1)
                .map(Token::getId)
                .toList());
  }

  /**
   * Makes a token with grants that the caller has.
   *
   * @param grants none for all that the caller was given
   */
  public Made create(Call call, String name, Optional<List<String>> grants, Optional<Long> ttlS) {
    call.permit().checkCaller();
    Principal maker = call.principal();
    Token.Builder token = authenticator.tokenOf(maker);
    if (name.length() > Draft.NAME_CHARS_MAX) {
      throw Checks.invalid("a name has at most " + Draft.NAME_CHARS_MAX + " characters", "name");
    }
    List<String> wanted = grants.orElse(maker.access().grants()).stream().distinct().toList();
    if (wanted.isEmpty() || wanted.size() > Draft.GRANTS_MAX) {
      throw Checks.invalid("a token needs 1 to " + Draft.GRANTS_MAX + " grants", "grants");
    }
    if (grants.isPresent()) {
      // Every caller may make tokens, and every gateway keeps all of them in memory.
      if (String.join("", wanted).getBytes(StandardCharsets.UTF_8).length > GRANTS_BYTES_MAX) {
        throw Checks.invalid(
            "the grants of a token have at most " + GRANTS_BYTES_MAX + " bytes; use a pattern",
            "grants");
      }
      maker.access().requireHas(wanted, authenticator.directory().roles());
    }
    long endMs = token.getCreatedMs() + lifeMs(ttlS.orElse(TTL_DEFAULT_S));
    long lastMs = maker.proof().expiresMs();
    if (endMs > lastMs && ttlS.isPresent()) {
      throw Checks.invalid(
          "a token cannot outlive the key or session that makes it, which ends at "
              + Instant.ofEpochMilli(lastMs),
          "ttl_s");
    }
    requireRoom(maker.name(), token.getCreatedMs());
    Made made =
        store(token.setName(name).addAllGrants(wanted).setExpiresMs(Math.min(endMs, lastMs)));
    audit.changed(
        call,
        "token " + made.secret().id(),
        Map.of(
            "action", "create",
            "grants", String.join(" ", wanted),
            "expires", Instant.ofEpochMilli(token.getExpiresMs()).toString()));
    return made;
  }

  /** Makes a code that {@link #redeem} exchanges for a token with all grants of the caller. */
  public Made createCode(Call call) {
    call.permit().checkCaller();
    Principal maker = call.principal();
    Token.Builder token = authenticator.tokenOf(maker);
    long nowMs = token.getCreatedMs();
    long lastMs = maker.proof().expiresMs();
    requireRoom(maker.name(), nowMs);
    token
        .setName("console")
        .addAllGrants(maker.access().grants().stream().distinct().toList())
        .setExpiresMs(Math.min(nowMs + CODE_LIFE.toMillis(), lastMs))
        .setRedeemedExpiresMs(Math.min(nowMs + REDEEMED_LIFE.toMillis(), lastMs));
    Secret code = authenticator.tokens().addCode(token);
    audit.changed(call, "token " + code.id(), Map.of("action", "create", "kind", "code"));
    return new Made(describe(token.build(), authenticator.directory()), code);
  }

  /** Exchanges a code for its token. Every kind of wrong code gets the same answer. */
  public Made redeem(Call call, String code) {
    Optional<Token> taken = authenticator.tokens().takeCode(code);
    // The key that made it may have been created at another gateway a moment ago.
    if (taken.isPresent() && taken.get().getCatalogStamp() > catalogs.current().stamp()) {
      catalogs.refresh();
    }
    if (taken.filter(authenticator::isValid).isEmpty()) {
      audit.loginFailed(call, taken.map(Token::getPrincipal).orElse(""));
      throw new VecraftException(
          ErrorCode.UNAUTHENTICATED,
          "the code is not valid: it works once, within %d minutes; ask for a new one"
              .formatted(CODE_LIFE.toMinutes()));
    }
    Token token = taken.orElseThrow();
    Made made =
        store(
            token.toBuilder()
                .setExpiresMs(token.getRedeemedExpiresMs())
                .clearRedeemedExpiresMs()
                .clearCodeSha256());
    audit.login(call, token.getPrincipal(), made.secret().id());
    return made;
  }

  private void requireRoom(String principal, long nowMs) {
    if (isFull(principal)) {
      authenticator.tokens().sweep(nowMs);
    }
    if (isFull(principal)) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "a caller has at most %d tokens, and a database %d; revoke some, or let an issuer sign them"
              .formatted(TOKENS_OF_PRINCIPAL_MAX, TOKENS_MAX));
    }
  }

  /** Expired tokens count as long as they are stored. */
  private boolean isFull(String principal) {
    List<Token> stored =
        authenticator.tokens().known().stream().filter(token -> !token.getSession()).toList();
    long own = stored.stream().filter(token -> token.getPrincipal().equals(principal)).count();
    return own >= TOKENS_OF_PRINCIPAL_MAX || stored.size() >= TOKENS_MAX;
  }

  private static long lifeMs(long ttlS) {
    if (ttlS < TTL_MIN_S || ttlS > TTL_MAX_S) {
      throw Checks.invalid(ttlS + " is not in " + TTL_MIN_S + ".." + TTL_MAX_S, "ttl_s");
    }
    return Duration.ofSeconds(ttlS).toMillis();
  }

  private Made store(Token.Builder token) {
    Secret secret = authenticator.tokens().add(token);
    return new Made(describe(token.build(), authenticator.directory()), secret);
  }

  /** The valid sessions and tokens of the caller, or of everybody; the oldest first. */
  public List<Described> list(Call call, boolean all) {
    if (all) {
      call.permit().checkCluster();
    } else {
      call.permit().checkCaller();
    }
    Directory directory = authenticator.directory();
    return authenticator.tokens().readAll().stream()
        .filter(token -> (all || isOwn(call.principal(), token)) && authenticator.isValid(token))
        .sorted(Comparator.comparingLong(Token::getCreatedMs))
        .map(token -> describe(token, directory))
        .toList();
  }

  /** Ends a session or token; the tokens that a session has made end with it. */
  public void revoke(Call call, String id) {
    Optional<Token> token = Secret.isId(id) ? authenticator.tokens().read(id) : Optional.empty();
    if (token.filter(found -> isOwn(call.principal(), found)).isPresent()) {
      call.permit().checkCaller();
    } else {
      call.permit().checkCluster();
    }
    if (token.isEmpty()) {
      throw new VecraftException(
          ErrorCode.NOT_FOUND,
          Secret.isId(id) ? "no token " + id : "a token's id is 16 hexadecimal digits",
          "id");
    }
    authenticator.tokens().remove(List.of(id));
    audit.changed(call, "token " + id, Map.of("action", "delete"));
  }

  /** A token that was handed on knows only itself. */
  private static boolean isOwn(Principal caller, Token token) {
    return caller.proof().kind() == Proof.Kind.TOKEN
        ? token.getId().equals(caller.credentialId())
        : token.getPrincipal().equals(caller.name());
  }

  private static Described describe(Token token, Directory directory) {
    return new Described(
        token.getId(),
        token.getSession() ? "session" : "token",
        token.getName(),
        directory.nameOf(token.getPrincipal()),
        token.getGrantsList(),
        token.getCreatedMs(),
        token.getExpiresMs());
  }
}
