package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Chooses the kernel of searches, and reports when the native one cannot be tested. */
final class TestKernels {
  private static final String SWITCH = "vecraft.native";

  private TestKernels() {}

  /** Whether the native kernel is loaded. It has to be, where it can be built and run. */
  static boolean hasNative() {
    if (!NativeLibrary.AVAILABLE) {
      assertThat(canBuildAndRun())
          .withFailMessage("the native kernel is missing, although this machine can build it")
          .isFalse();
    }
    return NativeLibrary.AVAILABLE;
  }

  /** Whether this machine can; otherwise prints the line that the test runner collects. */
  static boolean canBuildAndRun() {
    try {
      Optional<String> obstacle = obstacle();
      obstacle.ifPresent(why -> System.out.println("Left out: the native kernel, because " + why));
      return obstacle.isEmpty();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Optional<String> obstacle() throws IOException, InterruptedException {
    String platform = System.getProperty("os.name") + " " + System.getProperty("os.arch");
    if (!platform.matches("(Linux|Mac OS X) (amd64|x86_64|aarch64)")) {
      return Optional.of("it is for Linux and macOS on x86-64 and ARM64");
    }
    if (NativeLibrary.isTurnedOff()) {
      return Optional.of(SWITCH + " is false");
    }
    if (platform.equals("Linux amd64")) {
      String processor = Files.readString(Path.of("/proc/cpuinfo"));
      if (!processor.contains(" avx2 ") || !processor.contains(" fma ")) {
        return Optional.of("the processor lacks AVX2 or FMA");
      }
    }
    var search = new ProcessBuilder("bash", "-c", "set -- ${CC:-cc}; command -v \"$1\" >/dev/null");
    return search.start().waitFor() == 0 ? Optional.empty() : Optional.of("there is no C compiler");
  }

  /** Gives the Java kernel to indexes that are first used before the result is closed. */
  static AutoCloseable useJava() {
    // The library is loaded once, and only while it is not turned off.
    boolean _ = NativeLibrary.AVAILABLE;
    String before = System.getProperty(SWITCH, "true");
    System.setProperty(SWITCH, "false");
    assertThat(EdgeKernel.of(new QueryTable(64), new float[EdgeCodes.SLOTS]))
        .isInstanceOf(JavaEdgeKernel.class);
    return () -> System.setProperty(SWITCH, before);
  }
}
