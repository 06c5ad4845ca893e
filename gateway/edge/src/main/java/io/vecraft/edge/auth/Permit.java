package io.vecraft.edge.auth;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.AliasGuard;
import io.vecraft.coordinator.Allowance;
import io.vecraft.edge.auth.Decision.Extent;
import io.vecraft.edge.auth.PassedChecks.Passed;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the {@link Endpoint} of one call.
 *
 * <p>The collections of a call are known only when its body has been read, so the service supplies
 * them, through the check that belongs to the declared scope. Until that check has passed, the call
 * has no deadline and no {@link CallScope}, which the engine needs, and neither REST nor gRPC sends
 * its answer.
 *
 * <p>Grants apply to the collection behind an alias. A name may change its meaning after the check,
 * so the scope has an {@link AliasGuard}, by which the engine decides again, and which gives it the
 * filter of the collection that it really reads.
 *
 * <p>Safe for concurrent use.
 */
public final class Permit {
  private static final Logger LOG = LoggerFactory.getLogger(Permit.class);
  private static final Catalog NO_COLLECTIONS = Catalog.empty(new Partitions(1));

  private final Principal principal;
  private final Endpoint endpoint;
  private final Optional<String> namedTenant;
  private final Supplier<Catalog> catalog;
  private volatile boolean checked;

  // The lock of this object guards the others.
  private final PassedChecks passed = new PassedChecks();
  private Optional<String> tenant;
  private Optional<String> refused = Optional.empty();
  private boolean passedOnCluster;
  private boolean byFilter;
  private @Nullable CallScope scope;
  private BiConsumer<CollectionState, String> onTenant = (_, _) -> {};

  /** A permission that a step of a transaction needs on a name. */
  public record Need(String collection, Permission permission) {}

  /** For a database without collections. */
  public Permit(Principal principal, Endpoint endpoint) {
    this(principal, endpoint, Optional.empty(), () -> NO_COLLECTIONS);
  }

  /**
   * The permit of one call.
   *
   * @param tenant that the call names, of a valid form
   */
  public Permit(
      Principal principal, Endpoint endpoint, Optional<String> tenant, Supplier<Catalog> catalog) {
    this.catalog = catalog;
    this.principal = principal;
    this.endpoint = endpoint;
    this.namedTenant = tenant;
    this.tenant = tenant;
    this.checked = endpoint.isPublic();
  }

  /**
   * Sets what runs when the call of a tenant has passed for a collection. It may refuse the call.
   */
  public synchronized void onTenant(BiConsumer<CollectionState, String> listener) {
    onTenant = listener;
  }

