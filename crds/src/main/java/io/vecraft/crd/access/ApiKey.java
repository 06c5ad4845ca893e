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

/** A key of a cluster, which the operator keeps in a Secret and rotates. */
@Group(Api.GROUP)
@Version(Api.VERSION)
@Kind("ApiKey")
@Plural("apikeys")
@Singular("apikey")
@ShortNames("vkey")
@ValidationRule(
    value = "self.metadata.name.size() <= 63",
    message = "the name of an ApiKey has at most 63 characters")
@AdditionalPrinterColumn(
    name = "Cluster",
    jsonPath = ".spec.cluster",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Secret",
    jsonPath = ".spec.secretName",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Id",
    jsonPath = ".status.id",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Next rotation",
    jsonPath = ".status.nextRotation",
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
public final class ApiKey extends CustomResource<ApiKeySpec, ApiKeyStatus> implements Namespaced {

  // A record cannot be created without its values.
  @Override
  protected @Nullable ApiKeySpec initSpec() {
    return null;
  }

  @Override
  protected @Nullable ApiKeyStatus initStatus() {
    return null;
  }

  @Override
  @Required
  public ApiKeySpec getSpec() {
    return super.getSpec();
  }
}
