package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Python in a dedicated environment, which is made when it is first needed and kept, and other
 * programs with a result in JSON.
 */
final class PythonSide {
  private final Path directory;
  private final Path python;
  private final ReportOutput screen;

  private PythonSide(Path directory, ReportOutput screen) {
    this.directory = directory;
    this.python = directory.resolve("venv/bin/python");
    this.screen = screen;
  }

  /** Makes the environment below the directory if it is missing. */
  static PythonSide open(Path directory, ReportOutput screen) throws IOException {
    Files.createDirectories(directory);
    PythonSide side = new PythonSide(directory.toAbsolutePath(), screen);
    if (!Files.isExecutable(side.python)) {
      screen.working("Making an environment for Python");
      side.run(List.of("python3", "-m", "venv", side.directory.resolve("venv").toString()));
    }
    return side;
  }

  /**
   * Installs packages from the package index that pip is set to, unless an earlier call did.
   *
   * @param requirements as pip takes them, options included
   */
  void install(List<String> requirements) throws IOException {
    Path file = directory.resolve("venv/installed");
    List<String> installed =
        new ArrayList<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    String wanted = String.join(" ", requirements);
    if (installed.contains(wanted)) {
      return;
    }
    installAgain(requirements);
    installed.add(wanted);
    Files.write(file, installed);
  }

  /** Installs packages whose requirements may have changed since an earlier call. */
  void installAgain(List<String> requirements) throws IOException {
    screen.working(
        "Installing for Python: "
            + requirements.stream()
                .filter(word -> !word.startsWith("-"))
                .distinct()
                .collect(Collectors.joining(" ")));
    List<String> command = new ArrayList<>(List.of(python.toString()));
    command.addAll(List.of("-m", "pip", "install", "-q", "--disable-pip-version-check"));
    command.addAll(requirements);
    run(command);
  }

  /** Puts one of the scripts beside this class where Python can run or import it. */
  void place(String name) throws IOException {
    try (InputStream script =
        Objects.requireNonNull(PythonSide.class.getResourceAsStream(name), name)) {
      Files.write(directory.resolve(name), script.readAllBytes());
    }
  }

  /** Runs one of the scripts beside this class; returns its result. */
  JsonNode script(String name, List<String> arguments) throws IOException {
    place(name);
    Path file = directory.resolve(name);
    List<String> command = new ArrayList<>(List.of(python.toString(), file.toString()));
    command.addAll(arguments);
    return run(command);
  }

  /**
   * Runs a program. Lines that it prints are shown as progress, but for a JSON object, which is its
   * result.
   *
   * @throws IOException with the last line of its errors, if it fails; all of them stay in a file
   */
  JsonNode run(List<String> command) throws IOException {
    Path errors = Files.createTempFile(directory, "errors-", ".log");
    var builder = new ProcessBuilder(command).redirectError(errors.toFile());
    // The Python package of ONNX Runtime would send usage data.
    builder.environment().put("ORT_DISABLE_TELEMETRY", "1");
    Process process = builder.start();
    try (BufferedReader lines = process.inputReader()) {
      process.getOutputStream().close();
      JsonNode result = MissingNode.getInstance();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("{")) {
          result = Report.JSON.readTree(line);
        } else {
          screen.working(line);
        }
      }
      if (process.waitFor() != 0) {
        throw new IOException(lastLine(errors) + " (more in " + errors + ")");
      }
      Files.deleteIfExists(errors);
      return result;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.destroy();
    }
  }

  private static String lastLine(Path file) throws IOException {
    return Files.readString(file)
        .lines()
        .filter(line -> !line.isBlank())
        .reduce((first, second) -> second)
        .orElse("a program failed without a message");
  }
}