  public Principal principal() {
    return principal;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  /** The tenant that the call names; after its check, also one that its caller's grants imply. */
  public synchronized Optional<String> tenant() {
    return tenant;
  }

  /**
   * The collections that the call concerns, by their own names: the one that was refused, or else
   * all that were checked, those that exist first.
   */
  public synchronized List<String> collections() {
    return refused.map(List::of).orElseGet(passed::collections);
  }

  /** The own name of the first collection that exists and has passed a check. */
  public synchronized Optional<String> firstExisting() {
    return passed.firstExisting();
  }

  /** The collection to which a checked alias has moved since, if the caller may not use it. */
  public synchronized Optional<String> movedOutOfReach() {
    if (refused.isPresent() || scope == null || !endpoint.followsAliases()) {
      return Optional.empty();
    }
    return passed.movedOutOf(scope.guard(), catalog.get());
  }

  /** The check of {@link Scope#CALLER} for a call about the caller itself, or what it owns. */
  public void checkCaller() {
    expect(endpoint.exempt().isPresent() ? Scope.CLUSTER : Scope.CALLER);
    checked = true;
  }

  /** The check of {@link Scope#CLUSTER}, and of {@link Scope#CALLER} for a call about others. */
  public synchronized void checkCluster() {
    expect(endpoint.scope() == Scope.CALLER ? Scope.CALLER : Scope.CLUSTER);
    requireOnCluster();
    checked = true;
  }

  /** The check of the scopes that name one collection. */
  public synchronized void check(String collection) {
    if (endpoint.scope() != Scope.WHOLE_COLLECTION && endpoint.scope() != Scope.DEFINITION) {
      expect(Scope.COLLECTION);
    }
    require(new Need(collection, endpoint.permission()));
    admit();
  }

  /** The same for a write by filter, whose count reveals what matches among all records. */
  public synchronized void checkByFilter(String collection) {
    expect(Scope.COLLECTION);
    byFilter = true;
    require(new Need(collection, endpoint.permission()));
    require(new Need(collection, Permission.RECORDS_READ));
    admit();
  }

  /**
   * The same for writes that need these permissions instead of the declared one.
   *
   * @param withFilter whether any has a filter, as in {@link #checkByFilter}
   */
  public synchronized void checkWrites(
      String collection, List<Permission> needed, boolean withFilter) {
    expect(Scope.COLLECTION);
    byFilter = withFilter;
    for (Permission permission : needed.isEmpty() ? List.of(endpoint.permission()) : needed) {
      require(new Need(collection, permission));
    }
    if (withFilter) {
      require(new Need(collection, Permission.RECORDS_READ));
    }
    admit();
  }

  /** The same for all records of a tenant, which the call names in its path or message. */
  public synchronized void checkTenant(String collection, String named) {
    if (namedTenant.isPresent() && !namedTenant.get().equals(named)) {
      throw Refusals.otherTenant(namedTenant.get(), named);
    }
    tenant = Optional.of(named);
    checkByFilter(collection);
  }

  /** The check of {@link Scope#COLLECTIONS}; the error names the first that is refused. */
  public void checkEach(List<String> collections) {
    checkSteps(collections.stream().map(name -> new Need(name, endpoint.permission())).toList());
  }

  /** The same for a swap. Grants go by name, so it must not give the caller other records. */
  public void checkSwap(String first, String second) {
    checkEach(List.of(first, second));
    for (Permission permission : Permission.values()) {
      if (permission.isOnTenants()
          && !principal.access().of(permission).areAlikeOn(first, second)) {
        throw refusals().ofSwap(permission, first, second);
      }
    }
  }

  /** As {@link #checkEach}, where the permission depends on the step. */
  public synchronized void checkSteps(List<Need> steps) {
    expect(Scope.COLLECTIONS);
    steps.stream().distinct().forEach(this::require);
    admit();
  }

  /** The check of {@link Scope#COLLECTION_OR_CLUSTER}. */
  public synchronized void checkCollectionOrCluster(Optional<String> collection) {
    expect(Scope.COLLECTION_OR_CLUSTER);
    // Such a call concerns one collection, so a second check replaces the first.
    passed.clear();
    collection.ifPresentOrElse(
        name -> require(new Need(name, endpoint.permission())), this::requireOnCluster);
    admit();
  }

  /** The check of {@link Scope#VISIBLE} for a list of collections: a test of their names. */
  public Predicate<String> visible() {
    expect(Scope.VISIBLE);
    checked = true;
    return visibility().ofCollections(catalog);
  }

  /**
   * The check of {@link Scope#VISIBLE} for operations on records: a test of collection and tenant.
   * The empty collection stands for the cluster, the empty tenant for none.
   */
  public BiPredicate<String, String> visibleRecords() {
    expect(Scope.VISIBLE);
    checked = true;
    return visibility().ofRecords();
  }

  /** Whether no tenant or filter hides records of a collection, so that counts may be shown. */
  public boolean seesAllOf(CollectionDefinition collection) {
    return visibility().seesAllOf(collection);
  }

  /**
   * Whether the call has a tenant, of which no filter hides records in a collection with tenancy.
   */
  public synchronized boolean seesItsTenantOf(CollectionDefinition collection) {
    return tenant.isPresent() && visibility().seesTenantOf(collection, tenant.get());
  }

  /** Makes a description that of a tenant, if the caller names none and may be only that one. */
  public synchronized void implyTenant(CollectionDefinition collection) {
    expect(Scope.DEFINITION);
    Rights held = held(endpoint.permission());
    Decision own =
        Decision.of(held, Extent.TENANT, collection.getName(), Optional.of(collection), tenant);
    if (own.allowed()) {
      tenant = own.tenant();
      scope = null;
    }
  }

  /** What the passed checks of collections have decided, in their order. */
  public synchronized List<Decision> decisions() {
    return passed.decisions();
  }

  /** The grant that allowed the call; empty if it needed none, or was refused. */
  public synchronized Optional<String> grant() {
    if (passedOnCluster) {
      return principal.access().of(endpoint.permissionOnCluster()).onCluster().map(Right::grant);
    }
    return checked && !passed.isEmpty() ? passed.getFirst().decision().grant() : Optional.empty();
  }

  /** Visits each name that has passed a check, with the collection that it stood for then. */
  public synchronized void forEachChecked(BiConsumer<String, CollectionState> visitor) {
    passed.forEachExisting(visitor);
  }

  /** The grant that allows the call in a collection, which it may have reached by a moved alias. */
  public synchronized Optional<String> grantOn(String collection) {
    for (Passed check : passed) {
      if (check.decision().collection().equals(collection)) {
        return check.decision().grant();
      }
    }
    Optional<CollectionDefinition> found =
        catalog.get().collection(collection).map(CollectionState::getDefinition);
    return Decision.of(held(endpoint.permission()), endpoint.extent(), collection, found, tenant)
        .grant();
  }

  /** What the engine needs to read; refused until the check has passed. */
  public synchronized CallScope readScope() {
    requireChecked();
    if (scope == null) {
      scope = new CallScope(tenant, guard());
    }
    return scope;
  }

  /** What the engine needs to write; also refused if the call is declared to read. */
  public CallScope writeScope() {
    requireChecked();
    if (!endpoint.permission().writes()) {
      throw defect(endpoint + " is declared to read, but writes");
    }
    return readScope();
  }

  /**
   * Repeats the passed checks for a call that takes long.
   *
   * @param now the caller, as its credential is verified now
   * @throws VecraftException {@code permission_denied}
   */
  public synchronized void requireStillAllowed(Principal now) {
    var again = new Permit(now, endpoint, tenant, catalog);
    if (passedOnCluster) {
      again.requireOnCluster();
    }
    if (!passed.isEmpty()) {
      // The call stays with the collection that it found last, whatever an alias or a swap does.
      Passed last = passed.getLast();
      String before = last.decision().collection();
      String name =
          last.id()
              .flatMap(catalog.get()::collection)
              .map(c -> c.getDefinition().getName())
              .orElse(before);
      try {
        again.require(new Need(name, last.need().permission()));
      } catch (VecraftException e) {
        throw name.equals(before) ? e : refusals().afterSwap(last.need().permission(), before);
      }
      if (!again.tenant.equals(tenant)) {
        throw refusals().onAllTenants(last.need().permission());
      }
    }
  }

  /** Refuses a call whose check has not passed. */
  public void requireChecked() {
    if (!checked) {
      throw defect(endpoint + " has not checked the grants of its caller");
    }
  }

  /** Logs a mistake in the server's own declarations or checks, and returns the caller's error. */
  public static VecraftException defect(String problem) {
    LOG.error("a call was refused: {}", problem);
    return Refusals.denied(problem + "; this is a defect of the server, please report it");
  }

  /** The rate follows the permission, so that no stranger can use up that of a tenant. */
  private void admit() {
    if (tenant.isPresent() && endpoint.countsForTenant()) {
      for (Passed check : passed) {
        check
            .id()
            .flatMap(catalog.get()::collection)
            .ifPresent(collection -> onTenant.accept(collection, tenant.orElseThrow()));
      }
    }
    checked = true;
  }

  private Visibility visibility() {
    return new Visibility(principal.access(), endpoint);
  }

  private Refusals refusals() {
    return new Refusals(principal);
  }

  private void expect(Scope wanted) {
    if (endpoint.scope() != wanted) {
      throw defect(
          "%s is declared with the scope %s, but checks %s"
              .formatted(endpoint, endpoint.scope(), wanted));
    }
  }

  private void requireOnCluster() {
    if (!principal.access().allows(endpoint.permissionOnCluster())) {
      throw refusals().onCluster(endpoint.permissionOnCluster());
    }
    passedOnCluster = true;
  }

  private Rights held(Permission permission) {
    Rights held = principal.access().of(permission);
    return byFilter || endpoint.extent() == Extent.WHOLE ? held.unfiltered() : held;
  }

  private void require(Need need) {
    String name = need.collection();
    Catalog known = catalog.get();
    Optional<CollectionState> state =
        endpoint.followsAliases() ? known.resolve(name) : known.collection(name);
    Optional<CollectionDefinition> found = state.map(CollectionState::getDefinition);
    String own = found.isPresent() ? found.get().getName() : name;
    // One call has one tenant, so a later step continues with that of an earlier one.
    Decision decision = Decision.of(held(need.permission()), endpoint.extent(), own, found, tenant);
    if (!decision.allowed()) {
      refused = Optional.of(own);
      boolean ofTenant = endpoint.extent() == Extent.TENANT && !byFilter;
      throw refusals().onCollection(need, decision, found, namedTenant.filter(_ -> ofTenant));
    }

    tenant = decision.tenant();
    passed.add(new Passed(need, decision, state));
    scope = null;
  }

  private AliasGuard guard() {
    Permission first =
        passed.isEmpty() ? endpoint.permission() : passed.getFirst().need().permission();
    Rights all = held(first);
    Map<String, String> pinned = Map.of();
    for (Passed check : passed) {
      if (check.need().permission() != first) {
        Rights other = held(check.need().permission());
        if (byFilter) {
          all = all.and(other);
        } else if (!all.covers(other) || !other.covers(all)) {
          // The permissions hold in different places, so no name may lead to another collection.
          all = all.or(other);
          pinned = pinned.isEmpty() ? passed.byName() : pinned;
        }
      }
    }
    Optional<List<Allowance>> granted =
        switch (endpoint.extent()) {
          case ANY_PART -> all.allowances();
          case WHOLE -> all.forTenant(Optional.empty()).allowances();
          case TENANT -> all.forTenant(tenant).allowances();
        };
    boolean needless = granted.isEmpty() && pinned.isEmpty();
    return needless ? AliasGuard.NONE : new AliasGuard(granted, Map.of(), pinned);
  }
}
