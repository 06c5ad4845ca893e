package io.vecraft.edge.issuer;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.SignedTokens;
import io.vecraft.edge.issuer.Issuer.KeyPlace;
import io.vecraft.edge.issuer.Issuer.Naming;
import io.vecraft.edge.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The issuers that a file of settings names. The file is read again every second; while it is not
 * valid, the last settings hold for a limited time. Keys come from the settings alone: what a token
 * says about keys, other than their id, is ignored. No method that a call uses blocks. Safe for
 * concurrent use.
 */
public final class Issuers implements SignedTokens {
  private static final Logger LOG = LoggerFactory.getLogger(Issuers.class);
  private static final int HEADERS_MAX = 1_000;

  /** Users can often choose these claims, and a provider may give a former value to another. */
  private static final Set<String> CHANGEABLE =
      Set.of(
          "email", "phone_number", "preferred_username", "upn", "unique_name", "name", "nickname");

  private record Trusted(Issuer issuer, IssuerKeys keys) {
    List<SigningKey> keysFor(ParsedToken token) {
      return keys.current().stream().filter(key -> key.fits(token.header())).toList();
    }

    boolean allowsAlgorithmOf(ParsedToken token) {
      return issuer.algorithms().contains(token.header().getAlgorithm());
    }
  }

  private final Path file;
  private final LongSupplier nowMs;
  private final LongSupplier nanos;
  private final KeyReader reader;
  private final AtomicLong generation = new AtomicLong();
  private final BackgroundLoop poller =
      new BackgroundLoop("issuers", Duration.ofSeconds(1), this::poll);

  /** The first parts of tokens that were valid: their keys are known, which saves parsing them. */
  private final Set<String> knownHeaders = ConcurrentHashMap.newKeySet();

  private volatile Map<String, Trusted> byIss = Map.of();
  private volatile List<Issuer> loaded = List.of();
  private volatile Optional<String> problem = Optional.empty();

  /** Used by one thread at a time: the constructor's, then the poller. */
  private List<Issuer> settings = List.of();

  private long loadedNanos;

  Issuers(Path file, LongSupplier nowMs, LongSupplier nanos) {
    this.file = file;
    this.nowMs = nowMs;
    this.nanos = nanos;
    this.reader = new KeyReader(Optional.ofNullable(file.toAbsolutePath().getParent()));
    load();
  }

  /**
   * Reads the settings and the files of keys, and keeps them current until it is closed. A provider
   * that does not answer does not fail the start.
   *
   * @param nowMs milliseconds since the epoch
   * @throws VecraftException {@code invalid_argument} that names the file and the field
   */
  public static Issuers start(Path file, LongSupplier nowMs, Metrics metrics) {
    var issuers = new Issuers(file, nowMs, System::nanoTime);
    metrics.gauge(
        "vecraft_gateway_issuer_stale",
        "1 while the settings or the keys of an issuer cannot be read",
        "issuer",
        issuers::stale);
    issuers.poller.startOnPlatform().wake();
    return issuers;
  }

  /** Reads the files again, and fetches the keys that are due. */
  void poll() {
    try {
      load();
      problem = Optional.empty();
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      // A mistake in the file must not lock all users out at once; removing the file may.
      Duration outageMax = isRemoved() ? IssuerKeys.FILE_OUTAGE_MAX : IssuerKeys.OUTAGE_MAX;
      if (!problem.equals(Optional.of(reason))) {
        LOG.warn("{}; the earlier settings hold for up to {} s", reason, outageMax.toSeconds());
      }
      problem = Optional.of(reason);
      if (nanos.getAsLong() - loadedNanos > outageMax.toNanos()) {
        trust(List.of());
      }
    }
    byIss.values().forEach(trusted -> trusted.keys.poll());
  }

