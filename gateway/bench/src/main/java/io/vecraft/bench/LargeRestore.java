package io.vecraft.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Restores a large database from its archive: how long the journal takes, and the indexes, compared
 * with the import of the same vectors.
 */
public final class LargeRestore {
  private static final double MB = 1e6;

  private final LargeImport.Plan plan;
  private final Path work;
  private final int port = FreePorts.next();

  private LargeRestore(LargeImport.Plan plan, Path work) {
    this.plan = plan;
    this.work = work;
  }

  /**
   * Runs it.
   *
   * @param work directory on the disk to use; what is written there is deleted again
   * @return the machine and all that was shown
   */
  public static ObjectNode run(LargeImport.Plan plan, Path work, ReportOutput screen)
      throws IOException {
    return LargeImport.measure(
        plan, work, screen, (scratch, report) -> new LargeRestore(plan, scratch).run(report));
  }

  private void run(Report report) throws IOException, InterruptedException {
    report.screen().working("making %,d vectors".formatted(plan.vectors()));
    Path file = work.resolve("vectors.npy");
    NpyFile.write(file, Mixture.of(plan.dimension(), plan.vectors(), 1, plan.seed()).base());
    Path archive = work.resolve("archive");
    Report.Table table =
        report.part("restore", "A database imported, and restored from its archive");

    long begin = System.nanoTime();
    try (MeasuredServer server = start("data", List.of("--archive", archive.toString()));
        SetupCalls calls = new SetupCalls(server.port())) {
      LargeImport.define(calls, plan.dimension());
      begin = System.nanoTime();
      if (LargeImport.importer(file, work.resolve("state"), port).waitFor() != 0) {
        throw new IllegalStateException("the import failed");
      }
      row(table, "import", begin, calls);
    }

    begin = System.nanoTime();
    List<String> command = new ArrayList<>(MeasuredServer.program("1g"));
    command.addAll(List.of("snapshot", "restore", "--from", archive.toString()));
    command.addAll(List.of("--data", work.resolve("restored").toString()));
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException("the restore failed");
    }
    double journal = seconds(begin);
    double megabytes = bytes(archive) / MB;
    begin = System.nanoTime();
    try (MeasuredServer server = start("restored", List.of());
        SetupCalls calls = new SetupCalls(server.port())) {
      row(table, "restore, after the journal", begin, calls);
    }
    table.show();
    Report.Table of = report.part("journal", "The journal, written from the archive");
    of.row().put("s", journal).put("MB", megabytes).put("MB/s", megabytes / journal);
    of.show();
  }

  private MeasuredServer start(String data, List<String> more) throws IOException {
    var options = new ArrayList<>(List.of("--port", Integer.toString(port)));
    options.addAll(more);
    return MeasuredServer.start(
        Files.createDirectories(work.resolve(data)), false, List.copyOf(options));
  }

  /** Waits until all vectors can be read, then until they are in the graph. */
  private void row(Report.Table table, String what, long begin, SetupCalls calls) {
    Await.until(() -> LargeImport.count(calls) == plan.vectors(), "the vectors");
    double readable = seconds(begin);
    Await.until(() -> ServerPart.unlinked(calls.get(LargeImport.COLLECTION)) == 0, "the graph");
    table
        .row()
        .put("what", what)
        .put("vectors", plan.vectors())
        .put("readable s", readable)
        .put("vectors/s", plan.vectors() / readable)
        .put("in graph s", seconds(begin));
  }

  private static double seconds(long begin) {
    return (System.nanoTime() - begin) / 1e9;
  }

  private static double bytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(f -> f.toFile().length()).sum();
    }
  }
}
