package io.vecraft.operator.cluster.pods;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.vecraft.crd.cluster.VolumeSpec;
import io.vecraft.crd.common.DeletionPolicy;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.PodGroup;

/** The StatefulSets and Deployments of a cluster. */
public final class Workloads {
  private static final int HISTORY = 5;
  private static final int PROGRESS_SECONDS = 600;

  private Workloads() {}

  /**
   * Pods with a name and a volume each. They start in parallel, because journal nodes need each
   * other to become ready. The operator rolls out changes, because Kubernetes does not know about
   * majorities.
   */
  public static StatefulSet statefulSet(
      ClusterNames names,
      PodGroup part,
      int replicas,
      VolumeSpec volume,
      DeletionPolicy policy,
      PodTemplateSpec template) {
    return new StatefulSetBuilder()
        .withMetadata(names.metadata(part, names.of(part)).build())
        .withNewSpec()
        .withReplicas(replicas)
        .withServiceName(names.of(part))
        .withPodManagementPolicy("Parallel")
        .withNewUpdateStrategy()
        .withType("OnDelete")
        .endUpdateStrategy()
        .withRevisionHistoryLimit(HISTORY)
        .withNewPersistentVolumeClaimRetentionPolicy(
            policy == DeletionPolicy.DELETE ? "Delete" : "Retain", "Retain")
        .withNewSelector()
        .withMatchLabels(names.selector(part))
        .endSelector()
        .withTemplate(template)
        .withVolumeClaimTemplates(PodParts.claim(names, part, volume))
        .endSpec()
        .build();
  }

  /**
   * The set with volumes that are deleted when it shrinks: its Pods are drained first and not
   * recreated.
   */
  public static StatefulSet withVolumesOfNodes(StatefulSet set) {
    return new StatefulSetBuilder(set)
        .editSpec()
        .editPersistentVolumeClaimRetentionPolicy()
        .withWhenScaled("Delete")
        .endPersistentVolumeClaimRetentionPolicy()
        .endSpec()
        .build();
  }

  /** Stateless Pods: Kubernetes replaces them one at a time, new Pod first. */
  public static Deployment deployment(
      ClusterNames names, PodGroup part, int replicas, PodTemplateSpec template) {
    return new DeploymentBuilder()
        .withMetadata(names.metadata(part, names.of(part)).build())
        .withNewSpec()
        .withReplicas(replicas)
        .withRevisionHistoryLimit(HISTORY)
        .withProgressDeadlineSeconds(PROGRESS_SECONDS)
        .withNewStrategy()
        .withType("RollingUpdate")
        .withNewRollingUpdate()
        .withNewMaxSurge(1)
        .withNewMaxUnavailable(0)
        .endRollingUpdate()
        .endStrategy()
        .withNewSelector()
        .withMatchLabels(names.selector(part))
        .endSelector()
        .withTemplate(template)
        .endSpec()
        .build();
  }
}
