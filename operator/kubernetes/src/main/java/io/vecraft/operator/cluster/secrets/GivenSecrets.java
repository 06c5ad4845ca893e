package io.vecraft.operator.cluster.secrets;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.cluster.ArchiveSpec;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ExternalEtcdSpec;
import io.vecraft.crd.cluster.GatewayEmbeddingSpec;
import io.vecraft.crd.cluster.GatewayTlsSpec;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.collection.EmbeddingSpec;
import io.vecraft.operator.cluster.pods.PodCustomization;
import io.vecraft.operator.cluster.report.ClusterReport;
import io.vecraft.operator.cluster.report.Finding;
import io.vecraft.operator.pki.PkiException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The condition about the Secrets and certificates that users give a cluster. Running Pods keep
 * what they have read, so their readiness does not show a problem. For one pass and one thread.
 */
public final class GivenSecrets {
  private static final String MISSING = "SecretMissing";
  private static final String INVALID = "SecretInvalid";
  private static final String EXPIRING = "CertificateExpiring";
  private static final String REFERENCE = "ReferenceMissing";
  private static final List<String> WORST_FIRST = List.of(MISSING, INVALID, EXPIRING, REFERENCE);

  private final KubernetesClient client;
  private final String namespace;
  private final Instant now;
  private final Map<String, Optional<Secret>> read = new HashMap<>();
  private final List<Finding> problems = new ArrayList<>();

  /** Throws a {@link PkiException} if a Secret is unusable, and returns its certificates. */
  private interface Check {
    List<X509Certificate> of(Secret secret);
  }

  public GivenSecrets(KubernetesClient client, String namespace, Instant now) {
    this.client = client;
    this.namespace = namespace;
    this.now = now;
  }

  /**
   * Reads them all, and returns the worst problem.
   *
   * @param collections resources of the cluster's collections
   * @param templates of the cluster's Pods
   */
  public Finding check(
      ClusterSpec spec, List<Collection> collections, List<PodTemplateSpec> templates) {
    checkCluster(spec);
    spec.gateway()
        .embeddings()
        .flatMap(GatewayEmbeddingSpec::keys)
        .ifPresent(name -> checkEmbedding(name, collections));
    templates.forEach(template -> checkPods(template.getSpec()));
    // The text decides between equal reasons, so that the status does not depend on a cache's
    // order.
    return problems.stream()
        .min(
            Comparator.comparingInt((Finding one) -> WORST_FIRST.indexOf(one.reason()))
                .thenComparing(Finding::message))
        .orElseGet(() ->
            new Finding(ClusterReport.SECRETS, true, "Usable", "all given Secrets are usable"));
  }

  private void checkCluster(ClusterSpec spec) {
    secret("authentication.bootstrapKeySecret", spec.authentication().secret(), entries("key"));
    secret(
        "certificates.authoritySecret",
        spec.certificates().authority(),
        given -> List.of(GivenCertificates.authority(given, now)));
    secret(
        "gateway.tls.secret",
        spec.gateway().https().flatMap(GatewayTlsSpec::given),
        given -> List.of(GivenCertificates.identity(given, now)));
    Optional<ExternalEtcdSpec> etcd = Optional.ofNullable(spec.etcd().external());
    secret(
        "etcd.external.tlsSecret",
        etcd.map(ExternalEtcdSpec::tlsSecret),
        given -> List.of(GivenCertificates.identity(given, now), authorities(given)));
    secret(
        "etcd.external.userSecret",
        etcd.map(ExternalEtcdSpec::userSecret),
        entries("username", "password"));
    Optional<ArchiveSpec> archive = Optional.ofNullable(spec.archive());
    secret("archive.credentialsSecret", archive.map(ArchiveSpec::credentialsSecret), this::store);
    secret("archive.keySecret", archive.map(ArchiveSpec::keySecret), entries("keys"));
    Optional.ofNullable(spec.authentication().issuerAuthorities())
        .filter(pem -> !pem.isBlank())
        .ifPresent(pem ->
            judge(
                "authentication.issuerAuthorities",
                () -> List.of(GivenCertificates.bundle(pem, "this field", now))));
  }

  /** With nothing but an authority, the credentials come from a workload identity. */
  private List<X509Certificate> store(Secret secret) {
    if (!secret.getData().keySet().equals(Set.of(ClusterSecrets.AUTHORITY))) {
      require(secret, "accessKeyId", "secretAccessKey");
    }
    return anyAuthorities(secret);
  }

