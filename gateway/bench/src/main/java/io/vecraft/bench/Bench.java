package io.vecraft.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The measurements of {@code vecraft bench}, one after the other. */
public final class Bench {
  private Bench() {}

  /**
   * Where parts run.
   *
   * @param kept stays for the next run
   * @param scratch is deleted after this run
   * @param servers starts servers in this process
   */
  private record Environment(Path kept, Path scratch, ServerStarter servers) {}

  /**
   * Measures what is planned and shows each part when it is done.
   *
   * @param work an empty or missing directory on the disk to measure; emptied again
   * @param servers starts servers in this process
   * @return the machine and all that was shown
   */
  public static ObjectNode run(
      BenchPlan plan, Path work, ReportOutput screen, ServerStarter servers) throws IOException {
    Report report = new Report(screen);
    ObjectNode root = report.root();
    root.set("machine", Report.JSON.valueToTree(Machine.describe()));
    root.put("seed", plan.seed()).put("quick", plan.size().quick());
    root.put("layout", plan.layout().name().toLowerCase(Locale.ROOT));
    screen.line("Machine: " + root.get("machine"));
    screen.line("Seed: " + plan.seed());
    Files.createDirectories(work);
    Path scratch = Files.createTempDirectory(work, "run-");
    try {
      for (BenchPlan.Part part : BenchPlan.Part.values()) {
        if (plan.has(part)) {
          run(part, plan, new Environment(work, scratch, servers), report);
        }
      }
      ServerOverhead.add(report);
    } finally {
      WorkDirectory.delete(scratch);
    }
    root.set("load_average_at_end", Report.JSON.valueToTree(Machine.loadAverage()));
    return root;
  }

  private static void run(
      BenchPlan.Part part, BenchPlan plan, Environment environment, Report report)
      throws IOException {
    Path scratch = environment.scratch;
    switch (part) {
      case JOURNAL -> JournalPart.run(plan, scratch, report);
      case REPLICATION -> ReplicationPart.run(plan, scratch, report);
      case SEARCH -> LibraryPart.run(plan, scratch, report);
      case INGEST -> {
        // With searches asked for as well, one server serves both.
        if (!plan.has(BenchPlan.Part.PROTOCOL)) {
          ServerPart.run(plan, environment.kept, scratch, report);
        }
      }
      case PROTOCOL -> ServerPart.run(plan, environment.kept, scratch, report);
      case FILTERS -> FilterPart.run(plan, scratch, report);
      case CONSISTENCY -> ConsistencyPart.run(plan, environment.servers, scratch, report);
      case HNSWLIB -> ComparisonPart.run(plan, environment.kept, scratch, report);
      case NOTEBOOK -> NotebookPart.run(plan, environment.kept, scratch, report);
    }
  }
}
