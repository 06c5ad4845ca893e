package io.vecraft.operator.cluster.secrets;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.vecraft.operator.apply.Applier;
import io.vecraft.operator.apply.ForeignObjects;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.pki.PkiException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates missing Secrets of a cluster, renews certificates, replaces the authority, and publishes
 * it for the gateways' clients.
 *
 * <p>An outdated cache must not lead to a second authority or key: both are created only if the API
 * server has none, and a rotation step is based on a fresh read.
 */
public final class SecretsStep {
  private static final Logger LOG = LoggerFactory.getLogger(SecretsStep.class);
  private static final int KEY_CHARS_MIN = 32;

  private final KubernetesClient client;
  private final ClusterSecrets secrets;
  private final ClusterNames names;
  private final Map<String, Secret> known;
  private final Predicate<Optional<String>> etcd;
  private final BiConsumer<String, String> done;

  /**
   * The step of one pass.
   *
   * @param known Secrets from a cache, by name
   * @param etcd as {@link AuthorityRotation#step} asks
   * @param done receives the reason and the text of each completed action
   */
  public SecretsStep(
      KubernetesClient client,
      ClusterSecrets secrets,
      ClusterNames names,
      Map<String, Secret> known,
      Predicate<Optional<String>> etcd,
      BiConsumer<String, String> done) {
    this.client = client;
    this.secrets = secrets;
    this.names = names;
    this.known = known;
    this.etcd = etcd;
    this.done = done;
  }

  /** Runs the step and returns the authority's Secret. */
  public Secret run() {
    Secret key = find(secrets.bootstrapName(), names.bootstrapKey(), secrets::newBootstrapKey);
    if (ClusterSecrets.text(key, ClusterSecrets.BOOTSTRAP).strip().length() < KEY_CHARS_MIN) {
      throw new PkiException(
          "Secret %s has no entry 'key' of at least %d characters"
              .formatted(secrets.bootstrapName(), KEY_CHARS_MIN));
    }
    String name = secrets.authorityName();
    Secret authority = find(name, names.authority(), secrets::newAuthority);
    if (name.equals(names.authority())) {
      authority = withKeyIdentifier(rotated(authority));
    } else {
      secrets.requireUsable(authority);
    }
    ClusterSecrets.Trust trust = ClusterSecrets.Trust.of(authority);
    for (ClusterSecrets.Wanted wanted : secrets.certificates()) {
      certificate(wanted, trust);
    }
    Optional.ofNullable(known.get(names.operatorKey())).ifPresent(this::owned);
    secrets
        .publicAuthority(trust)
        .ifPresent(desired ->
            new Applier(client)
                .apply(desired, Optional.ofNullable(client.resource(desired).get())));
    return authority;
  }

  /** Runs the next step of replacing the authority, if one is due. */
  private Secret rotated(Secret authority) {
    AuthorityRotation rotation = secrets.rotation();
    if (rotation.step(authority, etcd).isEmpty()) {
      return authority;
    }
    Secret now = live(names.authority()).orElse(authority);
    Optional<Secret> next = rotation.step(now, etcd);
    if (next.isEmpty()) {
      return now;
    }
    Secret written = apply(next.get());
    String text =
        switch (AuthorityRotation.phase(written)) {
          case ANNOUNCED -> "the next authority is trusted by all processes";
          case SIGNING -> "the next authority signs all certificates";
          case STEADY -> "the previous authority is no longer trusted";
        };
    LOG.info("{}/{}: {}", names.namespace(), names.cluster(), text);
    done.accept("AuthorityChanges", text);
    return written;
  }

  private Secret withKeyIdentifier(Secret authority) {
    if (AuthorityRotation.withKeyIdentifier(authority).isEmpty()) {
      return authority;
    }
    Secret now = live(names.authority()).orElse(authority);
    Optional<Secret> written = AuthorityRotation.withKeyIdentifier(now).map(this::apply);
    written.ifPresent(
        _ -> done.accept("AuthorityChanges", "the authority now has a key identifier"));
    return written.orElse(now);
  }

  /** A given Secret, or the operator's, which is created if it is missing. */
  private Secret find(String name, String own, Supplier<Secret> make) {
    Optional<Secret> found = Optional.ofNullable(known.get(name)).or(() -> live(name));
    if (found.isPresent()) {
      return name.equals(own) ? owned(found.get()) : found.get();
    }
    if (!name.equals(own)) {
      throw new PkiException("Secret " + name + " does not exist");
    }
    LOG.info("creating Secret {}/{}", names.namespace(), name);
    Secret created = client.resource(make.get()).create();
    done.accept("SecretMade", "created Secret " + name);
    return created;
  }

  /** A Secret with the owners that follow from the deletion policy, which can change. */
  private Secret owned(Secret secret) {
    List<OwnerReference> present =
        Optional.ofNullable(secret.getMetadata().getOwnerReferences()).orElse(List.of());
    List<OwnerReference> wanted =
        Stream.concat(
                present.stream().filter(o -> !o.getKind().equals("VecraftCluster")),
                secrets.owners().stream())
            .toList();
    boolean ours =
        Labels.OPERATOR.equals(
            Optional.ofNullable(secret.getMetadata().getLabels())
                .orElse(Map.of())
                .get(Labels.MANAGED_BY));
    if (!ours || uids(present).equals(uids(wanted))) {
      return secret;
    }
    return client
        .resource(secret)
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            client
                .getKubernetesSerialization()
                .asJson(Map.of("metadata", Map.of("ownerReferences", wanted))));
  }

  private static Set<String> uids(List<OwnerReference> owners) {
    return owners.stream().map(OwnerReference::getUid).collect(Collectors.toSet());
  }

  private void certificate(ClusterSecrets.Wanted wanted, ClusterSecrets.Trust trust) {
    String name = wanted.secret();
    if (secrets.renewed(wanted, trust, Optional.ofNullable(known.get(name))).isEmpty()) {
      return;
    }
    secrets
        .renewed(wanted, trust, live(name))
        .ifPresent(certificate -> {
          LOG.info("creating certificate {}/{}", names.namespace(), name);
          apply(certificate);
          done.accept("SecretMade", "created Secret " + name);
        });
  }

  private Secret apply(Secret secret) {
    ForeignObjects.requireNone(client, secret);
    return client.resource(secret).fieldManager(Labels.OPERATOR).forceConflicts().serverSideApply();
  }

  private Optional<Secret> live(String name) {
    return Optional.ofNullable(
        client.secrets().inNamespace(names.namespace()).withName(name).get());
  }
}
