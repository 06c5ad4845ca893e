package io.vecraft.storage.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.node.budget.MemoryFigures.Figures;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
