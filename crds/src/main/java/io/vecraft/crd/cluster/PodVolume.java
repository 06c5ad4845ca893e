package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.kubernetes.api.model.CSIVolumeSource;
import io.fabric8.kubernetes.api.model.ConfigMapVolumeSource;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.ImageVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.SecretVolumeSource;
import org.jspecify.annotations.Nullable;

/** A further volume of a Pod, with those sources of Kubernetes that hold models and authorities. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PodVolume(
    @Required @Pattern("^[a-z0-9]([-a-z0-9]{0,50}[a-z0-9])?$") String name,
    @Nullable SecretVolumeSource secret,
    @Nullable ConfigMapVolumeSource configMap,
    @Nullable PersistentVolumeClaimVolumeSource persistentVolumeClaim,
    @Nullable EmptyDirVolumeSource emptyDir,
    @Nullable ImageVolumeSource image,
    @Nullable CSIVolumeSource csi) {}
