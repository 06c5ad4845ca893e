import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Copies the jars of the program without what it cannot use on this machine: {@code java
 * SlimJars.java INTO PROGRAM.jar ...}.
 *
 * <p>It leaves out {@link ForeignCode}, classes for earlier versions of Java, files that only other
 * tools read, {@link UnusedClasses} and {@link LocalNames}. The native libraries of local models go
 * to {@code INTO/models}, because they are an optional part. It also raises {@link OldClasses}.
 * Everything else stays as it is, licences and notices included.
 */
final class SlimJars {
  private static final Pattern VERSIONED = Pattern.compile("META-INF/versions/(\\d+)/(.+)");

  /**
   * Pages of a service that the program does not offer, tables of a cipher that it does not know,
   * settings of GraalVM, the translations and the OSGi part of PostgreSQL's driver.
   */
  private static final List<String> UNUSED =
      List.of(
          "com/linecorp/armeria/server/docs/",
          "com/linecorp/armeria/internal/shaded/bouncycastle/pqc/crypto/picnic/lowmc",
          "META-INF/native-image/",
          "org/postgresql/translation/",
          "org/postgresql/osgi/");

  /** Where the jars of ONNX Runtime and of the tokenizer have their native code. */
  private static final List<String> MODEL_RUNTIME =
      List.of("ai/onnxruntime/native/", "native/lib/");

  /** All of DJL but the JNI binding of its tokenizer; these classes could not even be loaded. */
  private static final Pattern REST_OF_DJL =
      Pattern.compile(
          "ai/djl/(?!huggingface/tokenizers/jni/(TokenizersLibrary|CharSpan)\\.).*|META-INF/services/ai\\.djl.*|(nlp|cv)/.*");

  /**
   * The messages between the nodes of a Qdrant cluster. Their outer classes stay, because
   * descriptors import them.
   */
  private static final Pattern BETWEEN_QDRANT_NODES =
      Pattern.compile(
          "io/qdrant/client/grpc/(\\w*Internal\\w*|RaftService|ShardSnapshotsService|StorageReadService)\\$.*");

  /** Annotations for tools that check sources, and an empty jar. */
  private static final List<String> UNUSED_JARS =
      List.of(
          "animal-sniffer-annotations-", "j2objc-annotations-", "listenablefuture-9999.0-empty-");

  /**
   * Our classes name a variable that was null in their errors. The next two have copyleft licences.
   */
  private static final List<String> WITH_LOCAL_NAMES =
      List.of("io/vecraft/", "ch/qos/", "javax/annotation/", "META-INF/", "module-info");

  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private SlimJars() {}

  public static void main(String[] arguments) throws IOException {
    Path into = Files.createDirectories(Path.of(arguments[0]));
    Set<Path> jars = withClassPath(List.of(arguments).subList(1, arguments.length));
    jars.removeIf(jar -> {
      String name = jar.getFileName().toString();
      return ForeignCode.isJar(jar) || UNUSED_JARS.stream().anyMatch(name::startsWith);
    });
    Set<String> unused = UnusedClasses.of(jars);
    for (Path jar : jars) {
      copy(jar, into.resolve(jar.getFileName().toString()), unused);
    }
  }

  /** The programs and the jars that their manifests name. Older jars may lie beside them. */
  private static Set<Path> withClassPath(List<String> programs) throws IOException {
    Set<Path> jars = new TreeSet<>();
    for (String program : programs) {
      Path jar = Path.of(program);
      jars.add(jar);
      try (JarFile file = new JarFile(jar.toFile())) {
        String others = file.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
        for (String other : others == null ? new String[0] : others.split(" ")) {
          jars.add(jar.resolveSibling(other));
        }
      }
    }
    return jars;
  }

  private static void copy(Path jar, Path target, Set<String> unused) throws IOException {
    try (JarFile source = new JarFile(jar.toFile());
        ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      Map<String, Integer> newest = newest(source);
      for (ZipEntry entry : Collections.list(source.entries())) {
        String name = entry.getName();
        if (UNUSED.stream().anyMatch(name::startsWith)
            || REST_OF_DJL.matcher(name).matches()
            || BETWEEN_QDRANT_NODES.matcher(name).matches()
            || unused.contains(name)
            || UnusedClasses.isOmitted(jar.toString(), name)
            || ForeignCode.isEntry(name)
            || isReplaced(name, newest)) {
          continue;
        }
        byte[] content = source.getInputStream(entry).readAllBytes();
        if (MODEL_RUNTIME.stream().anyMatch(name::startsWith)) {
          // The others are folders and symbols for debuggers.
          if (ForeignCode.NATIVE.matcher(name).matches() && !name.contains(".dSYM/")) {
            Path folder = Files.createDirectories(target.resolveSibling("models"));
            Files.write(folder.resolve(name.substring(name.lastIndexOf('/') + 1)), content);
          }
          continue;
        }
        if (name.endsWith(".class") && name.startsWith("picocli/")) {
          content = OldClasses.raise(content, source);
        }
        if (name.endsWith(".class") && WITH_LOCAL_NAMES.stream().noneMatch(name::startsWith)) {
          content = LocalNames.remove(content);
        }
        CRC32 crc = new CRC32();
        crc.update(content);
        ZipEntry copy = new ZipEntry(name);
        // Archives and wheels compress whole jars, which makes them smaller than jars of compressed
        // files.
        copy.setMethod(ZipEntry.STORED);
        copy.setSize(content.length);
        copy.setCrc(crc.getValue());
        copy.setTimeLocal(TIME);
        out.putNextEntry(copy);
        out.write(content);
        out.closeEntry();
      }
    }
  }

  /** The version that this Java reads of each file that a jar has for several ones. */
  private static Map<String, Integer> newest(JarFile jar) throws IOException {
    Map<String, Integer> newest = new HashMap<>();
    if (jar.getManifest() != null
        && Boolean.parseBoolean(
            jar.getManifest().getMainAttributes().getValue(Attributes.Name.MULTI_RELEASE))) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        Matcher versioned = VERSIONED.matcher(entry.getName());
        if (versioned.matches()
            && Integer.parseInt(versioned.group(1)) <= Runtime.version().feature()
            && !UnusedClasses.isOmitted(jar.getName(), entry.getName())) {
          newest.merge(versioned.group(2), Integer.parseInt(versioned.group(1)), Math::max);
        }
      }
    }
    return newest;
  }

  private static boolean isReplaced(String name, Map<String, Integer> newest) {
    Matcher versioned = VERSIONED.matcher(name);
    return versioned.matches()
        ? !versioned.group(1).equals("" + newest.get(versioned.group(2)))
        : newest.containsKey(name) && !name.endsWith("/");
  }
}
