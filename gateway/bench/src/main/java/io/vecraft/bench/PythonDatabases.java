package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The environment of Python in which Vecraft's package runs beside other embedded databases. */
final class PythonDatabases {
  static final String OURS = "vecraft";

  /** Follows the name of a measurement, where {@link #available} is false. */
  static final String MISSING = " needs the Python package: run it from a checkout or the wheel";

  private final PythonSide python;

  /** Where else Python finds packages. */
  private final List<String> path;

  private PythonDatabases(PythonSide python, List<String> path) {
    this.python = python;
    this.path = path;
  }

  static boolean available() {
    return Files.isDirectory(sources()) || Files.exists(home().resolveSibling("__init__.py"));
  }

  /**
   * @param kept where the environment stays for the next run
   */
  static PythonDatabases open(Path kept, ReportOutput screen) throws IOException {
    // The peers need other versions of some packages than the libraries of the index do.
    PythonSide python = PythonSide.open(kept.resolve("notebook"), screen);
    python.install(List.of("numpy"));
    if (!Files.isDirectory(sources())) {
      return new PythonDatabases(python, List.of(home().resolve("../..").toString()));
    }
    python.installAgain(List.of("-e", sources().toString()));
    return new PythonDatabases(python, List.of());
  }

  private static Path home() {
    return Path.of(System.getProperty("vecraft.home", ".")).toAbsolutePath().normalize();
  }

  private static Path sources() {
    return home().resolve("gateway/package/python");
  }

  PythonSide python() {
    return python;
  }

  void install(String peer) throws IOException {
    python.install(List.of("--only-binary", peer, peer));
  }

  /** Runs a script that takes further places of packages as its last arguments. */
  JsonNode script(String name, String... arguments) throws IOException {
    var all = new ArrayList<>(List.of(arguments));
    all.addAll(path);
    return python.script(name, all);
  }
}
