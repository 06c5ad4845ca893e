package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One run of a {@code bench} command: its directories, its screen and its report. The report begins
 * with the machine, and has an array of rows for each table that was shown.
 */
public final class Harness implements AutoCloseable {
  public static final ObjectMapper JSON = new ObjectMapper();

  /** Where a run shows its results and its progress. A table is a header and rows. */
  public record Screen(
      Consumer<String> line,
      Consumer<String> progress,
      BiConsumer<List<String>, List<List<String>>> table) {}

  /** A part of a comparison that needs a peer. */
  public interface PeerStep {
    void run() throws IOException;
  }

  private final ObjectNode report = JSON.createObjectNode();
  private final Screen screen;
  private final Path work;
  private final Path scratch;

  /** Begins a run that writes below {@code work}, which is created if it is missing. */
  public Harness(Path work, Screen screen) throws IOException {
    this.screen = screen;
    this.work = Files.createDirectories(work).toAbsolutePath();
    this.scratch = Files.createTempDirectory(this.work, "run-");
    report.set("machine", Machine.describe());
    line("Machine: %s", report.get("machine"));
  }

  /** A path that remains for the next run. */
  public Path kept(String name) {
    return work.resolve(name);
  }

  /** A path that is deleted at the end of this run. */
  public Path scratch(String name) {
    return scratch.resolve(name);
  }

  public ObjectNode report() {
    return report;
  }

  /** Adds a field to the report. */
  public Harness put(String name, Object value) {
    report.set(name, JSON.valueToTree(value));
    return this;
  }

  /** Shows the seed, and adds it to the report. */
  public Harness seed(long seed) {
    line("Seed: %d", seed);
    return put("seed", seed);
  }

  /** Begins a table, which has that name in the report. */
  public Table table(String name, String title, Object... values) {
    return new Table(report.putArray(name), title.formatted(values), screen);
  }

  public void line(String format, Object... values) {
    screen.line.accept(format.formatted(values));
  }

  public void progress(String format, Object... values) {
    screen.progress.accept(format.formatted(values));
  }

  /** Returns whether the step succeeded. A peer that fails does not end the run. */
  public boolean withPeer(String peer, PeerStep step) {
    try {
      step.run();
      return true;
    } catch (IOException e) {
      leaveOut(peer, "all", String.valueOf(e.getMessage()));
      return false;
    }
  }

  /** Records on the screen and in the report that a kind of queries of a peer is missing. */
  public void leaveOut(String peer, String queries, String reason) {
    ObjectNode entry = report.withArrayProperty("not_compared").addObject();
    entry.put("package", peer).put("queries", queries).put("reason", reason);
    line("Not compared: %s, %s queries: %s", peer, queries, reason);
  }

  /** Completes the report. */
  public JsonNode finish() {
    return report.put("load_average_at_end", Machine.loadAverage());
  }

  /** Deletes a directory with all that is in it, if it exists. */
  public static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  @Override
  public void close() throws IOException {
    delete(scratch);
  }
}
