package io.vecraft.e2e.program;

import io.vecraft.program.cli.Vecraft;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How a process of the program is started. */
public final class Program {
  private static final String VECTOR_API = "--add-modules=jdk.incubator.vector";
  private static final String LATE_VECTOR_API =
      "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED";

  /**
   * The roles of a cluster share few cores, where a collection can last twenty times its processor
   * time. A role that is unresponsive for over a second counts as down. So these options keep young
   * collections small, and avoid the full ones that loading and compiling classes would cause.
   */
  private static final List<String> SHORT_PAUSES =
      List.of("-XX:MaxNewSize=16m", "-XX:MetaspaceSize=256m", "-XX:ReservedCodeCacheSize=240m");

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

  /** The same for a role of a cluster, which has another cache of classes. */
  public static List<String> role(String heap) {
    String dist = System.getProperty("vecraft.dist");
    var command =
        new ArrayList<>(
            dist != null && Files.exists(Path.of(dist, "cluster.aot"))
                ? command(heap, Path.of(dist), "cluster.aot")
                : command(heap));
    command.addAll(1, SHORT_PAUSES);
    return List.copyOf(command);
  }

  /**
   * The same with the program that was built into a directory. It starts faster, with its cache of
   * classes.
   */
  public static List<String> command(String heap, Path dist) {
    return command(heap, dist, "server.aot");
  }

  private static List<String> command(String heap, Path dist, String cache) {
    var program = new ArrayList<String>();
    if (Files.exists(dist.resolve(cache))) {
      program.addAll(List.of(LATE_VECTOR_API, "-XX:AOTCache=" + dist.resolve(cache)));
    } else {
      // As an earlier release is started.
      program.addAll(List.of(VECTOR_API, "-XX:SharedArchiveFile=" + dist.resolve("server.jsa")));
    }
    program.addAll(List.of("-Xlog:aot*=off", "-Xlog:cds*=off"));
    program.addAll(List.of("-jar", dist.resolve("lib/vecraft-program.jar").toString()));
    return java(heap, program);
  }

  /** The same with a main class of the tests. */
  public static List<String> command(String heap, Class<?> main) {
    return java(heap, List.of(LATE_VECTOR_API, "-cp", classPath(), main.getName()));
  }

  private static List<String> java(String heap, List<String> program) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // A short life: what the compiler of hot code would do comes too late anyway.
    command.addAll(List.of("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-ea"));
    command.addAll(inherited());
    command.addAll(program);
    return List.copyOf(command);
  }

  /** A command of this class with the collector and the compilers of a server, and more options. */
  public static List<String> underLoad(List<String> command, List<String> options) {
    var changed = new ArrayList<>(command);
    changed.removeAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    changed.removeAll(SHORT_PAUSES);
    changed.addAll(1, options);
    changed.addAll(1, List.of("-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
    return changed;
  }

  /** The etcd that clusters are made with: that of {@code VECRAFT_ETCD}, or the one on the path. */
  public static Path etcd() {
    String named = System.getenv("VECRAFT_ETCD");
    return Path.of(named == null ? "etcd" : named);
  }

  private static List<String> inherited() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag ->
            flag.startsWith("--enable-native-access")
                || flag.startsWith("--sun-misc-unsafe")
                || flag.startsWith("-Dvecraft.loan."))
        .toList();
  }

  private static String classPath() {
    String ofSurefire = System.getProperty("surefire.test.class.path", "");
    return ofSurefire.isEmpty() ? System.getProperty("java.class.path") : ofSurefire;
  }
}
