package io.vecraft.operator.cluster.pods;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.vecraft.crd.cluster.PodSettings;
import io.vecraft.crd.cluster.PodVolume;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds users' settings to the Pods of a role. Settings of the role come after those of the cluster:
 * lists are joined, and entries of maps, the priority, the affinity and the user replace earlier
 * ones. Labels, annotations and variables of the operator stay.
 */
public final class PodCustomization {
  private static final String JAVA_OPTIONS = "JDK_JAVA_OPTIONS";

  /** Keeps the names of further volumes apart from the operator's. */
  public static final String FURTHER = "user-";

  private PodCustomization() {}

  /**
   * The template with the settings.
   *
   * @param all settings of all Pods, then those of each role that these have
   */
  public static PodTemplateSpec of(PodTemplateSpec template, @Nullable PodSettings... all) {
    List<PodSettings> given = Stream.of(all).flatMap(Stream::ofNullable).toList();
    PodTemplateSpec result = template;
    for (PodSettings settings : given) {
      result = with(result, settings);
    }
    boolean platform =
        given.stream()
            .flatMap(settings -> Stream.ofNullable(settings.platformUser()))
            .reduce(false, (earlier, later) -> later);
    if (platform) {
      result = withoutUser(result);
    }
    // The operator's come last, so that they win.
    return new PodTemplateSpecBuilder(result)
        .editMetadata()
        .addToLabels(template.getMetadata().getLabels())
        .addToAnnotations(template.getMetadata().getAnnotations())
        .endMetadata()
        .build();
  }

  private static PodTemplateSpec with(PodTemplateSpec template, PodSettings settings) {
    Affinity before = template.getSpec().getAffinity();
    return new PodTemplateSpecBuilder(template)
        .editMetadata()
        .addToLabels(new TreeMap<>(settings.labels()))
        .addToAnnotations(new TreeMap<>(settings.annotations()))
        .endMetadata()
        .editSpec()
        .addAllToImagePullSecrets(settings.imagePullSecrets())
        .addToNodeSelector(new TreeMap<>(settings.nodeSelector()))
        .addAllToTolerations(settings.tolerations())
        .withAffinity(
            Optional.ofNullable(settings.affinity()).map(a -> apart(a, before)).orElse(before))
        .withPriorityClassName(
            Optional.ofNullable(settings.priorityClassName())
                .orElse(template.getSpec().getPriorityClassName()))
        .removeMatchingFromVolumes(volume ->
            settings.volumes().stream()
                .anyMatch(own -> volume.getName().equals(FURTHER + own.name())))
        .addAllToVolumes(settings.volumes().stream().map(PodCustomization::volume).toList())
        .editFirstContainer()
        .removeMatchingFromVolumeMounts(mount ->
            mount.getName().startsWith(FURTHER)
                && settings.volumeMounts().stream()
                    .anyMatch(own -> own.getMountPath().equals(mount.getMountPath())))
        .addAllToVolumeMounts(
            settings.volumeMounts().stream()
                .map(mount ->
                    new VolumeMountBuilder(mount).withName(FURTHER + mount.getName()).build())
                .toList())
        .withEnv(
            environment(template.getSpec().getContainers().getFirst().getEnv(), settings.env()))
        .endContainer()
        .endSpec()
        .build();
  }

  private static Volume volume(PodVolume given) {
    return new VolumeBuilder()
        .withName(FURTHER + given.name())
        .withSecret(given.secret())
        .withConfigMap(given.configMap())
        .withPersistentVolumeClaim(given.persistentVolumeClaim())
        .withEmptyDir(given.emptyDir())
        .withImage(given.image())
        .withCsi(given.csi())
        .build();
  }

  /** Everything else that restricts the Pods stays. */
  private static PodTemplateSpec withoutUser(PodTemplateSpec template) {
    return new PodTemplateSpecBuilder(template)
        .editSpec()
        .editSecurityContext()
        .withRunAsUser(null)
        .withRunAsGroup(null)
        .withFsGroup(null)
        .endSecurityContext()
        .endSpec()
        .build();
  }

  /** Without a rule for other Pods, those of a role still prefer different nodes. */
  private static Affinity apart(Affinity given, Affinity before) {
    return given.getPodAntiAffinity() != null
        ? given
        : new AffinityBuilder(given).withPodAntiAffinity(before.getPodAntiAffinity()).build();
  }

  /** Each name once, as server-side apply requires. */
  private static List<EnvVar> environment(List<EnvVar> before, List<EnvVar> more) {
    Map<String, EnvVar> all = new LinkedHashMap<>();
    before.forEach(e -> all.put(e.getName(), e));
    for (EnvVar added : more) {
      all.merge(added.getName(), added, PodCustomization::replaced);
    }
    return List.copyOf(all.values());
  }

  /** The operator's options for Java set the size of the heap, so others are appended to them. */
  private static EnvVar replaced(EnvVar before, EnvVar added) {
    return added.getName().equals(JAVA_OPTIONS) && added.getValue() != null
        ? new EnvVarBuilder(before).withValue(before.getValue() + " " + added.getValue()).build()
        : added;
  }
}
