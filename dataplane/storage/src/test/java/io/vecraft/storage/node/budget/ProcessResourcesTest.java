package io.vecraft.storage.node.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.index.memory.SharedBytes;
import io.vecraft.storage.node.budget.MemoryFigures.Figures;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("disk")
class ProcessResourcesTest {
  private static final long GIB = 1L << 30;

  @TempDir Path root;

  private void file(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private void machine(long totalGib, long availableGib) throws IOException {
    file(
        "proc/meminfo",
        "MemTotal: %d kB\nMemFree: 1 kB\nMemAvailable: %d kB\nSwapFree: 0 kB\n"
            .formatted(totalGib << 20, availableGib << 20));
  }

  @Test
  void theMachineCountsWhereNoGroupHasALimit() throws IOException {
    machine(16, 4);
    file("proc/self/cgroup", "0::/\n");
    file("sys/fs/cgroup/memory.max", "max\n");
    assertThat(new MemoryFigures(root).tightest()).contains(new Figures(12 * GIB, 16 * GIB));
  }

  /** Files that are mapped or cached can be written back: they do not count. */
  @Test
  void aLimitOfAContainerCountsWithoutItsFiles() throws IOException {
    machine(64, 60);
    file("proc/self/cgroup", "0::/pod/container\n");
    file("sys/fs/cgroup/pod/memory.max", Long.toString(4 * GIB));
    file("sys/fs/cgroup/pod/memory.current", Long.toString(3 * GIB));
    file("sys/fs/cgroup/pod/memory.stat", "anon 5\nactive_file %d\n".formatted(GIB));
    file("sys/fs/cgroup/pod/container/memory.max", "max");
    file("sys/fs/cgroup/pod/container/memory.current", Long.toString(2 * GIB));
    assertThat(new MemoryFigures(root).tightest()).contains(new Figures(2 * GIB, 4 * GIB));
  }

  /** In a container the path of the group is often that outside of it. */
  @Test
  void groupsOfVersion1AreReadToo() throws IOException {
    machine(64, 60);
    file("proc/self/cgroup", "5:cpu,cpuacct:/x\n4:memory:/docker/0123\n0::/\n");
    file("sys/fs/cgroup/memory/memory.limit_in_bytes", Long.toString(2 * GIB));
    file("sys/fs/cgroup/memory/memory.usage_in_bytes", Long.toString(2 * GIB));
    file(
        "sys/fs/cgroup/memory/memory.stat",
        "total_active_file 0\ntotal_inactive_file %d\n".formatted(GIB / 2));
    assertThat(new MemoryFigures(root).tightest()).contains(new Figures(3 * GIB / 2, 2 * GIB));
  }

  /** The layouts are those that a container of a Pod sees under kubelet. */
  private void pod(String layout, long limit, long anonymous, long files) throws IOException {
    String pod = "/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod1f.slice";
    String container = pod + "/cri-containerd-9a.scope";
    switch (layout) {
      case "v2" -> {
        file("proc/self/cgroup", "0::/\n");
        groupOfVersion2("", Long.toString(limit), anonymous, files);
      }
      case "v2 privileged" -> {
        file("proc/self/cgroup", "0::" + container + "\n");
        groupOfVersion2(container, "max", anonymous, files);
        groupOfVersion2(pod, Long.toString(limit), anonymous, files);
        groupOfVersion2("/kubepods.slice", Long.toString(60 * GIB), 55 * GIB, 0);
      }
      default -> {
        file("proc/self/cgroup", "9:memory:" + container + "\n1:name=systemd:" + container + "\n");
        long own = layout.equals("v1") ? limit : 9_223_372_036_854_771_712L;
        file("sys/fs/cgroup/memory/memory.limit_in_bytes", own + "\n");
        file("sys/fs/cgroup/memory/memory.usage_in_bytes", anonymous + files + "\n");
        file(
            "sys/fs/cgroup/memory/memory.stat",
            "hierarchical_memory_limit %d\ntotal_active_file %d\n".formatted(limit, files));
      }
    }
  }

  private void groupOfVersion2(String path, String limit, long anonymous, long files)
      throws IOException {
    file("sys/fs/cgroup" + path + "/memory.max", limit + "\n");
    file("sys/fs/cgroup" + path + "/memory.current", anonymous + files + "\n");
    file("sys/fs/cgroup" + path + "/memory.stat", "active_file " + files + "\n");
  }

  @ParameterizedTest
  @CsvSource({"v1", "v1 with a limit of the Pod alone", "v2", "v2 privileged"})
  void aPodHasItsSmallestLimitAndTheLeastThatIsFree(String layout) throws IOException {
    for (long mapped : List.of(0L, 1_400L << 20)) {
      pod(layout, 2 * GIB, GIB / 2, mapped);
      for (long available : List.of(51L, 32L, 2L)) {
        machine(64, available);
        assertThat(new MemoryFigures(root).tightest()).contains(new Figures(GIB / 2, 2 * GIB));
      }
      machine(64, 1);
      assertThat(new MemoryFigures(root).tightest()).contains(new Figures(GIB, 2 * GIB));
    }
  }

  @Test
  void theFiguresAreReadAgainOnceHalfOfWhatWasLeftIsTaken() throws IOException {
    machine(64, 60);
    pod("v2", 64 << 20, 0, 0);
    var resources = new ProcessResources(root, 90, Optional.empty());
    assertThat(MemoryBudget.hasRoom(resources.get(), 1 << 20)).isTrue();

    pod("v2", 64 << 20, 60 << 20, 0);
    SharedBytes.allocate(60 << 20).release();

    assertThat(MemoryBudget.hasRoom(resources.get(), 1 << 20)).isFalse();
  }

  /** The replicas need 20 GiB by formula, but most of their codes are not written yet. */
  @Test
  void theMemoryOfAnotherProcessIsNotTakenForThatOfTheReplicas() throws IOException {
    machine(100, 50);
    file("proc/self/status", "RssAnon:\t%d kB\nVmSwap:\t%d kB\n".formatted(7 << 20, 1 << 20));
    List<ResourceUse> uses = new ProcessResources(root, 90, Optional.empty()).get();

    // Of the 90 GiB that are allowed, the other process has 42.
    long wanted = 48 * GIB - Runtime.getRuntime().maxMemory();
    assertThat(MemoryBudget.of(uses, 20 * GIB, 0, Sharers.ALONE).available())
        .isCloseTo(wanted, within(GIB / 4));
  }

  @Test
  void whatTheSystemDoesNotReportIsLeftOut() {
    assertThat(new ProcessResources(root, 90, disk(root.resolve("missing"), false)).get())
        .extracting(ResourceUse::resource)
        .containsExactly(Resource.HEAP);
  }

  @Test
  void mapsAreCountedAgainstTheSettingOfTheSystem() throws IOException {
    file("proc/sys/vm/max_map_count", "1000\n");
    file("proc/self/maps", "a map\n".repeat(800));
    assertThat(new ProcessResources(root, 90, Optional.empty()).get())
        .contains(new ResourceUse(Resource.MEMORY_MAPS, 800, 800, 1000))
        .filteredOn(ResourceUse::exhausted)
        .hasSize(1);
  }

  @Test
  void theDiskOfTheDataIsReported() throws IOException {
    long total = Files.getFileStore(root).getTotalSpace();
    assertThat(new ProcessResources(root, 90, disk(root, false)).get())
        .filteredOn(use -> use.resource() == Resource.DISK)
        .singleElement()
        .satisfies(disk -> {
          assertThat(disk.used()).isBetween(1L, disk.capacity());
          assertThat(disk.capacity()).isLessThanOrEqualTo(total);
          assertThat(disk.limit()).isEqualTo(disk.capacity());
        });
  }

  @Test
  void aReserveOfTheDiskStaysFree() {
    assertThat(new ProcessResources(root, 90, disk(root, true)).get())
        .filteredOn(use -> use.resource() == Resource.DISK)
        .singleElement()
        .satisfies(disk -> assertThat(disk.capacity() - disk.limit()).isBetween(1L, 1L << 30));
  }

  private static Optional<ProcessResources.Disk> disk(Path directory, boolean reserve) {
    return Optional.of(new ProcessResources.Disk(directory, reserve));
  }
}
