package io.vecraft.e2e.program;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** How a process of the program is started. */
public final class Program {
  private Program() {}

  /**
   * A JVM that runs the program's main class with assertions on; the program's arguments follow.
   *
   * @param heap as {@code -Xmx} takes it
   */
  public static List<String> command(String heap) {
    return java(
        heap,
        built().orElseGet(() -> List.of("-cp", classPath(), "io.vecraft.program.cli.Vecraft")));
  }

  /** The same with a main class of the tests. */
  public static List<String> command(String heap, Class<?> main) {
    return java(heap, List.of("-cp", classPath(), main.getName()));
  }

  private static List<String> java(String heap, List<String> program) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // A short life: what the compiler of hot code would do comes too late anyway.
    command.addAll(List.of("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-ea"));
    command.addAll(modules());
    command.addAll(program);
    return List.copyOf(command);
  }

  /**
   * The program as it was built, with its cache of loaded classes, where {@code vecraft.dist} names
   * its directory: it starts in two thirds of the time.
   */
  private static Optional<List<String>> built() {
    return Optional.ofNullable(System.getProperty("vecraft.dist"))
        .map(dist ->
            List.of(
                "-XX:SharedArchiveFile=" + Path.of(dist, "server.jsa"),
                "-Xlog:aot*=off",
                "-Xlog:cds*=off",
                "-jar",
                Path.of(dist, "lib", "vecraft-program.jar").toString()));
  }

  /** The etcd that clusters are made with: that of {@code VECRAFT_ETCD}, or the one on the path. */
  public static Path etcd() {
    String named = System.getenv("VECRAFT_ETCD");
    return Path.of(named == null ? "etcd" : named);
  }

  private static List<String> modules() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag ->
            flag.startsWith("--add-modules")
                || flag.startsWith("--enable-native-access")
                || flag.startsWith("--sun-misc-unsafe"))
        .toList();
  }

  private static String classPath() {
    String ofSurefire = System.getProperty("surefire.test.class.path", "");
    return ofSurefire.isEmpty() ? System.getProperty("java.class.path") : ofSurefire;
  }
}
