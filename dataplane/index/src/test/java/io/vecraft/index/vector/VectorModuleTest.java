package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs indexes in a JVM that starts without the module of the Vector API. */
class VectorModuleTest {
  private static final String EXPORT = "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED";
  private static final String NO_KERNEL = "-Dvecraft.native=false";

  @TempDir Path directory;

  private record Outcome(int code, String output) {}

  @Test
  void theNativeKernelNeedsNoVectorApi() throws Exception {
    if (TestKernels.hasNative()) {
      // Without the export the module cannot be loaded either.
      Outcome outcome = run(Lvq8Encoding.TRAINING + 10);
      assertThat(outcome.code()).as(outcome.output()).isZero();
    }
  }

  @Test
  void theJavaKernelLoadsTheModuleLate() throws Exception {
    Outcome outcome = run(20, EXPORT, NO_KERNEL);
    assertThat(outcome.code()).as(outcome.output()).isZero();
  }

  @Test
  void theMissingOptionIsNamed() throws Exception {
    Outcome outcome = run(20, NO_KERNEL);
    assertThat(outcome.code()).isOne();
    assertThat(outcome.output()).contains("--add-modules=jdk.incubator.vector", EXPORT);
  }

  private Outcome run(int count, String... options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of(options));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Child.class.getName()));
    command.addAll(List.of(directory.toString(), Integer.toString(count)));
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    return new Outcome(process.waitFor(), Files.readString(output));
  }

  /** Builds, stores, opens and searches an index of each metric, layout and quantization. */
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) throws IOException {
      float[][] vectors = TestVectors.gaussian(new Random(1), Integer.parseInt(arguments[1]), 16);
      List<VectorIndexConfig> configs = new ArrayList<>();
      for (Metric metric : Metric.values()) {
        for (Quantization codes : Quantization.values()) {
          for (Layout layout : Layout.values()) {
            configs.add(new VectorIndexConfig(16, metric, 4, 8, codes, vectors.length, layout));
          }
        }
      }
      for (VectorIndexConfig config : configs.stream().distinct().toList()) {
        use(config, vectors, Files.createTempDirectory(Path.of(arguments[0]), "index"));
      }
    }

    private static void use(VectorIndexConfig config, float[][] vectors, Path directory)
        throws IOException {
      try (VectorIndex built = VectorIndex.create(config)) {
        Arrays.stream(vectors).forEach(built::append);
        for (int ordinal = 0; ordinal < 20; ordinal++) {
          built.link(ordinal);
        }
        var files = built.checkpoint(directory, 1, vectors.length);
        try (VectorIndex index = VectorIndex.open(config, directory, files)) {
          IntIterator all = IntIterator.range(0, vectors.length);
          int hits =
              index.search(vectors[0], 3, 10, OrdinalFilter.ALL).size()
                  + index.search(vectors[0], 3, VectorIndex.EF_AUTO, OrdinalFilter.ALL).size()
                  + index.scanCodes(vectors[0], 3, all, OrdinalFilter.ALL).size();
          if (hits != 9) {
            throw new AssertionError(config + " found " + hits);
          }
        }
      }
    }
  }
}
