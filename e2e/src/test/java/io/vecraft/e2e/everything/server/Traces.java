package io.vecraft.e2e.everything.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of a server that exist, are mapped or are open. Only Linux shows the last two. */
public final class Traces {
  private Traces() {}

  /** Those in or below the directories whose paths end with a regular expression. */
  public static List<String> of(Server server, String directory) {
    return Stream.concat(below(server.data()).map(Path::toString), inUse(server).stream())
        .filter(Pattern.compile(directory + "(/|$)").asPredicate())
        .toList();
  }

  /** The mappings and descriptors of its files, also of deleted ones. */
  static List<String> inUse(Server server) {
    return server.processes().stream()
        .map(process -> Path.of("/proc", Long.toString(process.pid())))
        .flatMap(
            proc -> Stream.concat(mapped(proc), list(proc.resolve("fd")).flatMap(Traces::opened)))
        .filter(trace -> trace.contains(server.directory() + "/"))
        .distinct()
        .toList();
  }

  /** Everything below a directory that changes meanwhile. */
  public static Stream<Path> below(Path directory) {
    return list(directory).flatMap(path -> Stream.concat(Stream.of(path), below(path)));
  }

  private static Stream<Path> list(Path directory) {
    String[] names = directory.toFile().list();
    return names == null ? Stream.empty() : Stream.of(names).sorted().map(directory::resolve);
  }

  private static Stream<String> mapped(Path proc) {
    try {
      return Files.readAllLines(proc.resolve("maps")).stream()
          .filter(line -> line.contains("/"))
          .map(line -> "mapping of " + line.substring(line.indexOf('/')));
    } catch (IOException e) {
      // The process has just ended.
      return Stream.empty();
    }
  }

  private static Stream<String> opened(Path descriptor) {
    try {
      return Stream.of("descriptor of " + Files.readSymbolicLink(descriptor));
    } catch (IOException e) {
      // It has just been closed.
      return Stream.empty();
    }
  }
}
