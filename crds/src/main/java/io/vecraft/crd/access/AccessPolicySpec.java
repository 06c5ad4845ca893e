package io.vecraft.crd.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The document of {@code access apply}. The gateways check its rules.
 *
 * @param cluster name of the VecraftCluster, in the same namespace
 */
@ValidationRule(value = "self.cluster == oldSelf.cluster", message = "cluster cannot be changed")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessPolicySpec(
    @Required
        @Size(max = 63)
        @JsonPropertyDescription("Name of the VecraftCluster, in the same namespace.")
        String cluster,
    @JsonPropertyDescription("Custom roles.") @Nullable List<Role> roles,
    @JsonPropertyDescription("Users, and subjects of issuers.") @Nullable List<Identity> identities,
    @JsonPropertyDescription("Groups.") @Nullable List<Group> groups) {

  /** A custom role. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Role(
      @Required
          @Pattern("^[a-z][a-z0-9-]{0,62}$")
          @JsonPropertyDescription("What grants call it; not the name of a predefined role.")
          String name,
      @Required @Size(min = 1) @JsonPropertyDescription("Such as records.read.")
          List<String> permissions,
      @JsonPropertyDescription("The filter that all reads of the role have.")
          @Nullable ObjectNode readFilter) {}

  /** A user, or the subject of an issuer. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Identity(
      @Required
          @Size(min = 1)
          @JsonPropertyDescription("A login name, or ISSUER:SUBJECT such as k8s:shop/api.")
          String name,
      @JsonPropertyDescription("What it may do, in addition to its groups.")
          @Nullable List<String> grants,
      @Default("false") @JsonPropertyDescription("Refuse all its credentials.") boolean disabled) {}

  /** A group. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Group(
      @Required
          @Size(min = 1)
          @JsonPropertyDescription("A name, or ISSUER/GROUP for a group that tokens name.")
          String name,
      @JsonPropertyDescription("What its members may do.") @Nullable List<String> grants,
      @JsonPropertyDescription("Names of identities.") @Nullable List<String> members,
      @JsonPropertyDescription("Names of the identities that own it.")
          @Nullable List<String> owners) {}
}
