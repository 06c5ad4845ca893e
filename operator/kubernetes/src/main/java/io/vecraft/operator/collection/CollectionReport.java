package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.collection.CollectionStatus;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.ConditionStatus;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.status.Conditions;
import io.vecraft.operator.status.Verdict;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the status of a collection. For one pass. */
final class CollectionReport {
  static final String READY = "Ready";
  static final String REACHABLE = "Reachable";
  static final String APPLIED = "Applied";
  static final String PROGRESSING = "Progressing";

  private final Collection resource;
  private final Conditions conditions;
  private @Nullable Long id;

  CollectionReport(Collection resource, Clock clock) {
    this.resource = resource;
    Optional<CollectionStatus> before = Optional.ofNullable(resource.getStatus());
    this.id = before.map(CollectionStatus::id).orElse(null);
    this.conditions =
        new Conditions(
            before.map(CollectionStatus::conditions).orElse(List.of()),
            resource.getMetadata().getGeneration(),
            clock);
  }

  /** A call to the gateways has failed. */
  void failed(GatewayException e) {
    if (e.isBackPressure()) {
      refused("WritesRefused", "the cluster accepts no writes now: " + e.getMessage());
    } else if (e.isTransient()) {
      unreachable(String.valueOf(e.getMessage()));
    } else if (e.field().equals("pool") && resource.ownStorage().isPresent()) {
      waiting("its dedicated storage nodes are not ready yet: " + e.getMessage());
    } else {
      refused("Refused", String.valueOf(e.getMessage()));
    }
  }

  /** The cluster did not respond: the state of the collection is unknown. */
  void unreachable(String why) {
    conditions.add(READY, false, "Unreachable", why);
    conditions.add(REACHABLE, false, "Unreachable", why);
    conditions.add(APPLIED, ConditionStatus.UNKNOWN, "Unreachable", why);
  }

  /** The collection will get its desired state when a dependency is available. */
  void waiting(String why) {
    refused("Waiting", why);
  }

  /** The same where that is a setting of its cluster, which only a person can add. */
  void lacks(String why) {
    waiting(why);
    conditions.add(Verdict.STALLED, true, "Waiting", why);
  }

  /** The cluster refuses the desired state. */
  void refused(String reason, String why) {
    conditions.add(READY, false, reason, why);
    reachable();
    conditions.add(APPLIED, false, reason, why);
  }

  /**
   * The collection has its desired state.
   *
   * @param present its description; empty while a new collection has none
   */
  void applied(Optional<JsonNode> present) {
    serves(present);
    present
        .map(is -> CollectionPlan.kept(resource.getSpec(), is))
        .filter(kept -> !kept.isEmpty())
        .ifPresent(kept ->
            conditions.add(
                "Kept", true, "CannotShrink", "the collection keeps " + String.join(", ", kept)));
    Optional<ModelChange> pending = present.flatMap(is -> ModelChange.next(resource.getSpec(), is));
    if (pending.isPresent()) {
      conditions.add(APPLIED, false, "ChangingModel", pending.get().message());
      conditions.add(PROGRESSING, true, "ChangingModel", pending.get().message());
      return;
    }
    conditions.add(APPLIED, true, "Applied", "the collection matches its resource");
    if (resource.getSpec().texts().isPresent()) {
      conditions.add(PROGRESSING, false, "Applied", "no change of the model is in progress");
    }
  }

  /** The collection has its desired state, and still belongs to another resource. */
  void succeeds(Optional<JsonNode> present, String owner) {
    serves(present);
    conditions.add(APPLIED, true, "Applied", "the collection matches its resource");
    conditions.add(
        PROGRESSING,
        true,
        "AwaitsOwnership",
        "this resource takes the collection over once %s is deleted".formatted(owner));
  }

  /** A step of a change of the model has failed; the collection serves as before. */
  void modelRefused(JsonNode present, String why) {
    serves(Optional.of(present));
    conditions.add(APPLIED, false, "Refused", why);
    conditions.add(PROGRESSING, true, "Refused", why);
  }

  /**
   * Repeats the conflict that an earlier release reported for another embedding, until the resource
   * is edited: an upgrade of the operator must not embed a whole collection.
   */
  boolean repeatsConflict() {
    Optional<ConditionState> earlier =
        Optional.ofNullable(resource.getStatus())
            .flatMap(status -> status.condition(APPLIED))
            .filter(c ->
                c.reason().equals("Conflict")
                    && c.observedGeneration() == resource.getMetadata().getGeneration());
    earlier.ifPresent(c -> refused(c.reason(), c.message()));
    return earlier.isPresent();
  }

  private void serves(Optional<JsonNode> present) {
    // Splits make a collection have more shards than it declares, and for a while fewer.
    int actual = present.map(p -> p.path("shard_states").size()).orElse(0);
    int shards = actual == 0 ? resource.getSpec().shards() : actual;
    long served = present.map(CollectionReport::servedShards).orElse(0L);
    boolean isPaused = present.filter(is -> is.at("/ttl/paused").asBoolean()).isPresent();
    present.ifPresent(p -> id = p.path("id").asLong());
    conditions.add(
        READY,
        served >= shards,
        served >= shards ? "Ready" : "Opening",
        "%d of %d shards have a replica".formatted(served, shards)
            + (isPaused
                ? "; its expiry is paused, as after a restore, until ttl.paused is set to false"
                : ""));
    reachable();
    present.map(is -> is.get("vectors_pending")).ifPresent(this::waitForVectors);
  }

  private void waitForVectors(JsonNode pending) {
    boolean fails = pending.has("error");
    conditions.add(
        "VectorsPending",
        true,
        pending.path("blocked").asBoolean() ? "Blocked" : fails ? "Failing" : "Embedding",
        "records that wait for their vectors: "
            + pending.path("records").asLong()
            + (fails ? "; " + pending.get("error").asText() : ""));
  }

  private void reachable() {
    conditions.add(REACHABLE, true, "Answered", "the gateways of the cluster respond");
  }

  private static long servedShards(JsonNode description) {
    long served = 0;
    for (JsonNode shard : description.path("shard_states")) {
      served += shard.path("replicas").isEmpty() ? 0 : 1;
    }
    return served;
  }

  CollectionStatus status() {
    return new CollectionStatus(
        resource.getMetadata().getGeneration(), conditions.judged(), resource.collectionName(), id);
  }
}
