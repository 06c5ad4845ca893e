package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles the native kernel: as the build does, for ARM64, and with sanitizers. */
class KernelBuildTest {
  @TempDir Path directory;

  private record Outcome(int code, String output) {}

  /** Runs a line of bash, in which {@code $1} is the temporary directory. */
  private Outcome run(String line) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder("bash", "-c", line, "bash", directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    return new Outcome(process.waitFor(), Files.readString(output));
  }

  @Test
  void aCompilerThatFailsFailsTheBuild() throws Exception {
    Outcome outcome = run("CC=false bash src/main/c/build \"$1\"");
    assertThat(outcome.code()).isOne();
    assertThat(outcome.output()).contains("failed to compile", "CC=none");
  }

  @Test
  void withoutACompilerTheBuildSucceedsAndSaysSo() throws Exception {
    Outcome outcome = run("CC=none bash src/main/c/build \"$1\"");
    assertThat(outcome.code()).isZero();
    assertThat(outcome.output()).contains("no C compiler");
  }

  /** The build uses the higher level. The lower one shows what the next compiler may do at both. */
  @ParameterizedTest
  @ValueSource(strings = {"-O2", "-O3"})
  @Tag("last_tier")
  void neonComputesTheBitsOfThisProcessor(String level) throws Exception {
    if (!TestKernels.canBuildAndRun() || System.getProperty("os.arch").equals("aarch64")) {
      return;
    }
    if (run("hash aarch64-linux-gnu-gcc qemu-aarch64").code() != 0) {
      System.out.println(
          "Left out: NEON, because aarch64-linux-gnu-gcc or qemu-aarch64 is missing");
      return;
    }
    String arguments =
        " -std=c2x "
            + level
            + " -ffp-contract=off -o \"$1/bits\" src/test/c/all_bits.c && %s \"$1/bits\" "
            + Long.getLong("vecraft.seed", 1);

    Outcome here = run("${CC:-cc}" + arguments.formatted(""));
    Outcome arm = run("aarch64-linux-gnu-gcc -static" + arguments.formatted("qemu-aarch64"));

    assertThat(here.code()).as(here.output()).isZero();
    assertThat(here.output()).hasLineCount(10);
    assertThat(arm).isEqualTo(here);
    assertThat(run("CC=aarch64-linux-gnu-gcc bash src/main/c/build \"$1\""))
        .isEqualTo(new Outcome(0, ""));
    assertThat(directory.resolve("io/vecraft/index/vector/edge-kernel-linux-aarch64.so")).exists();
  }

  @ParameterizedTest
  @CsvSource({"random_sizes, 5000", "random_edges, 200"})
  @Tag("last_tier")
  void theKernelStaysWithinItsMemory(String source, int rounds) throws Exception {
    if (!TestKernels.canBuildAndRun()) {
      return;
    }
    // At a random address the program may collide with the sanitizer's own memory.
    String compile =
        "${CC:-cc} -O1 -g -fno-pie -no-pie -fsanitize=address,undefined -fno-sanitize-recover=all"
            + " -o \"$1/sanitized\" src/test/c/%s.c".formatted(source);
    Outcome compiled = run(compile);
    assertThat(compiled.code()).as(compiled.output()).isZero();

    String program =
        "ASAN_OPTIONS=detect_leaks=0 \"$1/sanitized\" " + Long.getLong("vecraft.seed", 1);
    assertThat(run(program + " 0")).isEqualTo(new Outcome(0, rounds + " rounds\n"));
    assertThat(run(program + " 32").output()).contains("AddressSanitizer");
  }
}
