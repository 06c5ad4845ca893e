package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Contest;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.Python;
import io.vecraft.bench.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares Vecraft's package with other embedded databases. Each runs in a separate process of
 * Python with all cores, and times are those of the wall clock. A script prints the figures of one
 * turn, and gets the databases from {@code databases.py}.
 */
final class Databases {
  static final String MISSING = "needs the Python package: run it from a checkout or the wheel";

  private static final Path HOME =
      Path.of(System.getProperty("vecraft.home", ".")).toAbsolutePath().normalize();
  private static final Path SOURCES = HOME.resolve("gateway/package/python");

  /** Measures a database in a folder that does not exist yet, and returns the figures. */
  interface Turn {
    JsonNode of(String name, Path folder) throws IOException;
  }

  /** The medians of the rounds. */
  record Results(Contest<JsonNode> contest) {
    double median(String name, String column) {
      return contest.median(name, figures -> figures.required(column).asDouble());
    }

    /** Shows a row for each database, with all its figures. */
    void show(Table table) {
      for (String name : contest.engines()) {
        Table.Row row = table.row("package", name).put("rounds", contest.of(name).size());
        JsonNode first = contest.of(name).getFirst();
        first.forEachEntry((column, x) -> row.put(column, x.isNumber() ? median(name, column) : x));
      }
      table.show();
    }

    /** The best of the peers that have the figure. */
    Optional<String> bestPeer(String column, boolean largerWins) {
      return contest.bestPeer(figures -> figures.path(column).asDouble(Double.NaN), largerWins);
    }

    /** Begins a row with Vecraft's figure. */
    Table.Row row(Table table, String column) {
      return table.row("figure", column).put("vecraft", median(Contest.OURS, column));
    }

    /** Adds the peer's figure and the ratio. */
    Table.Row compare(Table.Row row, String column, String peer) {
      double theirs = median(peer, column);
      return row.put("peer", theirs).put("vecraft : peer", median(Contest.OURS, column) / theirs);
    }
  }

  final Python python;
  private final Harness harness;
  private final Lineup lineup;
  private final List<String> names = new ArrayList<>(List.of(Contest.OURS));

  /** Installs those of the peers that take part. */
  Databases(Harness harness, String measurement, List<String> peers, Lineup lineup)
      throws IOException {
    if (!available()) {
      throw new IOException(measurement + " " + MISSING);
    }
    this.harness = harness;
    this.lineup = lineup;
    // The peers need other versions of some packages than the libraries of the index do.
    python = new Python(harness, "notebook");
    python.install("numpy");
    if (Files.isDirectory(SOURCES)) {
      python.installAgain("-e", SOURCES.toString());
    } else {
      python.useAlso(HOME.resolve("../.."));
    }
    for (String peer : lineup.among(peers)) {
      if (harness.withPeer(peer, () -> python.installWheel(Lineup.packageOf(peer)))) {
        names.add(peer);
      }
    }
  }

  void installFileReaders() throws IOException {
    if (Files.isDirectory(SOURCES)) {
      python.install("-e", SOURCES + "[files]");
    }
  }

  static boolean available() {
    return Files.isDirectory(SOURCES) || Files.exists(HOME.resolveSibling("__init__.py"));
  }

  Results compare(String subject, Turn turn) throws IOException {
    Path folder = harness.scratch("database");
    Contest.Turn<JsonNode> inFolder =
        name -> {
          try {
            return turn.of(name, folder);
          } finally {
            Harness.delete(folder);
          }
        };
    return new Results(new Contest<>(harness, subject, lineup, names, inFolder));
  }
}
