import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;

/**
 * Finds the classes of some libraries that no other class and no service file names, directly or
 * through others.
 *
 * <p>Every text in a class file counts as a reference, so a class that is loaded by its written
 * name stays. A class whose name is computed, or that only native code names, would be lost.
 * Libraries that do either are not listed.
 */
final class UnusedClasses {
  private static final List<String> LIBRARIES =
      List.of(
          "com/azure/",
          "com/google/",
          "com/linecorp/armeria/internal/shaded/fastutil/",
          "com/linecorp/armeria/internal/shaded/guava/",
          "com/microsoft/aad/",
          "io/micrometer/",
          "io/netty/handler/",
          "io/qdrant/",
          "io/vertx/",
          "kotlin/",
          "org/apache/commons/",
          "org/apache/ratis/thirdparty/com/",
          "org/apache/ratis/thirdparty/io/grpc/",
          "org/apache/ratis/thirdparty/io/netty/handler/",
          "org/bouncycastle/",
          "reactor/");

  /** Protobuf computes names, and programs that use the gRPC API are compiled against it. */
  private static final List<String> EXCEPTIONS =
      List.of("com/google/protobuf/", "org/apache/ratis/thirdparty/com/google/protobuf/");

  private static final String SUFFIX = ".class";
  private static final Pattern BETWEEN_NAMES = Pattern.compile("[^\\w/$-]+");

  /** The files of the classes that nothing has named yet. */
  private final Map<String, byte[]> unnamed = new HashMap<>();

  private final Deque<byte[]> unread = new ArrayDeque<>();

  private UnusedClasses() {}

  /**
   * Whether an entry is one that would keep all of Bouncy Castle, of which only Argon2 is used: its
   * provider, its variants for later versions of Java, and its signature, which a changed jar would
   * break.
   */
  static boolean isOmitted(String jar, String entry) {
    return Path.of(jar).getFileName().toString().startsWith("bcprov-")
        && (entry.startsWith("META-INF/") || entry.startsWith("org/bouncycastle/jce/provider/"))
        && !entry.startsWith("META-INF/LICENSE");
  }

  /** Returns the names of their files in the jars. */
  static Set<String> of(Collection<Path> jars) throws IOException {
    UnusedClasses classes = new UnusedClasses();
    StringBuilder services = new StringBuilder();
    for (Path path : jars) {
      try (JarFile jar = new JarFile(path.toFile())) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          String name = entry.getName();
          if (isOmitted(path.toString(), name)) {
            continue;
          }
          if (name.endsWith(SUFFIX)) {
            classes.add(name, jar.getInputStream(entry).readAllBytes());
          } else if (name.startsWith("META-INF/services/")) {
            String text =
                new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
            services.append(text).append('\n');
          }
        }
      }
    }
    classes.keepNamedIn(services.toString());
    while (!classes.unread.isEmpty()) {
      for (var constant : ClassFile.of().parse(classes.unread.pop()).constantPool()) {
        if (constant instanceof Utf8Entry text) {
          classes.keepNamedIn(text.stringValue());
        }
      }
    }
    return classes.unnamed.keySet();
  }

  private void add(String name, byte[] file) {
    if (LIBRARIES.stream().anyMatch(name::startsWith)
        && EXCEPTIONS.stream().noneMatch(name::startsWith)) {
      unnamed.put(name, file);
    } else {
      unread.push(file);
    }
  }

  private void keepNamedIn(String text) {
    String names = text.replace('.', '/');
    if (names.indexOf('/') < 0) {
      return;
    }
    for (String word : BETWEEN_NAMES.split(names)) {
      keep(word);
      // In a descriptor a class follows an L, and the letters of primitive types may precede that.
      keep(word.substring(word.indexOf('L') + 1));
    }
  }

  private void keep(String name) {
    byte[] file = unnamed.remove(name + SUFFIX);
    if (file != null) {
      unread.push(file);
    }
  }
}
