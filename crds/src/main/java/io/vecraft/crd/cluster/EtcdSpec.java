package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * The metadata store: one that the operator runs, or an existing one.
 *
 * @param managed the operator runs it
 * @param external an existing one, which the operator does not manage
 */
@ValidationRule(
    value = "has(self.managed) != has(self.external)",
    message = "etcd needs exactly one of managed and external")
@ValidationRule(
    value = "has(self.managed) == has(oldSelf.managed)",
    message = "a cluster cannot move between a managed and an external etcd")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EtcdSpec(
    @JsonPropertyDescription("A dedicated etcd that the operator runs.")
        @Nullable ManagedEtcdSpec managed,
    @JsonPropertyDescription("An existing etcd.") @Nullable ExternalEtcdSpec external) {
  /** A managed one with its defaults. */
  public static final EtcdSpec DEFAULT = new EtcdSpec(ManagedEtcdSpec.DEFAULT, null);

  /** The wanted members of a managed etcd; 0 for an external one. */
  public int members() {
    return managed == null ? 0 : managed.replicas();
  }
}
