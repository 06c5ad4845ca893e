package io.vecraft.operator.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.vecraft.crd.access.ApiKey;
import io.vecraft.crd.access.ApiKeySpec;
import io.vecraft.crd.access.ApiKeyStatus;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.access.AccessPasses.Outcome;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.apply.Refusals;
import io.vecraft.operator.engine.AccessCalls;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.status.Shutdown;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a key of a cluster in a Secret. A pass can end after any step, and the next one continues:
 *
 * <ol>
 *   <li>It reads the Secret from the API server, and the keys with the name of the resource. A read
 *       that fails ends the pass, and never leads to a new text.
 *   <li>It revokes other keys of that name, whose texts were not kept.
 *   <li>It creates or rotates the key as {@link KeyPlan} says, and writes the Secret.
 *   <li>It sets the grants.
 * </ol>
 */
public final class ApiKeyReconciler implements Reconciler<ApiKey>, Cleaner<ApiKey> {
  private final AccessPasses<ApiKey> passes;
  private final Clock clock;
  private final Shutdown shutdown;

  public ApiKeyReconciler(Clock clock, Shutdown shutdown) {
    this.passes = new AccessPasses<>(ApiKey.class, key -> key.getSpec().cluster(), clock, shutdown);
    this.clock = clock;
    this.shutdown = shutdown;
  }

  @Override
  public List<EventSource<?, ApiKey>> prepareEventSources(EventSourceContext<ApiKey> context) {
    return List.of(
        passes.clusters(context),
        new InformerEventSource<>(
            InformerEventSourceConfiguration.from(Secret.class, ApiKey.class)
                .withLabelSelector(KeySecret.LABEL)
                .withSecondaryToPrimaryMapper(ApiKeyReconciler::keyOf)
                .build(),
            context));
  }

  private static Set<ResourceID> keyOf(Secret secret) {
    return Stream.ofNullable(secret.getMetadata().getLabels().get(KeySecret.LABEL))
        .map(name -> new ResourceID(name, secret.getMetadata().getNamespace()))
        .collect(Collectors.toSet());
  }

  @Override
  public UpdateControl<ApiKey> reconcile(ApiKey resource, Context<ApiKey> context) {
    var pass = new Pass(resource, context);
    Outcome outcome;
    try {
      outcome = pass.run();
    } catch (GatewayException e) {
      outcome = Outcome.of(e);
    } catch (KubernetesClientException e) {
      outcome = new Outcome("Failed", "a Secret cannot be used: " + Refusals.message(e));
    }
    if (shutdown.hasBegun()) {
      return UpdateControl.noUpdate();
    }
    var fresh = new ApiKey();
    fresh.setStatus(pass.status(outcome));
    return passes.control(
        resource, fresh, !fresh.getStatus().equals(resource.getStatus()), outcome);
  }

  @Override
  public DeleteControl cleanup(ApiKey resource, Context<ApiKey> context) {
    return passes.cleanup(
        resource,
        context,
        calls -> {
          for (JsonNode key : calls.keysNamed(AccessPasses.nameInCluster(resource))) {
            calls.revokeKey(KeyPlan.id(key));
          }
        });
  }

  /** One pass over a resource. */
  private final class Pass {
    private final ApiKey resource;
    private final ApiKeySpec spec;
    private final Context<ApiKey> context;
    private final ApiKeyStatus before;

    /** The description of the key, once the Secret has its text. */
    private Optional<JsonNode> stored = Optional.empty();

    Pass(ApiKey resource, Context<ApiKey> context) {
      this.resource = resource;
      this.spec = resource.getSpec();
      this.context = context;
      this.before =
          Objects.requireNonNullElse(
              resource.getStatus(), new ApiKeyStatus(0, List.of(), null, null, null, null));
    }

    Outcome run() throws GatewayException {
      AccessCalls calls = passes.calls(resource, context);
      VecraftCluster cluster = passes.cluster(resource, context);
      KubernetesClient client = context.getClient();
      String namespace = resource.getMetadata().getNamespace();
      Secret live = client.secrets().inNamespace(namespace).withName(spec.secretName()).get();
      var secret = new KeySecret(resource, Optional.ofNullable(live));
      if (Boolean.TRUE.equals(spec.fromSecret())) {
        return given(calls, secret);
      }
      Optional<String> conflict = secret.conflict(cluster);
      if (conflict.isPresent()) {
        return new Outcome("Conflict", conflict.get());
      }
      List<JsonNode> keys = calls.keysNamed(AccessPasses.nameInCluster(resource));
      Optional<JsonNode> own = KeyPlan.own(keys, secret, Optional.ofNullable(before.id()));
      if (own.isEmpty() && !keys.isEmpty()) {
        own = calls.restoredTo().flatMap(moment -> KeyPlan.restored(keys, moment));
      }
      for (JsonNode other : keys) {
        if (!own.equals(Optional.of(other))) {
          calls.revokeKey(KeyPlan.id(other));
        }
      }
      KeyPlan plan = KeyPlan.of(spec, secret, own, clock.instant());
      String endpoint = Objects.requireNonNull(cluster.getStatus().endpoint());
      JsonNode key = carryOut(plan, calls, secret, endpoint);
      stored = Optional.of(key);
      if (KeyPlan.differs(spec, key)) {
        calls.resetKey(KeyPlan.id(key), spec.grants());
        report("GrantsChanged", "the key has the grants " + String.join(", ", spec.grants()));
      }
      return Outcome.ready("Secret " + spec.secretName() + " has the key");
    }

