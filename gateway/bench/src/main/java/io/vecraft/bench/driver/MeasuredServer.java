package io.vecraft.bench.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server in a separate process, so that its processor time and memory are not mixed with the
 * driver's. It has the Java flags and the class path of this process.
 */
public final class MeasuredServer implements AutoCloseable {
  public static final String HEAP = System.getenv().getOrDefault("VECRAFT_HEAP", "1g");

  /** For a server whose searches are timed: queries repeat, and must be searched again. */
  public static final String WITHOUT_CACHE = "--max-cache-bytes=0";

  private static final Pattern READY = Pattern.compile("ready at https?://\\S+:(\\d+)");
  private static final List<String> ON_FIRST_CORE = List.of("taskset", "-c", "0");

  /** Counted before anything is pinned. */
  private static final int CORES = Runtime.getRuntime().availableProcessors();

  private final Process process;
  private final int port;
  private final boolean pinned;
  private final Api api;
  private boolean driverPinned;

  /**
   * Runs a command that prints its endpoint as {@code standalone} does, and waits for that.
   *
   * @param oneCore whether to pin it to one core, where {@code taskset} can do so
   */
  public MeasuredServer(Harness harness, boolean oneCore, List<String> command) throws IOException {
    pinned = oneCore && CORES >= 2 && succeeds(ON_FIRST_CORE, "true");
    Path log = harness.scratch("server.log");
    List<String> words = pinned ? Programs.words(ON_FIRST_CORE, command) : command;
    process = new ProcessBuilder(words).redirectError(log.toFile()).start();
    BufferedReader out = process.inputReader(UTF_8);
    Optional<Matcher> ready = out.lines().map(READY::matcher).filter(Matcher::find).findFirst();
    if (ready.isEmpty()) {
      process.destroyForcibly();
      throw new IOException("the server ended before it was ready: " + Files.readString(log));
    }
    // A full pipe would stop the server.
    Thread.ofVirtual().start(() -> out.lines().forEach(_ -> {}));
    port = Integer.parseInt(ready.get().group(1));
    api = new Api(port);
  }

  /**
   * Starts {@code standalone} on a directory of this run, on a free port unless a flag names one.
   */
  public static MeasuredServer start(Harness harness, String data, boolean oneCore, String... flags)
      throws IOException {
    var all = new ArrayList<>(List.of(flags));
    if (all.stream().noneMatch(flag -> flag.startsWith("--port="))) {
      all.add("--port=0");
    }
    List<String> command =
        Programs.vecraft(HEAP, "standalone", "--data", harness.scratch(data), all);
    return new MeasuredServer(harness, oneCore, command);
  }

  /** Keeps this process off the first core until the server is closed. */
  public void pinDriver() {
    driverPinned = allowCoresFrom(1);
  }

  private static boolean allowCoresFrom(int first) {
    long pid = ProcessHandle.current().pid();
    return CORES >= 2 && succeeds("taskset", "-a", "-p", "-c", first + "-" + (CORES - 1), pid);
  }

  private static boolean succeeds(Object... command) {
    var builder = new ProcessBuilder(Programs.words(command)).redirectErrorStream(true);
    try {
      return Programs.exitCode(builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start())
          == 0;
    } catch (IOException e) {
      return false;
    }
  }

  public Api api() {
    return api;
  }

  public int port() {
    return port;
  }

  public long pid() {
    return process.pid();
  }

  public boolean pinned() {
    return pinned;
  }

  /** Processor time so far, user and system. */
  public double cpuSeconds() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
  }

  /** Resident memory; -1 where the system does not report it. */
  public long residentMib() {
    return statusMib("VmRSS:");
  }

  /** The same without pages of files, which the system can evict. */
  public long anonymousMib() {
    return statusMib("RssAnon:");
  }

  private long statusMib(String name) {
    return Machine.field("/proc/" + pid() + "/status", name)
        .map(kib -> Long.parseLong(kib.replaceAll("\\D", "")) >> 10)
        .orElse(-1L);
  }

  /** Ends it as {@code kill -9} does. */
  public void kill() throws IOException {
    Programs.exitCode(process.destroyForcibly());
  }

  @Override
  public void close() {
    if (driverPinned) {
      allowCoresFrom(0);
    }
    api.close();
    process.destroy();
    process.onExit().completeOnTimeout(process, 30, TimeUnit.SECONDS).join().destroyForcibly();
  }
}
