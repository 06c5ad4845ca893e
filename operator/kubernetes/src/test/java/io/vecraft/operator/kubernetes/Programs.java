package io.vecraft.operator.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the tools of platform teams, with a folder as their home. */
record Programs(Path home, Path kubeconfig) {
  record Result(int code, String output) {}

  /** As a variable such as VECRAFT_MINIO says, else from the PATH. */
  static Path find(String name) {
    String variable = "VECRAFT_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    return Optional.ofNullable(System.getenv(variable))
        .map(Path::of)
        .or(() ->
            Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst())
        .orElseThrow(() ->
            new IllegalStateException("there is no %s; %s names one".formatted(name, variable)));
  }

  /** The words of the line are separated by spaces. */
  ProcessBuilder command(String line) {
    String[] words = line.split(" ", -1);
    words[0] = find(words[0]).toString();
    var command = new ProcessBuilder(words).directory(home.toFile()).redirectErrorStream(true);
    command
        .environment()
        .putAll(
            Map.of(
                "HOME",
                home.toString(),
                "TMPDIR",
                home.toString(),
                "KUBECONFIG",
                kubeconfig.toString(),
                "PATH",
                find("helm").getParent() + File.pathSeparator + System.getenv("PATH")));
    return command;
  }

  Result attempt(String line) throws IOException, InterruptedException {
    Process process = command(line).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), output);
  }

  String run(String line) throws IOException, InterruptedException {
    Result result = attempt(line);
    assertThat(result.code()).as("%s: %s", line, result.output()).isZero();
    return result.output().strip();
  }
}
