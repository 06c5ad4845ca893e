package io.vecraft.operator.cluster.secrets;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.vecraft.common.tls.CertificateRoles;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.pki.Authority;
import io.vecraft.operator.pki.Pem;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Lets the processes of a cluster refuse certificates without a role, once all processes have one.
 * Each Pod that gets the setting is a new one, so its clients connect again, with the certificates
 * that they have read by then.
 *
 * <p>The setting is a variable of the environment: a program that does not know it ignores it,
 * where it would end with an unknown option.
 *
 * <p>Invariant: the operator replaces a certificate only by one with a role. So the decision stays
 * once it is recorded in the annotations of a StatefulSet or Deployment.
 */
public final class RoleRequirement {
  private static final String VARIABLE = "VECRAFT_REQUIRE_CERTIFICATE_ROLES";

  private RoleRequirement() {}

  /**
   * Decides.
   *
   * @param workloads existing StatefulSets and Deployments of the cluster
   * @param certificates Secrets with the certificates of all processes; empty for a missing one
   * @param spread longer than a changed Secret takes to reach the processes
   */
  public static boolean isMet(
      Collection<? extends HasMetadata> workloads,
      List<Optional<Secret>> certificates,
      Duration spread,
      Instant now) {
    List<? extends HasMetadata> processes =
        workloads.stream().filter(RoleRequirement::isOfVecraft).toList();
    return processes.isEmpty()
        || processes.stream().anyMatch(RoleRequirement::isMarked)
        || certificates.stream()
            .allMatch(secret -> secret.filter(s -> hasRole(s, now.minus(spread))).isPresent());
  }

  /** Whether a Secret has had a certificate with a role since that time or longer. */
  private static boolean hasRole(Secret secret, Instant since) {
    X509Certificate certificate =
        Pem.certificate(ClusterSecrets.text(secret, ClusterSecrets.CERTIFICATE));
    return !CertificateRoles.of(certificate).isEmpty()
        && !Authority.issued(certificate).isAfter(since);
  }

  private static boolean isMarked(HasMetadata workload) {
    return Optional.ofNullable(workload.getMetadata().getAnnotations())
        .filter(all -> all.containsKey(Labels.ROLES_REQUIRED))
        .isPresent();
  }

  private static boolean isOfVecraft(HasMetadata workload) {
    return !Component.ETCD.text().equals(workload.getMetadata().getLabels().get(Labels.COMPONENT));
  }

  /** The object with the setting, if it runs processes of Vecraft. */
  public static HasMetadata in(HasMetadata object) {
    if (!isOfVecraft(object)) {
      return object;
    }
    return switch (object) {
      case StatefulSet set ->
          new StatefulSetBuilder(set)
              .editMetadata()
              .addToAnnotations(Labels.ROLES_REQUIRED, "true")
              .endMetadata()
              .editSpec()
              .withTemplate(in(set.getSpec().getTemplate()))
              .endSpec()
              .build();
      case Deployment deployment ->
          new DeploymentBuilder(deployment)
              .editMetadata()
              .addToAnnotations(Labels.ROLES_REQUIRED, "true")
              .endMetadata()
              .editSpec()
              .withTemplate(in(deployment.getSpec().getTemplate()))
              .endSpec()
              .build();
      default -> object;
    };
  }

  /** The value of a user, who may have set the variable for all or some Pods, stays. */
  private static PodTemplateSpec in(PodTemplateSpec pods) {
    return pods.getSpec().getContainers().getFirst().getEnv().stream()
            .anyMatch(variable -> variable.getName().equals(VARIABLE))
        ? pods
        : new PodTemplateSpecBuilder(pods)
            .editSpec()
            .editFirstContainer()
            .addToEnv(new EnvVar(VARIABLE, "true", null))
            .endContainer()
            .endSpec()
            .build();
  }
}
