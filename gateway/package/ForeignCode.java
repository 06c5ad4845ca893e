import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Recognizes native code for other platforms than that of {@code os.name} and {@code os.arch}.
 * {@code java ForeignCode.java JAR ...} removes it, and changes nothing else in the jars.
 */
final class ForeignCode {
  static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|dylib|jnilib|a)");

  /** Netty names its library for macOS after the system call. */
  private static final Set<String> MAC = Set.of("osx", "mac", "macos", "darwin", "kqueue");

  private static final Set<String> OTHER_SYSTEMS =
      Set.of("linux", "win", "windows", "freebsd", "openbsd", "aix", "sunos");
  private static final Set<String> PROCESSORS =
      Set.of(
          "amd64",
          "aarch64",
          "x86",
          "i386",
          "arm",
          "armv5",
          "armv6",
          "armv7",
          "ppc",
          "ppc64",
          "ppc64le",
          "riscv64",
          "loongarch64",
          "mips64",
          "s390x");

  /** A Linux without the GNU C library. */
  private static final Set<String> OTHER_LINUX = Set.of("musl", "android");

  private static final Set<String> FOREIGN = foreign();

  private ForeignCode() {}

  public static void main(String[] jars) throws IOException {
    for (String name : jars) {
      Path jar = Path.of(name);
      if (isJar(jar)) {
        Files.delete(jar);
      } else {
        removeEntries(jar);
      }
    }
  }

  private static void removeEntries(Path jar) throws IOException {
    List<String> foreign;
    try (ZipFile file = new ZipFile(jar.toFile())) {
      foreign = file.stream().map(ZipEntry::getName).filter(ForeignCode::isEntry).toList();
    }
    if (!foreign.isEmpty()) {
      try (FileSystem entries = FileSystems.newFileSystem(jar)) {
        for (String entry : foreign) {
          Files.delete(entries.getPath(entry));
        }
      }
    }
  }

  /** Whether a whole jar is for another platform. */
  static boolean isJar(Path jar) {
    return namesOther(jar.getFileName().toString());
  }

  /** Whether an entry of a jar is a native library for another platform. */
  static boolean isEntry(String name) {
    return NATIVE.matcher(name).matches() && namesOther(name);
  }

  /** The words in a path that say that a file is for another platform than this one. */
  private static Set<String> foreign() {
    String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    Set<String> own = system.startsWith("mac") ? MAC : Set.of(system);
    Set<String> foreign = new HashSet<>(OTHER_SYSTEMS);
    foreign.addAll(MAC);
    foreign.addAll(PROCESSORS);
    foreign.addAll(OTHER_LINUX);
    foreign.removeAll(own);
    foreign.remove(normal(System.getProperty("os.arch")));
    return foreign;
  }

  private static boolean namesOther(String path) {
    return !Collections.disjoint(Set.copyOf(List.of(normal(path).split("[^a-z0-9]+"))), FOREIGN);
  }

  /** One word for each processor: Java itself calls it amd64 on Linux and x86_64 on macOS. */
  private static String normal(String text) {
    return text.toLowerCase(Locale.ROOT)
        .replace("x86_64", "amd64")
        .replace("-x64", "-amd64")
        .replace("aarch_64", "aarch64");
  }
}
