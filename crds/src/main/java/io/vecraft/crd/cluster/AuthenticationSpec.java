package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Access to the gateways.
 *
 * @param bootstrapKeySecret Secret whose entry {@code key} is the first key, with all permissions
 *     and at least 32 characters; absent: the operator creates one
 * @param issuers whose signed tokens the gateways accept; absent: none
 * @param issuerAuthorities PEM of private authorities of the servers in their {@code keysUrl}
 */
@ValidationRule(
    value =
        "!has(self.issuers) || self.issuers.all(a, self.issuers.exists_one(b, b.name == a.name))",
    message = "each of issuers has another name")
@ValidationRule(
    value =
        "!has(self.issuers) || self.issuers.all(a, !has(a.issuer) || self.issuers.exists_one(b,"
            + " has(b.issuer) && b.issuer == a.issuer))",
    message = "each of issuers has another value of issuer")
@ValidationRule(
    value = "!has(self.issuers) || self.issuers.filter(a, a.kind == 'Kubernetes').size() <= 1",
    message = "at most one of issuers has the kind Kubernetes")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AuthenticationSpec(
    @JsonPropertyDescription(
            "Secret whose entry `key` (32 characters or more) is the first key, with all"
                + " permissions; created when absent.")
        @Nullable String bootstrapKeySecret,
    @Size(max = 16)
        @JsonPropertyDescription(
            "Issuers whose signed tokens the gateways accept. A change replaces the gateways.")
        @Nullable List<IssuerSpec> issuers,
    @Size(min = 1, max = 65_536)
        @JsonPropertyDescription("PEM of private authorities that sign the servers of keysUrl.")
        @Nullable String issuerAuthorities) {
  /** A key that the operator creates. */
  public static final AuthenticationSpec DEFAULT = new AuthenticationSpec(null, null, null);

  /** The issuers; there may be none. */
  public List<IssuerSpec> trusted() {
    return issuers == null ? List.of() : issuers;
  }

  /** The Secret, where one is given. */
  public Optional<String> secret() {
    return Optional.ofNullable(bootstrapKeySecret);
  }
}
