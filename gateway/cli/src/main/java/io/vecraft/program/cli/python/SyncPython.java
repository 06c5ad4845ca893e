package io.vecraft.program.cli.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A Python with the package vecraft and its libraries for files. */
public record SyncPython(String program) {
  /** Python would import modules from the current folder, which may be the one with the files. */
  private static final String PRELUDE = "import sys; sys.path = [p for p in sys.path if p]; ";

  /**
   * That of VECRAFT_PYTHON, which the wheel's command sets; else one that a checkout installs for
   * itself; else python3.
   */
  public static SyncPython find(PrintWriter notes) throws IOException, InterruptedException {
    Optional<String> named =
        Optional.ofNullable(System.getenv("VECRAFT_PYTHON")).filter(name -> !name.isBlank());
    Path sources = Path.of(System.getProperty("vecraft.home", ""), "gateway/package/python");
    if (named.isEmpty() && Files.isDirectory(sources)) {
      return ofCheckout(sources, notes);
    }
    var python = new SyncPython(named.orElse("python3"));
    if (!python.isComplete()) {
      throw new IOException(
          "sync needs the Python package vecraft with its extra [files], which %s lacks: install it, or name another Python in VECRAFT_PYTHON"
              .formatted(python.program));
    }
    return python;
  }

  private static SyncPython ofCheckout(Path sources, PrintWriter notes)
      throws IOException, InterruptedException {
    Path venv = Path.of(System.getProperty("vecraft.work", ".vecraft"), "files");
    var python = new SyncPython(venv.resolve("bin/python").toString());
    if (!python.isComplete()) {
      notes.println("Installing the libraries that read files into " + venv + " ...");
      install("python3", "-m", "venv", venv.toString());
      install(
          python.program,
          "-m",
          "pip",
          "install",
          "-q",
          "--disable-pip-version-check",
          "-e",
          sources + "[files]");
    }
    return python;
  }

  private static void install(String... command) throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder(command).directory(new File(System.getProperty("vecraft.home", ".")));
    if (builder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT).start().waitFor()
        != 0) {
      throw new IOException(
          String.join(" ", command) + " failed; sync needs Python 3.14 or newer with venv");
    }
  }

  private boolean isComplete() throws InterruptedException {
    try {
      return running("from vecraft._sync import require_extra; require_extra()")
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  /** Returns the exit code. */
  public int sync(JsonNode options) throws IOException, InterruptedException {
    Process process = start(options, Redirect.INHERIT);
    try (OutputStream _ = process.getOutputStream()) {
      return process.waitFor();
    }
  }

  /** The process ends with its input, which {@code _sync/command.py} describes. */
  public Process start(JsonNode options, Redirect results) throws IOException {
    Process process =
        running("from vecraft._sync.command import main; sys.exit(main())")
            .redirectOutput(results)
            .redirectError(Redirect.INHERIT)
            .start();
    process.getOutputStream().write((options + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
    return process;
  }

  private ProcessBuilder running(String code) {
    return new ProcessBuilder(program, "-c", PRELUDE + code);
  }
}
