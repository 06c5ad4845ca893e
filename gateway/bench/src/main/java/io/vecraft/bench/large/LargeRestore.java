package io.vecraft.bench.large;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Programs;
import io.vecraft.bench.Table;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.MeasuredServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Restores a large database from its archive: how long the journal takes, and the indexes, compared
 * with the import of the same vectors.
 */
public final class LargeRestore {
  private LargeRestore() {}

  public static void run(LargeRun run) throws IOException {
    Harness harness = run.harness();
    run.generate();
    Path archive = harness.scratch("archive");
    Table table = harness.table("restore", "A database imported, and restored from its archive");
    try (MeasuredServer server = run.start("data", "--archive=" + archive)) {
      run.define(server.api());
      long began = System.nanoTime();
      run.importAll("state");
      await(run, server.api(), began, table.row("what", "import"));
    }
    long began = System.nanoTime();
    var paths = List.of("--from", archive, "--data", harness.scratch("restored"));
    var restore = new ProcessBuilder(Programs.vecraft("1g", "snapshot", "restore", paths));
    if (Programs.exitCode(restore.inheritIO().start()) != 0) {
      throw new IllegalStateException("the restore failed");
    }
    double seconds = Machine.secondsSince(began);
    double megabytes = bytes(archive) / 1e6;
    began = System.nanoTime();
    try (MeasuredServer server = run.start("restored")) {
      await(run, server.api(), began, table.row("what", "restore, after the journal"));
    }
    table.show();
    Table journal = harness.table("journal", "The journal, written from the archive");
    journal.row("s", seconds).put("MB", megabytes).put("MB/s", megabytes / seconds);
    journal.show();
  }

  /** Waits until all vectors can be read, then until they are in the graph. */
  private static void await(LargeRun run, Api api, long began, Table.Row row) {
    api.awaitCount(run.vectors());
    double readable = Machine.secondsSince(began);
    api.awaitGraph();
    row.put("vectors", run.vectors())
        .put("readable s", readable)
        .put("vectors/s", run.vectors() / readable)
        .put("in graph s", Machine.secondsSince(began));
  }

  private static long bytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
