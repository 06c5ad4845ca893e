package io.vecraft.operator.cluster.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.pki.Authority;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RoleRequirementTest {
  private static final Instant NOW = Instant.parse("2026-11-25T12:00:00Z");
  private static final Duration SPREAD = Duration.ofMinutes(10);
  private static final ClusterSecrets SECRETS = ClusterSecretsTest.at(NOW);
  private static final ClusterSecrets.Trust TRUST = ClusterSecrets.Trust.of(SECRETS.newAuthority());

  private static StatefulSet set(String component) {
    return new StatefulSetBuilder()
        .withNewMetadata()
        .withName("main-" + component)
        .addToLabels(Labels.COMPONENT, component)
        .endMetadata()
        .withNewSpec()
        .withNewTemplate()
        .withNewSpec()
        .addNewContainer()
        .addNewEnv()
        .withName("POD_NAME")
        .endEnv()
        .endContainer()
        .endSpec()
        .endTemplate()
        .endSpec()
        .build();
  }

  private static Optional<Secret> issued(boolean withRole) {
    ClusterSecrets.Wanted wanted =
        SECRETS.certificates().stream()
            .filter(w -> w.use().isForProcesses() == withRole)
            .findFirst()
            .orElseThrow();
    assertThat(wanted.use().equals(Authority.Use.PUBLIC_SERVER)).isNotEqualTo(withRole);
    return SECRETS.renewed(wanted, TRUST, Optional.empty());
  }

  private static boolean isMet(
      List<HasMetadata> workloads, List<Optional<Secret>> certificates, Duration later) {
    return RoleRequirement.isMet(workloads, certificates, SPREAD, NOW.plus(later));
  }

  @Test
  void existingProcessesRequireRolesOnceAllHaveHadTheirCertificatesForAWhile() {
    List<HasMetadata> running = List.of(set("journal"), set("storage"));
    List<Optional<Secret>> all = List.of(issued(true), issued(true));
    assertThat(isMet(running, all, SPREAD.minusSeconds(1))).isFalse();
    assertThat(isMet(running, all, SPREAD)).isTrue();
    assertThat(isMet(running, List.of(issued(true), issued(false)), SPREAD)).isFalse();
    assertThat(isMet(running, List.of(issued(true), Optional.empty()), SPREAD)).isFalse();
  }

  @Test
  void processesThatDoNotExistYetRequireRolesAtOnce() {
    assertThat(isMet(List.of(), List.of(), Duration.ZERO)).isTrue();
    assertThat(isMet(List.of(set("etcd")), List.of(issued(true)), Duration.ZERO)).isTrue();
  }

  @Test
  void theRequirementStaysWhenCertificatesAreRenewed() {
    HasMetadata journal = RoleRequirement.in(set("journal"));
    assertThat(isMet(List.of(set("storage"), journal), List.of(issued(true)), Duration.ZERO))
        .isTrue();
  }

  @Test
  void theVariableIsSetForProcessesOfVecraftAlone() {
    StatefulSet journal = (StatefulSet) RoleRequirement.in(set("journal"));
    assertThat(journal.getSpec().getTemplate().getSpec().getContainers().getFirst().getEnv())
        .extracting(variable -> variable.getName() + "=" + variable.getValue())
        .containsExactly("POD_NAME=null", "VECRAFT_REQUIRE_CERTIFICATE_ROLES=true");
    assertThat(RoleRequirement.in(set("etcd"))).isEqualTo(set("etcd"));
  }
}
