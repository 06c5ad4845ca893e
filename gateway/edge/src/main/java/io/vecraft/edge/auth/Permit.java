package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.AliasGuard;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the {@link Endpoint} of one call.
 *
 * <p>The collections of a call are known only when its body has been read, so the service supplies
 * them, through the check that belongs to the declared scope. The action always comes from the
 * table. Until that check has passed, the call has no deadline and no write context, which the
 * engine needs, and neither REST nor gRPC sends its answer.
 *
 * <p>Grants apply to the collection behind an alias. The alias may change after the check, so the
 * engine gets an {@link AliasGuard} with the request.
 *
 * <p>Every refusal is {@code permission_denied}. Safe for concurrent use.
 */
public final class Permit {
  private static final Logger LOG = LoggerFactory.getLogger(Permit.class);
  private static final Catalog NO_COLLECTIONS = Catalog.empty(new Partitions(1));

  private final Principal principal;
  private final Endpoint endpoint;
  private final Supplier<Catalog> catalog;
  private volatile boolean checked;
  private volatile boolean unknownName;

  /** By alias, the embedding of its collection when it was first checked. */
  private volatile Map<String, String> embeddings = Map.of();

  /** For a database without aliases. */
  public Permit(Principal principal, Endpoint endpoint) {
    this(principal, endpoint, () -> NO_COLLECTIONS);
  }

  public Permit(Principal principal, Endpoint endpoint, Supplier<Catalog> catalog) {
    this.catalog = catalog;
    this.principal = principal;
    this.endpoint = endpoint;
    this.checked = endpoint.isPublic();
  }

  public Principal principal() {
    return principal;
  }

  /** The check of {@link Scope#CLUSTER}. */
  public void checkCluster() {
    expect(Scope.CLUSTER);
    requireOnCluster();
    checked = true;
  }

  /** The check of {@link Scope#COLLECTION}. */
  public void check(String collection) {
    expect(Scope.COLLECTION);
    requireOn(collection);
    checked = true;
  }

  /** The check of {@link Scope#COLLECTIONS}; the error names the first that is refused. */
  public void checkEach(List<String> collections) {
    expect(Scope.COLLECTIONS);
    collections.forEach(this::requireOn);
    checked = true;
  }

  /** The check of {@link Scope#COLLECTION_OR_CLUSTER}. */
  public void checkCollectionOrCluster(Optional<String> collection) {
    expect(Scope.COLLECTION_OR_CLUSTER);
    collection.ifPresentOrElse(this::requireOn, this::requireOnCluster);
    checked = true;
  }

  /**
   * The check of {@link Scope#VISIBLE}: a test of the names of collections, by which the service
   * filters its answer. The empty name stands for the cluster.
   */
  public Predicate<String> visible() {
    expect(Scope.VISIBLE);
    checked = true;
    Grants grants = principal.grants();
    Action action = endpoint.action();
    return name -> name.isEmpty() ? grants.allow(action) : grants.allow(action, name);
  }

  /** What must hold for the collections that the engine finds behind the checked names. */
  public AliasGuard aliases() {
    Optional<Set<String>> granted = principal.grants().only(endpoint.action());
    boolean needless = granted.isEmpty() && embeddings.isEmpty();
    return needless ? AliasGuard.NONE : new AliasGuard(granted, embeddings);
  }

  /**
   * The same for a read, which older processes refuse if it has a guard. Below the level of aliases
   * it has one only for an unknown name, which may be an alias that the catalog does not have yet.
   */
  public AliasGuard aliasesOfRead() {
    boolean needless = !unknownName && catalog.get().featureLevel() < FeatureLevels.SEARCH;
    return needless ? AliasGuard.NONE : aliases();
  }

  /** Refuses a call whose check has not passed. */
  public void requireChecked() {
    if (!checked) {
      throw defect(endpoint + " has not checked the grants of its caller");
    }
  }

  /** Refuses a call whose check has not passed, or that is declared to read. */
  public void requireCheckedToWrite() {
    requireChecked();
    if (endpoint.action() == Action.READ) {
      throw defect(endpoint + " is declared to read, but writes");
    }
  }

  /** Logs a mistake in the server's own declarations or checks, and returns the caller's error. */
  public static VecraftException defect(String problem) {
    LOG.error("a call was refused: {}", problem);
    return denied(problem + "; this is a defect of the server, please report it");
  }

  private void expect(Scope scope) {
    if (endpoint.scope() != scope) {
      throw defect(
          "%s is declared with the scope %s, but checks %s"
              .formatted(endpoint, endpoint.scope(), scope));
    }
  }

  private void requireOnCluster() {
    if (!principal.grants().allow(endpoint.action())) {
      throw denied(noGrant());
    }
  }

  private void requireOn(String name) {
    Catalog known = catalog.get();
    if (known.featureLevel() < FeatureLevels.SEARCH && known.resolve(name).isEmpty()) {
      unknownName = true;
    }
    boolean granted = principal.grants().allow(endpoint.action(), name);
    if (endpoint.followsAliases() && known.isAlias(name)) {
      CollectionDefinition behind = known.requireResolved(name).getDefinition();
      if (principal.grants().allow(endpoint.action(), behind.getName())) {
        remember(name, behind);
        return;
      }
      if (granted) {
        throw denied(noGrant() + " on the collection behind the alias " + name);
      }
    }
    if (!granted) {
      throw denied(noGrant() + " on collection " + name);
    }
  }

  /** A vector of one model is wrong, without any sign, in a collection of another. */
  private synchronized void remember(String alias, CollectionDefinition behind) {
    if (endpoint.mayEmbed()) {
      var more = new HashMap<>(embeddings);
      more.putIfAbsent(alias, behind.getEmbeddingJson());
      embeddings = Map.copyOf(more);
    }
  }

  private String noGrant() {
    return "the key " + principal.name() + " has no grant " + endpoint.action().grant();
  }

  private static VecraftException denied(String reason) {
    return new VecraftException(ErrorCode.PERMISSION_DENIED, reason);
  }
}
