package io.vecraft.qdrant;

import io.qdrant.client.grpc.Points.ReadConsistency;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.edge.admin.CollectionParams;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.CollectionBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.journal.CollectionState;
import java.util.Optional;

/** The call services, with the steps that all calls of Qdrant's API share. */
final class Database {
  private static final String NAME = "collection_name";

  private final Services services;
  private final CollectionBody definitions;
  private final OwnWrites ownWrites = new OwnWrites();

  Database(Services services) {
    this.services = services;
    this.definitions = new CollectionBody(new Bodies(services.checks()));
  }

  Services services() {
    return services;
  }

  Checks checks() {
    return services.checks();
  }

  Limits limits() {
    return services.checks().limits();
  }

  /** Checks the name of a collection, and the caller's grants on it. */
  String permitted(QdrantCall call, String name) {
    call.call().permit().check(name(name));
    return name;
  }

  String name(String name) {
    try {
      return checks().collection(name, NAME);
    } catch (VecraftException e) {
      throw QdrantErrors.invalid(NAME, e.reason());
    }
  }

  /** The collection of a permitted name, if this process knows it. It never waits. */
  Optional<Shape> known(QdrantCall call, String name) {
    return services.catalog().get().resolve(name).map(state -> shape(call, state));
  }

  /** The collection of a permitted name. Asks the journal before it gives up. */
  Shape find(QdrantCall call, String name) {
    return known(call, name).orElseGet(() -> newest(call, name));
  }

  /** The collection of a permitted name, with every change that was acknowledged before. */
  Shape newest(QdrantCall call, String name) {
    return shape(call, services.newestCatalog().requireResolved(name));
  }

  /** The same where the grants are checked later, so that its absence must not be reported yet. */
  Shape findOrEmpty(QdrantCall call, String name) {
    return known(call, name)
        .or(() -> services.newestCatalog().resolve(name).map(state -> shape(call, state)))
        .orElseGet(() -> new Shape(CollectionState.getDefaultInstance(), Optional::empty));
  }

  private Shape shape(QdrantCall call, CollectionState state) {
    call.after(ownWrites.last(caller(call), state.getDefinition().getName()));
    return new Shape(state, () -> services.newestCatalog().collection(state.getId()));
  }

  /** The caller's later reads of the collection will see that write. */
  void wrote(QdrantCall call, Shape collection, long stamp) {
    ownWrites.wrote(caller(call), collection.name(), stamp);
    call.after(stamp);
  }

  /** All later calls of the caller will see that change of a collection or an alias. */
  void changedCatalog(QdrantCall call, long stamp) {
    ownWrites.wrote(caller(call), OwnWrites.CATALOG, stamp);
    call.after(stamp);
  }

  private static String caller(QdrantCall call) {
    return call.call().principal().name();
  }

  /** A native definition, whose reader checks all limits. */
  CollectionParams definition(JsonOut json) {
    return definitions.definition(json.bytes());
  }

  /** Applies a native change of a definition; returns its stamp. */
  long alter(QdrantCall call, String name, JsonOut json) {
    long stamp =
        services
            .admin()
            .collections()
            .alter(call.call(), name, definitions.change(json.bytes()))
            .stamp();
    changedCatalog(call, stamp);
    return stamp;
  }

  /** How a request with that {@code consistency} reads. */
  static ReadParams reading(QdrantCall call, ReadConsistency consistency) {
    return reading(call, consistency, new ReadParams());
  }

  static ReadParams reading(QdrantCall call, ReadConsistency consistency, ReadParams read) {
    if (consistency.hasFactor() && consistency.getFactor() == 0) {
      throw Checks.invalid("the factor is at least 1", "consistency");
    }
    if (isStrong(consistency)) {
      read.level(ConsistencyLevel.STRONG);
    }
    read.headers(call.headers());
    return read;
  }

  static boolean isStrong(ReadConsistency consistency) {
    return consistency.hasType() || Long.compareUnsigned(consistency.getFactor(), 1) > 0;
  }
}