  /** Only texts need these keys, so a missing one does not stall the cluster. */
  private void checkEmbedding(String name, List<Collection> collections) {
    String field = "gateway.embedding.secret";
    referToSecret(name, Optional.empty(), field);
    if (find(name).isEmpty()) {
      return;
    }
    secret(field, Optional.of(name), this::anyAuthorities);
    for (Collection one : collections) {
      referToSecret(
          name,
          one.getSpec().texts().flatMap(EmbeddingSpec::keyEntry),
          "embedding.apiKey of Collection " + one.getMetadata().getName());
    }
  }

  /** What the next Pod needs. If that cannot start, its trouble stalls the cluster. */
  private void checkPods(PodSpec pod) {
    pod.getImagePullSecrets()
        .forEach(one -> referToSecret(one.getName(), Optional.empty(), "pods.imagePullSecrets"));
    pod.getVolumes().stream()
        .filter(volume -> volume.getName().startsWith(PodCustomization.FURTHER))
        .forEach(this::checkVolume);
    pod.getContainers().stream()
        .flatMap(container -> container.getEnv().stream())
        .flatMap(variable -> Stream.ofNullable(variable.getValueFrom()))
        .flatMap(source -> Stream.ofNullable(source.getSecretKeyRef()))
        .filter(source -> !Boolean.TRUE.equals(source.getOptional()))
        .forEach(source ->
            referToSecret(source.getName(), Optional.ofNullable(source.getKey()), "pods.env"));
  }

  private void checkVolume(Volume volume) {
    Optional.ofNullable(volume.getSecret())
        .filter(source -> !Boolean.TRUE.equals(source.getOptional()))
        .ifPresent(
            source -> referToSecret(source.getSecretName(), Optional.empty(), "pods.volumes"));
    Optional.ofNullable(volume.getConfigMap())
        .filter(source -> !Boolean.TRUE.equals(source.getOptional()))
        .map(source -> source.getName())
        .filter(name -> client.configMaps().inNamespace(namespace).withName(name).get() == null)
        .ifPresent(name -> report(REFERENCE, missing("ConfigMap " + name, "pods.volumes")));
  }

  private void referToSecret(@Nullable String name, Optional<String> entry, String field) {
    if (name == null || name.isEmpty()) {
      return;
    }
    Optional<Secret> secret = find(name);
    if (secret.isEmpty()) {
      report(REFERENCE, missing("Secret " + name, field));
    } else if (entry.isPresent() && !secret.get().getData().containsKey(entry.get())) {
      report(REFERENCE, missing("the entry %s of Secret %s".formatted(entry.get(), name), field));
    }
  }

  private void secret(String field, Optional<String> given, Check check) {
    given.ifPresent(name ->
        find(name)
            .ifPresentOrElse(
                secret -> judge("Secret %s of %s".formatted(name, field), () -> check.of(secret)),
                () -> report(MISSING, missing("Secret " + name, field))));
  }

  private void judge(String subject, Supplier<List<X509Certificate>> certificates) {
    try {
      certificates.get().stream()
          .filter(one -> GivenCertificates.expiresSoon(one, now))
          .forEach(one ->
              report(
                  EXPIRING,
                  "a certificate in %s expires at %s: renew it"
                      .formatted(subject, GivenCertificates.end(one))));
    } catch (PkiException e) {
      report(INVALID, "%s is unusable: %s".formatted(subject, e.getMessage()));
    }
  }

  private List<X509Certificate> anyAuthorities(Secret secret) {
    return ClusterSecrets.text(secret, ClusterSecrets.AUTHORITY).isBlank()
        ? List.of()
        : List.of(authorities(secret));
  }

  private X509Certificate authorities(Secret secret) {
    return GivenCertificates.bundle(
        ClusterSecrets.text(secret, ClusterSecrets.AUTHORITY), ClusterSecrets.AUTHORITY, now);
  }

  private static Check entries(String... names) {
    return secret -> {
      require(secret, names);
      return List.of();
    };
  }

  private static void require(Secret secret, String... entries) {
    for (String entry : entries) {
      if (ClusterSecrets.text(secret, entry).isBlank()) {
        throw new PkiException("the entry %s is missing or empty".formatted(entry));
      }
    }
  }

  private static String missing(String what, String field) {
    return "%s does not exist: create it, or correct %s".formatted(what, field);
  }

  private Optional<Secret> find(String name) {
    return read.computeIfAbsent(
        name,
        _ -> Optional.ofNullable(client.secrets().inNamespace(namespace).withName(name).get()));
  }

  private void report(String reason, String message) {
    problems.add(new Finding(ClusterReport.SECRETS, false, reason, message));
  }
}
