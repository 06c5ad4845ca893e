package io.vecraft.operator.cluster.secrets;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.apply.ForeignObjects;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the operator's own key where it is missing, with the cluster's first key. A revoked key
 * is removed from its Secret when the gateways refuse it, and then missing too. A failure does not
 * matter to the cluster: the operator works with the first key meanwhile.
 */
public final class OperatorKeyStep {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorKeyStep.class);

  private final KubernetesClient client;
  private final ClusterSecrets secrets;
  private final ClusterNames names;
  private final BiConsumer<String, String> done;

  /**
   * The step of one pass.
   *
   * @param done receives the reason and the text of the completed action
   */
  public OperatorKeyStep(
      KubernetesClient client,
      ClusterSecrets secrets,
      ClusterNames names,
      BiConsumer<String, String> done) {
    this.client = client;
    this.secrets = secrets;
    this.names = names;
    this.done = done;
  }

  /** Whether the key is missing, according to the Secrets of a cache. */
  public boolean isDue(Map<String, Secret> known) {
    return !Gateways.hasKey(Optional.ofNullable(known.get(names.operatorKey())));
  }

  /** Runs the step over a cluster whose gateways work. */
  public void run(VecraftCluster cluster) {
    String owner = "kubernetes/" + names.namespace() + "/" + names.cluster();
    try {
      Secret live =
          client.secrets().inNamespace(names.namespace()).withName(names.operatorKey()).get();
      if (Gateways.hasKey(Optional.ofNullable(live))) {
        return;
      }
      ForeignObjects.requireNone(client, secrets.operatorKey(""));
      Optional<Gateway> gateway = Gateways.of(client, cluster, owner);
      if (gateway.isPresent()) {
        gateway.get().createOperatorKey(this::keep);
        LOG.info("{}/{}: the operator has a key of its own", names.namespace(), names.cluster());
        done.accept("SecretMade", "created Secret " + names.operatorKey());
      }
    } catch (GatewayException | KubernetesClientException | ForeignObjects e) {
      LOG.warn(
          "{}/{}: the operator's key cannot be created yet: {}",
          names.namespace(),
          names.cluster(),
          e.getMessage());
    }
  }

  private void keep(String key) {
    client
        .resource(secrets.operatorKey(key))
        .fieldManager(Labels.OPERATOR)
        .forceConflicts()
        .serverSideApply();
  }
}
