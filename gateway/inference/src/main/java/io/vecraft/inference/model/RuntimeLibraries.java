package io.vecraft.inference.model;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Loads the native libraries of ONNX Runtime and of the tokenizer, which are the optional part of
 * an installation. Packages have them in the folder {@code models} next to the jars, the build of a
 * checkout inside the jars. Nothing is loaded before the first model, and nothing is downloaded.
 */
final class RuntimeLibraries {
  // Of onnxruntime_c_api.h, whose tables of functions only ever grow at their end.
  private static final int API_VERSION = 1;
  private static final int GET_API = 0;
  private static final int CREATE_ENV = 3;
  private static final int LOG_FATAL = 4;

  // Guarded by the class.
  private static boolean loaded;

  private RuntimeLibraries() {}

  /** The place of each library in its jar by the name of its file, in the order of loading. */
  static Map<String, String> resources() {
    String system = System.getProperty("os.name", "");
    String processor = System.getProperty("os.arch", "");
    boolean arm = processor.equals("aarch64");
    boolean linux = system.equals("Linux") && (arm || processor.equals("amd64"));
    if (!linux && !(system.startsWith("Mac") && arm)) {
      throw new ModelException(
          "local models run on Linux (x86-64, ARM64) and on macOS (ARM64), not on %s (%s)"
              .formatted(system, processor));
    }
    String platform = linux ? "linux-" : "osx-";
    String onnx = "/ai/onnxruntime/native/" + platform + (arm ? "aarch64/" : "x64/");
    String tokenizers = "/native/lib/" + platform + (arm ? "aarch64" : "x86_64") + "/cpu/";
    var resources = new LinkedHashMap<String, String>();
    for (String name : new String[] {"onnxruntime", "onnxruntime4j_jni", "tokenizers"}) {
      String file = System.mapLibraryName(name);
      resources.put(file, (name.equals("tokenizers") ? tokenizers : onnx) + file);
    }
    return resources;
  }

  /**
   * Loads them once.
   *
   * @throws ModelException that says what to install
   */
  static synchronized void load() {
    if (loaded) {
      return;
    }
    try {
      for (Map.Entry<String, String> library : resources().entrySet()) {
        Path installed = folder().resolve(library.getKey());
        if (Files.isRegularFile(installed)) {
          System.load(installed.toString());
        } else {
          loadFromJar(library.getKey(), library.getValue());
        }
      }
    } catch (IOException | URISyntaxException | UnsatisfiedLinkError e) {
      throw new ModelException("the runtime for local models cannot be loaded: " + e.getMessage());
    }
    // ONNX Runtime would unpack its libraries again, and leave them behind if the process is
    // killed.
    System.setProperty("onnxruntime.native.onnxruntime.skip", "true");
    System.setProperty("onnxruntime.native.onnxruntime4j_jni.skip", "true");
    keepEnvironment();
    loaded = true;
  }

  /**
   * ONNX Runtime's Java classes release its environment in a shutdown hook, while a server that is
   * stopping still answers requests. The environment counts references, so one more keeps it alive.
   */
  private static void keepEnvironment() {
    Linker linker = Linker.nativeLinker();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment entry = SymbolLookup.loaderLookup().findOrThrow("OrtGetApiBase");
      var base =
          (MemorySegment) linker.downcallHandle(entry, FunctionDescriptor.of(ADDRESS)).invoke();
      var api =
          (MemorySegment)
              linker
                  .downcallHandle(function(base, GET_API), FunctionDescriptor.of(ADDRESS, JAVA_INT))
                  .invoke(API_VERSION);
      var status =
          (MemorySegment)
              linker
                  .downcallHandle(
                      function(api, CREATE_ENV),
                      FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS, ADDRESS))
                  .invoke(LOG_FATAL, arena.allocateFrom("vecraft"), arena.allocate(ADDRESS));
      if (!status.equals(MemorySegment.NULL)) {
        throw new IllegalStateException("CreateEnv failed");
      }
    } catch (Throwable e) {
      throw new ModelException("ONNX Runtime does not start: " + e);
    }
  }

  private static MemorySegment function(MemorySegment table, int index) {
    return table.reinterpret((index + 1) * ADDRESS.byteSize()).getAtIndex(ADDRESS, index);
  }

  private static Path folder() throws URISyntaxException {
    var jar = RuntimeLibraries.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(jar.toURI()).resolveSibling("models");
  }

  private static void loadFromJar(String name, String resource) throws IOException {
    try (InputStream code = RuntimeLibraries.class.getResourceAsStream(resource)) {
      if (code == null) {
        throw new ModelException(
            "the runtime for local models is not installed: pip install \"vecraft[models]\"");
      }
      Path folder = Files.createTempDirectory("vecraft-models");
      Path file = folder.resolve(name);
      try {
        Files.copy(code, file);
        System.load(file.toString());
      } finally {
        Files.deleteIfExists(file);
        Files.delete(folder);
      }
    }
  }
}
