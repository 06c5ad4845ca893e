package io.vecraft.bench.large;

import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What the processes of a deployment use together. Only Linux reports written bytes, memory and
 * maps. Thread-safe.
 */
final class Resources {
  private static final String JOURNAL = "journal";
  private static final String INDEXES = "indexes";
  private static final double MIB = 1 << 20;

  /** Processor time and bytes written to disk. */
  record Cost(double seconds, long bytes) {
    Cost since(Cost earlier) {
      return new Cost(seconds - earlier.seconds, bytes - earlier.bytes);
    }

    Table.Row put(Table.Row row, long records) {
      return row.put("cpu us a record", seconds * 1e6 / records)
          .put("bytes written a record", bytes / records);
    }
  }

  private final Deployment servers;

  /** Processes that have ended stay, with their last figures. */
  private final Map<ProcessHandle, Cost> costs = new HashMap<>();

  private final Map<String, Long> peaks = new LinkedHashMap<>();

  Resources(Deployment servers) {
    this.servers = servers;
  }

  /** The cost of all processes so far. */
  synchronized Cost cost() {
    for (ProcessHandle process : servers.processes()) {
      double seconds = process.info().totalCpuDuration().map(t -> t.toNanos() / 1e9).orElse(0.0);
      costs.merge(
          process,
          new Cost(seconds, number(process, "io", "write_bytes:")),
          (a, b) -> new Cost(Math.max(a.seconds, b.seconds), Math.max(a.bytes, b.bytes)));
    }
    return new Cost(
        costs.values().stream().mapToDouble(Cost::seconds).sum(),
        costs.values().stream().mapToLong(Cost::bytes).sum());
  }

  /** The memory now, which also counts for the peaks. */
  Map<String, Long> memory() {
    var now = new LinkedHashMap<String, Long>();
    for (ProcessHandle process : servers.processes()) {
      now.merge("RssAnon MiB", number(process, "status", "RssAnon:") >> 10, Long::sum);
      now.merge("RssFile MiB", number(process, "status", "RssFile:") >> 10, Long::sum);
    }
    return noted(now);
  }

  /** Likewise the memory, the most maps of one process, and the files. */
  Map<String, Long> all() {
    var now = new LinkedHashMap<>(memory());
    now.put("maps", servers.processes().stream().mapToLong(Resources::maps).max().orElse(0));
    Map<String, Long> files = files();
    files.forEach((part, bytes) -> now.put(part + " MiB", Math.round(bytes / MIB)));
    now.put("disk MiB", Math.round(sum(files) / MIB));
    return noted(now);
  }

  /** The part of {@code RssFile} that a compact layout with codes does not need in memory. */
  long cachedExactValuesMib() {
    long kib = 0;
    for (ProcessHandle process : servers.processes()) {
      try {
        MappedFiles.Use use = MappedFiles.of(process.pid()).get(MappedFiles.EXACT_VALUES);
        kib += use == null ? 0 : use.residentKib();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return kib >> 10;
  }

  private synchronized Map<String, Long> noted(Map<String, Long> now) {
    now.forEach((name, value) -> peaks.merge(name, value, Math::max));
    return now;
  }

  /** Adds the highest figures since the last such row. */
  Table.Row putPeaks(Table.Row row) {
    all();
    synchronized (this) {
      peaks.forEach((name, value) -> row.put("peak " + name, value));
      peaks.clear();
    }
    return row;
  }

  long diskBytes() {
    return sum(files());
  }

  private static long sum(Map<String, Long> bytes) {
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Files come and go meanwhile, and one with several names counts once. */
  private Map<String, Long> files() {
    var bytes = new LinkedHashMap<String, Long>();
    Stream.of(JOURNAL, INDEXES, Deployment.ARCHIVE).forEach(part -> bytes.put(part, 0L));
    var seen = new HashSet<Object>();
    var visitor =
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes unused) {
            boolean foreign = directory.endsWith(Deployment.ETCD) || directory.endsWith("logs");
            return foreign ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (seen.add(Objects.requireNonNullElse(attributes.fileKey(), file))) {
              bytes.merge(part(servers.root().relativize(file)), attributes.size(), Long::sum);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException gone) {
            return FileVisitResult.CONTINUE;
          }
        };
    try {
      Files.walkFileTree(servers.root(), visitor);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  private static String part(Path file) {
    if (file.startsWith(Deployment.ARCHIVE)) {
      return Deployment.ARCHIVE;
    }
    return file.toString().contains("/" + JOURNAL + "/") ? JOURNAL : INDEXES;
  }

  private static long number(ProcessHandle process, String file, String name) {
    return Machine.field("/proc/" + process.pid() + "/" + file, name)
        .map(value -> Long.parseLong(value.replaceAll("\\D", "")))
        .orElse(0L);
  }

  private static long maps(ProcessHandle process) {
    try (Stream<String> lines = Files.lines(Path.of("/proc/" + process.pid() + "/maps"))) {
      return lines.count();
    } catch (IOException | UncheckedIOException e) {
      return 0;
    }
  }
}
