package io.vecraft.storage.node.budget;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How much memory there is and how much of it is used, from the files of Linux: of the machine, and
 * of each control group (version 1 or 2) that the process is in. Pages of files are not counted as
 * used: the system takes them back before it kills a process.
 */
final class MemoryFigures {
  private static final long KIB = 1024;
  private static final Pattern NAMED_NUMBER = Pattern.compile("(\\S+)\\s+(\\d{1,18})(?:\\s.*)?");

  private final Path root;

  /**
   * @param root the directory that has {@code proc} and {@code sys}
   */
  MemoryFigures(Path root) {
    this.root = root;
  }

  /** Bytes. */
  record Figures(long used, long capacity) {
    /**
     * Combines two levels: the process gets neither more than the smaller, nor what is not free.
     */
    private Figures within(Figures other) {
      long smaller = Math.min(capacity, other.capacity);
      long free = Math.min(capacity - used, other.capacity - other.used);
      return new Figures(smaller - free, smaller);
    }
  }

  /** Returns the smallest limit, less the least that a level has free; empty if none is known. */
  Optional<Figures> tightest() {
    List<Figures> all = new ArrayList<>();
    machine().ifPresent(all::add);
    Map<String, String> groups = groups();
    Optional.ofNullable(groups.get(""))
        .map(group -> upwards(root.resolve("sys/fs/cgroup"), group))
        .orElse(List.of())
        .forEach(group -> group(group, "memory.max", "memory.current", "").ifPresent(all::add));
    Optional.ofNullable(groups.get("memory"))
        .map(group -> upwards(root.resolve("sys/fs/cgroup/memory"), group))
        .orElse(List.of())
        .forEach(group ->
            group(group, "memory.limit_in_bytes", "memory.usage_in_bytes", "total_")
                .ifPresent(all::add));
    return all.stream().reduce(Figures::within);
  }

  /** Returns the bytes of this process that no file backs; empty if the system does not say. */
  Optional<Long> ofProcess() {
    Map<String, Long> status = numbers(root.resolve("proc/self/status"));
    return Optional.ofNullable(status.get("RssAnon:"))
        .map(resident -> (resident + status.getOrDefault("VmSwap:", 0L)) * KIB);
  }

  private Optional<Figures> machine() {
    Map<String, Long> info = numbers(root.resolve("proc/meminfo"));
    long total = info.getOrDefault("MemTotal:", 0L) * KIB;
    long available = info.getOrDefault("MemAvailable:", -1L);
    if (total == 0 || available < 0) {
      return Optional.empty();
    }
    long free = (available + info.getOrDefault("SwapFree:", 0L)) * KIB;
    return Optional.of(new Figures(Math.max(0, total - free), total));
  }

  /** The group of the process by controller; that of version 2 has no controller. */
  private Map<String, String> groups() {
    Map<String, String> groups = new HashMap<>();
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      String[] parts = line.split(":", 3);
      if (parts.length == 3) {
        for (String controller : parts[1].split(",", -1)) {
          groups.put(controller, parts[2]);
        }
      }
    }
    return groups;
  }

  /** The directory of a group and those above it: each may have a limit. */
  private static List<Path> upwards(Path top, String group) {
    List<Path> found = new ArrayList<>();
    Path at = top.resolve(group.replaceFirst("^/+", "")).normalize();
    while (at != null && at.startsWith(top)) {
      found.add(at);
      at = at.getParent();
    }
    return found.isEmpty() ? List.of(top) : found;
  }

  private static Optional<Figures> group(Path group, String limit, String usage, String prefix) {
    Optional<Long> current = number(group.resolve(usage));

    if (current.isEmpty()) {
      return Optional.empty();
    }

    Map<String, Long> stat = numbers(group.resolve("memory.stat"));
    // In version 1, a container does not see the group of its Pod, but finds that limit here.
    Stream<Long> inherited = Stream.ofNullable(stat.get("hierarchical_memory_limit"));
    Optional<Long> capacity =
        Stream.concat(number(group.resolve(limit)).stream(), inherited).min(Long::compare);
    if (capacity.isEmpty() || capacity.get() <= 0) {
      return Optional.empty();
    }

    long files =
        stat.getOrDefault(prefix + "active_file", 0L)
            + stat.getOrDefault(prefix + "inactive_file", 0L);
    return Optional.of(new Figures(Math.max(0, current.get() - files), capacity.get()));
  }

  /** The first number of a file; empty for another text, such as {@code max}. */
  static Optional<Long> number(Path file) {
    return lines(file).stream()
        .findFirst()
        .map(String::strip)
        .filter(text -> text.matches("\\d{1,18}"))
        .map(Long::parseLong);
  }

  private static Map<String, Long> numbers(Path file) {
    Map<String, Long> numbers = new HashMap<>();
    Matcher named = NAMED_NUMBER.matcher("");
    for (String line : lines(file)) {
      if (named.reset(line).matches()) {
        numbers.put(named.group(1), Long.parseLong(named.group(2)));
      }
    }
    return numbers;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      // Not readable in some sandboxes: as if it did not exist.
      return List.of();
    }
  }
}