  private void load() {
    try {
      trust(IssuerFile.parse(KeyReader.read(file), file));
      loaded = settings;
      loadedNanos = nanos.getAsLong();
    } catch (IOException | IllegalArgumentException e) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT, "the issuers in " + file + ": " + e.getMessage());
    }
  }

  private boolean isRemoved() {
    try {
      return KeyReader.read(file).isBlank();
    } catch (IOException e) {
      return Files.notExists(file);
    }
  }

  private void trust(List<Issuer> now) {
    if (now.equals(settings)) {
      return;
    }
    byIss = trusted(now);
    settings = now;
    changed();
    LOG.info("trusted issuers: {}", now.stream().map(Issuer::name).toList());
    for (Issuer issuer : now) {
      if (issuer.naming() instanceof Naming.ByClaims by && CHANGEABLE.contains(by.subject())) {
        LOG.warn(
            "issuer {} names its callers by the claim {}: a user who takes over the value of"
                + " another gets their rights. Prefer an id that never changes, such as sub",
            issuer.name(),
            by.subject());
      }
    }
  }

  /** Keys whose place is the same are kept, so that a change works while a provider is down. */
  private Map<String, Trusted> trusted(List<Issuer> issuers) {
    var byPlace = new HashMap<KeyPlace, IssuerKeys>();
    byIss.values().forEach(known -> byPlace.put(known.issuer.keys(), known.keys));
    var all = new HashMap<String, Trusted>();
    for (Issuer issuer : issuers) {
      var trusted = new Trusted(issuer, byPlace.computeIfAbsent(issuer.keys(), this::keysAt));
      issuer.iss().forEach(iss -> all.put(iss, trusted));
    }
    return Map.copyOf(all);
  }

  private IssuerKeys keysAt(KeyPlace place) {
    var keys = new IssuerKeys(place, reader, nanos, this::changed);
    if (!keys.isRemote()) {
      keys.readFirst();
    }
    return keys;
  }

  private void changed() {
    knownHeaders.clear();
    generation.incrementAndGet();
  }

  Map<String, Double> stale() {
    var stale = new TreeMap<String, Double>();
    // An issuer whose settings have ended with an outage must not vanish from the alert.
    loaded.forEach(issuer -> stale.put(issuer.name(), 1.0));
    for (Trusted trusted : byIss.values()) {
      stale.put(trusted.issuer.name(), problem.isEmpty() && trusted.keys.isFresh() ? 0.0 : 1.0);
    }
    return stale;
  }

  @Override
  public Claims verify(String text) {
    ParsedToken token = ParsedToken.of(text);
    Trusted trusted = issuerOf(token).orElseThrow(() -> untrusted(token));
    if (!trusted.allowsAlgorithmOf(token)) {
      throw ParsedToken.refused("the algorithm of the token is not allowed for its issuer");
    }
    // Read before the keys: a request that ends in between has then brought them.
    boolean isFresh = trusted.keys.isFresh();
    List<SigningKey> keys = trusted.keysFor(token);
    if (keys.isEmpty() && trusted.keys.isRemote() && !isFresh) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "the keys of the token's issuer cannot be fetched; the gateway's log has the reason");
    }
    if (keys.stream().noneMatch(token::isSignedWith)) {
      throw ParsedToken.refused("the token is not signed with a key of its issuer");
    }
    Claims claims = TokenClaims.read(trusted.issuer, token.claims(), nowMs.getAsLong());
    if (knownHeaders.size() < HEADERS_MAX) {
      knownHeaders.add(text.substring(0, text.indexOf('.')));
    }
    return claims;
  }

  @Override
  public Optional<String> principalOf(String text) {
    try {
      ParsedToken token = ParsedToken.of(text);
      return issuerOf(token)
          .filter(trusted -> trusted.allowsAlgorithmOf(token))
          .filter(trusted -> trusted.keysFor(token).stream().anyMatch(token::isSignedWith))
          .map(Trusted::issuer)
          .map(issuer -> issuer.name() + ":" + TokenClaims.subject(issuer, token.claims()));
    } catch (VecraftException namesNoSubject) {
      return Optional.empty();
    }
  }

  private static VecraftException untrusted(ParsedToken token) {
    String iss = token.claims().getIssuer();
    return ParsedToken.refused(
        "the claim iss of the token names no trusted issuer: it is "
            + (iss == null ? "missing" : ParsedToken.shown(iss)));
  }

  private Optional<Trusted> issuerOf(ParsedToken token) {
    return Optional.ofNullable(token.claims().getIssuer()).map(iss -> byIss.get(iss));
  }

  @Override
  public boolean lacksKeyOf(String text) {
    return lacking(text).isPresent();
  }

  @Override
  public CompletableFuture<Void> fetchKeyOf(String text) {
    return lacking(text).map(IssuerKeys::fetch).orElse(CompletableFuture.completedFuture(null));
  }

  private Optional<IssuerKeys> lacking(String text) {
    int dot = text.indexOf('.');
    if (dot < 0 || knownHeaders.contains(text.substring(0, dot))) {
      return Optional.empty();
    }
    try {
      ParsedToken token = ParsedToken.of(text);
      return issuerOf(token)
          .filter(trusted -> trusted.keys.isRemote() && trusted.allowsAlgorithmOf(token))
          .filter(trusted -> trusted.keysFor(token).isEmpty())
          .map(Trusted::keys);
    } catch (VecraftException refusedAnyway) {
      return Optional.empty();
    }
  }

  @Override
  public long generation() {
    return generation.get();
  }

  @Override
  public void close() {
    poller.stop();
  }
}
