package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settings of Pods, with the meaning that they have in Kubernetes.
 *
 * @param imagePullSecrets credentials of registries
 * @param nodeSelector labels of the nodes
 * @param tolerations of taints of nodes
 * @param affinity to nodes and other Pods
 * @param priorityClassName of the Pods
 * @param labels in addition to those of the operator
 * @param annotations in addition to those of the operator
 * @param env in addition to that of the operator
 * @param platformUser whether the platform chooses the user and the groups
 * @param volumes in addition to those of the operator
 * @param volumeMounts of these volumes
 */
@ValidationRule(
    value =
        "!has(self.labels) || self.labels.all(l, !(l in ['app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by']))",
    message =
        "the operator sets the labels app.kubernetes.io/name, instance, component and managed-by")
@ValidationRule(
    value =
        "!has(self.env) || self.env.all(e, !(e.name in ['POD_NAME', 'POD_IP', 'NODE_NAME',"
            + " 'ETCD_USER']))",
    message = "the operator sets the variables POD_NAME, POD_IP, NODE_NAME and ETCD_USER")
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record PodSettings(
    @Size(max = 16) @JsonPropertyDescription("Secrets with credentials of image registries.")
        List<LocalObjectReference> imagePullSecrets,
    @JsonPropertyDescription("Labels of the nodes that the Pods run on.")
        Map<String, String> nodeSelector,
    @JsonPropertyDescription("Taints of nodes that the Pods tolerate.")
        List<Toleration> tolerations,
    @JsonPropertyDescription(
            "Affinity to nodes and other Pods. Without podAntiAffinity, Pods of a role prefer"
                + " different nodes.")
        @Nullable Affinity affinity,
    @JsonPropertyDescription("PriorityClass of the Pods.") @Nullable String priorityClassName,
    @Size(max = 64) @JsonPropertyDescription("Additional labels.") Map<String, String> labels,
    @JsonPropertyDescription("Additional annotations.") Map<String, String> annotations,
    @Size(max = 64)
        @JsonPropertyDescription(
            "Additional environment variables. JDK_JAVA_OPTIONS is appended to the operator's.")
        List<EnvVar> env,
    @JsonPropertyDescription(
            "Leave runAsUser, runAsGroup and fsGroup to the platform, as OpenShift requires. They"
                + " are 65532 otherwise.")
        @Nullable Boolean platformUser,
    @Size(max = 16)
        @JsonPropertyDescription(
            "Further volumes, each with a name and a secret, configMap, persistentVolumeClaim, emptyDir, image or csi.")
        List<PodVolume> volumes,
    @Size(max = 32) @JsonPropertyDescription("Where the further volumes are mounted.")
        List<VolumeMount> volumeMounts) {
  /** Nothing in addition to the operator's settings. */
  public static final PodSettings DEFAULT =
      new PodSettings(null, null, null, null, null, null, null, null, null, null, null);

  public PodSettings(
      @Nullable List<LocalObjectReference> imagePullSecrets,
      @Nullable Map<String, String> nodeSelector,
      @Nullable List<Toleration> tolerations,
      @Nullable Affinity affinity,
      @Nullable String priorityClassName,
      @Nullable Map<String, String> labels,
      @Nullable Map<String, String> annotations,
      @Nullable List<EnvVar> env,
      @Nullable Boolean platformUser,
      @Nullable List<PodVolume> volumes,
      @Nullable List<VolumeMount> volumeMounts) {
    this.imagePullSecrets = imagePullSecrets == null ? List.of() : List.copyOf(imagePullSecrets);
    this.nodeSelector = nodeSelector == null ? Map.of() : Map.copyOf(nodeSelector);
    this.tolerations = tolerations == null ? List.of() : List.copyOf(tolerations);
    this.affinity = affinity;
    this.priorityClassName = priorityClassName;
    this.labels = labels == null ? Map.of() : Map.copyOf(labels);
    this.annotations = annotations == null ? Map.of() : Map.copyOf(annotations);
    this.env = env == null ? List.of() : List.copyOf(env);
    this.platformUser = platformUser;
    this.volumes = volumes == null ? List.of() : List.copyOf(volumes);
    this.volumeMounts = volumeMounts == null ? List.of() : List.copyOf(volumeMounts);
  }
}
