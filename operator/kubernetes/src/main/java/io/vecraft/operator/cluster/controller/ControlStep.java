package io.vecraft.operator.cluster.controller;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ControlHost;
import io.vecraft.crd.cluster.ExternalEtcdSpec;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.cluster.etcd.EtcdAccess;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.JournalPool;
import io.vecraft.operator.cluster.secrets.ClusterSecrets;
import io.vecraft.operator.control.ControlledCluster;
import io.vecraft.operator.control.ControllerSettings;
import io.vecraft.operator.control.ControllerState;
import io.vecraft.operator.control.ControllerSupervisors;
import io.vecraft.operator.control.Identity;
import io.vecraft.operator.pki.PkiException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts the controller of a cluster in the operator where configured, with the certificate of the
 * controller's Deployment, and deletes that Deployment once the hosted one is ready ({@link
 * ControlPlace}).
 */
public final class ControlStep {
  private static final Logger LOG = LoggerFactory.getLogger(ControlStep.class);

  private final KubernetesClient client;
  private final ControllerSupervisors controls;
  private final VecraftCluster resource;
  private final ClusterNames names;
  private final Optional<Deployment> deployment;
  private final ControlledCluster cluster;
  private final ControlPlace place;

  /**
   * For one pass.
   *
   * @param deployment of the controller, from a cache
   */
  public ControlStep(
      KubernetesClient client,
      ControllerSupervisors controls,
      VecraftCluster resource,
      ClusterNames names,
      Optional<Deployment> deployment) {
    this.client = client;
    this.controls = controls;
    this.resource = resource;
    this.names = names;
    this.deployment = deployment;
    this.cluster = new ControlledCluster(names.namespace(), names.cluster(), names.uid());
    this.place = ControlPlace.of(resource.getSpec(), controls.hosts(cluster), deployment);
  }

  /** Whether the operator hosts the controller in this pass. */
  public boolean hosted() {
    return place.hosted();
  }

  /**
   * Runs the step; never waits for the cluster.
   *
   * @param secrets of the cluster, by name, from a cache
   * @return state of the hosted controller, unless the Deployment's state is reported
   */
  public Optional<ControllerState> run(
      Map<String, Secret> secrets, ControllerSupervisors.Resources resources) {
    if (!place.hosted()) {
      controls.end(cluster);
      return Optional.empty();
    }
    Secret certificate = secrets.get(names.certificate(Component.CONTROL));
    ControllerState state =
        certificate == null
            ? ControllerState.STARTING
            : controls.host(cluster, hosting(certificate), resources);
    if (state.ready()) {
      dropDeployment();
    }
    return place.reported() ? Optional.of(state) : Optional.empty();
  }

  private void dropDeployment() {
    boolean unwanted =
        !resource.getSpec().paused() && resource.getSpec().control().host() == ControlHost.OPERATOR;
    if (unwanted && deployment.isPresent()) {
      LOG.info("{}: the controller runs in the operator; deleting its Deployment", cluster);
      client.resource(deployment.get()).delete();
    }
  }

  private ControllerSettings hosting(Secret certificate) {
    ClusterSpec spec = resource.getSpec();
    EtcdAccess etcd = EtcdAccess.of(spec, names);
    Identity internal = identity(certificate);
    @Nullable ExternalEtcdSpec external = spec.etcd().external();
    return new ControllerSettings(
        new ControllerSettings.Fixed(
            etcd.endpoints().stream().map(URI::create).toList(),
            etcd.namespace(),
            Optional.ofNullable(external)
                .flatMap(e -> Optional.ofNullable(e.userSecret()))
                .map(this::user),
            names.internal(),
            spec.control().shardReplicas(),
            Optional.ofNullable(spec.control().repairs()),
            Optional.ofNullable(spec.control().moves()),
            Optional.ofNullable(spec.control().splitRecords()),
            spec.control().spreads(),
            Optional.ofNullable(spec.journal().dataNodes()).map(_ -> JournalPool.DATA.name()),
            Duration.ofSeconds(spec.control().graceSeconds()),
            Duration.ofMillis(spec.clock().maxOffsetMilliseconds())),
        internal,
        external == null
            ? Optional.of(internal)
            : Optional.ofNullable(external.tlsSecret()).map(s -> identity(given(s))));
  }

  private ControllerSettings.User user(String secret) {
    Secret given = given(secret);
    return new ControllerSettings.User(entry(given, "username"), entry(given, "password").strip());
  }

  public static Identity identity(Secret secret) {
    return new Identity(
        entry(secret, ClusterSecrets.CERTIFICATE),
        entry(secret, ClusterSecrets.KEY),
        entry(secret, ClusterSecrets.AUTHORITY));
  }

  private static String entry(Secret secret, String name) {
    String text = ClusterSecrets.text(secret, name);
    if (text.isEmpty()) {
      throw new PkiException(
          "Secret %s has no entry '%s'".formatted(secret.getMetadata().getName(), name));
    }
    return text;
  }

  /** A Secret that users create, which is not in the operator's cache. */
  private Secret given(String name) {
    Secret secret = client.secrets().inNamespace(names.namespace()).withName(name).get();
    if (secret == null) {
      throw new PkiException("Secret " + name + " does not exist");
    }
    return secret;
  }

  /** Ends a hosted controller. */
  public void end() {
    controls.end(cluster);
  }
}
