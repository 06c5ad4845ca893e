package io.vecraft.crd.access;

import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Singular;
import io.fabric8.kubernetes.model.annotation.Version;
import io.vecraft.crd.common.Api;
import org.jspecify.annotations.Nullable;

/** Roles, identities and groups of a cluster, which only this resource can change. */
@Group(Api.GROUP)
@Version(Api.VERSION)
@Kind("AccessPolicy")
@Plural("accesspolicies")
@Singular("accesspolicy")
@ShortNames("vpolicy")
@ValidationRule(
    value = "self.metadata.name.size() <= 63",
    message = "the name of an AccessPolicy has at most 63 characters")
@AdditionalPrinterColumn(
    name = "Cluster",
    jsonPath = ".spec.cluster",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Ready",
    jsonPath = ".status.conditions[?(@.type=='Ready')].status",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Reason",
    jsonPath = ".status.conditions[?(@.type=='Ready')].reason",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
public final class AccessPolicy extends CustomResource<AccessPolicySpec, AccessPolicyStatus>
    implements Namespaced {

  // A record cannot be created without its values.
  @Override
  protected @Nullable AccessPolicySpec initSpec() {
    return null;
  }

  @Override
  protected @Nullable AccessPolicyStatus initStatus() {
    return null;
  }

  @Override
  @Required
  public AccessPolicySpec getSpec() {
    return super.getSpec();
  }
}
