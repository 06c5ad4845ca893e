package io.vecraft.e2e.program;

import io.vecraft.program.cli.Vecraft;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How a process of the program is started. */
public final class Program {
  private Program() {}

  /**
   * A JVM that runs the program's main class with assertions on; the program's arguments follow.
   *
   * @param heap as {@code -Xmx} takes it
   */
  public static List<String> command(String heap) {
    String dist = System.getProperty("vecraft.dist");
    return dist == null ? command(heap, Vecraft.class) : command(heap, Path.of(dist));
  }

  /**
   * The same with the program that was built into a directory. With its cache of loaded classes it
   * starts in two thirds of the time.
   */
  public static List<String> command(String heap, Path dist) {
    return java(
        heap,
        List.of(
            "-XX:SharedArchiveFile=" + dist.resolve("server.jsa"),
            "-Xlog:aot*=off",
            "-Xlog:cds*=off",
            "-jar",
            dist.resolve("lib/vecraft-program.jar").toString()));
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