    /** Makes the cluster take the text of a Secret that another program keeps. */
    private Outcome given(AccessCalls calls, KeySecret secret) throws GatewayException {
      if (secret.text().isEmpty()) {
        return new Outcome(
            "SecretMissing",
            "create Secret %s with the entry 'key', or correct secretName"
                .formatted(spec.secretName()));
      }
      String text = secret.text().get().strip();
      String name = AccessPasses.nameInCluster(resource);
      List<JsonNode> keys = calls.keysNamed(name);
      Optional<JsonNode> own = keys.stream().filter(secret::isOf).findFirst();
      String advice = ": put a key with another id into Secret " + spec.secretName();
      if (own.isEmpty() && text.startsWith("vk_" + before.id())) {
        // It may have leaked.
        return new Outcome("Conflict", "the key was revoked" + advice);
      }
      JsonNode key = own.isPresent() ? own.get() : calls.createKey(name, spec.grants(), text);
      if (KeyPlan.differs(spec, key)) {
        calls.resetKey(KeyPlan.id(key), spec.grants());
      }
      stored = Optional.of(key);
      if (!calls.accepts(text)) {
        return new Outcome("Refused", "the cluster has another text for this id" + advice);
      }
      for (JsonNode former : keys.stream().filter(other -> !secret.isOf(other)).toList()) {
        Instant end = KeyPlan.time(former, "expires").orElse(clock.instant().plus(spec.overlap()));
        if (!end.isAfter(clock.instant())) {
          calls.revokeKey(KeyPlan.id(former));
        } else if (!former.hasNonNull("expires") || KeyPlan.hasOtherGrants(spec, former)) {
          calls.expireKey(KeyPlan.id(former), spec.grants(), end);
        }
      }
      return Outcome.ready("the cluster takes the key of Secret " + spec.secretName());
    }

    private JsonNode carryOut(KeyPlan plan, AccessCalls calls, KeySecret secret, String endpoint)
        throws GatewayException {
      return switch (plan) {
        case KeyPlan.Keep(JsonNode key) -> {
          if (!secret.hasEndpoint(endpoint)) {
            write(secret.with(secret.text().orElseThrow(), key, endpoint));
          }
          yield key;
        }
        case KeyPlan.Create _ -> {
          JsonNode key = calls.createKey(AccessPasses.nameInCluster(resource), spec.grants());
          write(secret.with(key.path("key").asText(), key, endpoint));
          report("KeyCreated", "created the key " + KeyPlan.id(key));
          yield key;
        }
        case KeyPlan.Rotate rotate -> {
          JsonNode key = calls.rotateKey(rotate.id(), rotate.overlap(), rotate.keepsPrevious());
          write(secret.with(key.path("key").asText(), key, endpoint));
          report("KeyRotated", "rotated the key " + rotate.id() + ", because " + rotate.cause());
          yield key;
        }
      };
    }

    /** Entries, labels and annotations of other writers stay. */
    private void write(Secret secret) {
      context
          .getClient()
          .resource(secret)
          .fieldManager(Labels.OPERATOR)
          .forceConflicts()
          .serverSideApply();
    }

    private void report(String reason, String note) {
      passes.events(context).done(resource, reason, "Key", note);
    }

    ApiKeyStatus status(Outcome outcome) {
      long generation = resource.getMetadata().getGeneration();
      List<ConditionState> conditions =
          passes.conditions(resource, before.conditions(), outcome, context);
      if (stored.isEmpty()) {
        return new ApiKeyStatus(
            generation,
            conditions,
            before.id(),
            before.rotated(),
            before.previousExpires(),
            before.nextRotation());
      }
      JsonNode key = stored.get();
      return new ApiKeyStatus(
          generation,
          conditions,
          KeyPlan.id(key),
          key.path("rotated").textValue(),
          key.path("previous_expires").textValue(),
          KeyPlan.nextRotation(spec, key).map(Instant::toString).orElse(null));
    }
  }
}
