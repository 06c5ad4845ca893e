package io.vecraft.operator.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.vecraft.crd.access.AccessPolicy;
import io.vecraft.crd.access.AccessPolicySpec;
import io.vecraft.crd.access.AccessPolicyStatus;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.access.AccessPasses.Outcome;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.status.Shutdown;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Applies the document of a policy in each pass; the cluster writes only what differs. When the
 * resource is deleted, it applies an empty one.
 */
public final class AccessPolicyReconciler
    implements Reconciler<AccessPolicy>, Cleaner<AccessPolicy> {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final AccessPasses<AccessPolicy> passes;
  private final Shutdown shutdown;

  public AccessPolicyReconciler(Clock clock, Shutdown shutdown) {
    this.passes =
        new AccessPasses<>(AccessPolicy.class, p -> p.getSpec().cluster(), clock, shutdown);
    this.shutdown = shutdown;
  }

  @Override
  public List<EventSource<?, AccessPolicy>> prepareEventSources(
      EventSourceContext<AccessPolicy> context) {
    return List.of(passes.clusters(context));
  }

  @Override
  public UpdateControl<AccessPolicy> reconcile(
      AccessPolicy resource, Context<AccessPolicy> context) {
    Outcome outcome = apply(resource, context);
    if (shutdown.hasBegun()) {
      return UpdateControl.noUpdate();
    }
    List<ConditionState> before =
        Optional.ofNullable(resource.getStatus())
            .map(AccessPolicyStatus::conditions)
            .orElse(List.of());
    var fresh = new AccessPolicy();
    fresh.setStatus(
        new AccessPolicyStatus(
            resource.getMetadata().getGeneration(),
            passes.conditions(resource, before, outcome, context)));
    return passes.control(
        resource, fresh, !fresh.getStatus().equals(resource.getStatus()), outcome);
  }

  private Outcome apply(AccessPolicy resource, Context<AccessPolicy> context) {
    try {
      Optional<JsonNode> changes =
          passes.calls(resource, context).apply(document(resource.getSpec()));
      if (changes.isEmpty()) {
        return new Outcome("Refused", "the gateways of this version have no access policies");
      }
      if (!changes.get().isEmpty()) {
        passes.events(context).done(resource, "Applied", "Apply", text(changes.get()));
      }
      return Outcome.ready("the cluster has the roles, identities and groups of the policy");
    } catch (GatewayException e) {
      return Outcome.of(e);
    }
  }

  /** The fields have the names of the API, except for the filter. */
  private static ObjectNode document(AccessPolicySpec spec) {
    ObjectNode document = JSON.valueToTree(spec);
    document.remove("cluster");
    for (JsonNode role : document.path("roles")) {
      if (role instanceof ObjectNode fields && fields.has("readFilter")) {
        fields.set("read_filter", fields.remove("readFilter"));
      }
    }
    return document;
  }

  private static String text(JsonNode changes) {
    return changes
        .valueStream()
        .map(change ->
            String.join(
                " ",
                change.path("action").asText(),
                change.path("kind").asText(),
                change.path("name").asText()))
        .collect(Collectors.joining(", "));
  }

  @Override
  public DeleteControl cleanup(AccessPolicy resource, Context<AccessPolicy> context) {
    return passes.cleanup(resource, context, calls -> calls.apply(JSON.createObjectNode()));
  }
}
