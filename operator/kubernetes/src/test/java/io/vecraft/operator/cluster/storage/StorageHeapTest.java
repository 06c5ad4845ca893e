package io.vecraft.operator.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.vecraft.crd.cluster.StorageSpec;
import io.vecraft.crd.cluster.VolumeSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageHeapTest {
  @ParameterizedTest
  @CsvSource({"700Mi, 40", "10Gi, 40", "16Gi, 25", "20G, 21", "128Gi, 10"})
  void aLargeNodeKeepsItsMemoryForReplicas(String limit, int percent) {
    var resources = new ResourceRequirementsBuilder().addToLimits("memory", new Quantity(limit));
    var spec = new StorageSpec(1, VolumeSpec.DEFAULT, resources.build(), null);
    assertThat(StorageHeap.percent(spec.resources())).isEqualTo(percent);
  }
}
