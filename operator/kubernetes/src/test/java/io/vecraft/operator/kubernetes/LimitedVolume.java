package io.vecraft.operator.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A small disk for one journal node, which other files fill and which can grow. Volumes of the
 * test's Kubernetes are folders of a disk that is too large to fill.
 */
final class LimitedVolume {
  private static final long BLOCK = 16 << 10;

  /** The default of {@code --disk-reserve-bytes}. */
  private static final long RESERVE = 256 << 20;

  private final Shell shell;
  private final String pod;
  private final String name;
  private final String mount;

  /** Runs commands on the node that has the disk. */
  interface Shell {
    void exec(String... command) throws IOException, InterruptedException;
  }

  private LimitedVolume(Shell shell, String namespace, String pod) {
    this.shell = shell;
    this.pod = pod;
    // The tests of a run share a node, which may still have the disk of an earlier one.
    name = "small-disk-" + namespace;
    mount = "/var/lib/" + name;
  }

  /** Makes the disk; the next claim of the Pod gets it, if that is for 2 GiB or less. */
  static LimitedVolume make(
      Shell shell, KubernetesClient client, String namespace, String node, String pod, int mib)
      throws IOException, InterruptedException {
    var disk = new LimitedVolume(shell, namespace, pod);
    String data = disk.mount + "/data";
    shell.exec("mkdir", "-p", disk.mount);
    shell.exec("mount", "-t", "tmpfs", "-o", "size=" + mib + "m", "small", disk.mount);
    shell.exec("mkdir", data);
    shell.exec("chmod", "777", data);
    client
        .resource(
            new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(disk.name)
                .endMetadata()
                .withNewSpec()
                .withCapacity(Map.of("storage", new Quantity("2Gi")))
                .withAccessModes("ReadWriteOnce")
                .withPersistentVolumeReclaimPolicy("Retain")
                .withStorageClassName("local-path")
                .withNewClaimRef()
                .withNamespace(namespace)
                .withName("data-" + pod)
                .endClaimRef()
                .withNewLocal()
                .withPath(data)
                .endLocal()
                .withNewNodeAffinity()
                .withNewRequired()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey("kubernetes.io/hostname")
                .withOperator("In")
                .withValues(node)
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequired()
                .endNodeAffinity()
                .endSpec()
                .build())
        .create();
    return disk;
  }

  /**
   * Fills it with other files until the journal uses a share of what it may take.
   *
   * @param cluster response to {@code GET /v1/cluster}
   */
  void fill(JsonNode cluster, int percent) throws IOException, InterruptedException {
    for (JsonNode one : cluster.path("journal_nodes")) {
      if (one.path("name").asText().equals(pod)) {
        long limit = one.path("disk_used_bytes").asLong() * 100 / percent;
        long room =
            one.path("disk_used_bytes").asLong() + one.path("disk_free_bytes").asLong() - RESERVE;
        shell.exec(
            "dd",
            "if=/dev/zero",
            "of=" + mount + "/fill-" + percent,
            "bs=" + BLOCK,
            "count=" + Math.max(1, (room - limit) / BLOCK));
        return;
      }
    }
    throw new AssertionError(pod + " does not report its disk");
  }

  /** Destroys a disk whose claim is gone. */
  void remove(KubernetesClient client) throws IOException, InterruptedException {
    client.persistentVolumes().withName(name).withTimeout(2, TimeUnit.MINUTES).delete();
    shell.exec("umount", mount);
  }

  /** As a driver enlarges a volume. */
  void grow() throws IOException, InterruptedException {
    shell.exec("mount", "-o", "remount,size=2048m", mount);
  }

  /** Lets the claims of the default class be enlarged. */
  static void allowExpansion(KubernetesClient client) {
    client
        .storage()
        .v1()
        .storageClasses()
        .withName("local-path")
        .edit(c -> {
          c.setAllowVolumeExpansion(true);
          return c;
        });
  }
}
