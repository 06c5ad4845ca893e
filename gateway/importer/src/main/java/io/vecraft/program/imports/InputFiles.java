package io.vecraft.program.imports;

import io.vecraft.program.failure.ShellWords;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files of one import, in the order in which they are read.
 *
 * @param name the only file, or the folder that holds all of them
 * @param notices about files and folders that are left out
 */
public record InputFiles(Path name, List<Part> parts, List<String> notices) {
  /** Files that writers put next to the parts: markers, checksums, descriptions and companions. */
  private static final Pattern MARKER =
      Pattern.compile(
          "(?i)[._].*|(readme|license)(\\.txt)?|thumbs\\.db|desktop\\.ini|~\\$.*"
              + "|.*(\\.md|\\.crc|\\.(collection|count)\\.json|\\.part|_\\$folder\\$)");

  /** The folder of such a table also has the files of rows that were deleted or changed. */
  private static final List<String> TABLE_LOGS = List.of("_delta_log", ".hoodie");

  private static final String OF_A_TABLE =
      "%s is the log of a table whose files also hold deleted rows; write the table's current rows to Parquet, and import those";

  /** What an export writes next to its records, and in their place until it is finished. */
  private static final Pattern COMPANION =
      Pattern.compile("(?<=.)(\\.(collection|count)\\.json|\\.part)$");

  private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");
  private static final Pattern DIGITS = Pattern.compile("[0-9]+");

  /**
   * One of the files.
   *
   * @param folders the names of those above it that are fields, such as {@code lang=de}
   */
  public record Part(Path path, ImportFormat format, long bytes, List<String> folders) {}

  /** A file, and the folder that was named or in which a pattern begins. */
  private record Found(Path file, Path root) {}

  /**
   * Finds the files that the arguments name: files, folders and patterns.
   *
   * @param format of all files; empty to find it by the content and the name of each
   * @throws UsageException if an argument names nothing to read
   */
  public static InputFiles find(List<Path> arguments, Optional<ImportFormat> format)
      throws IOException {
    if (arguments.size() == 1 && Files.isRegularFile(arguments.getFirst())) {
      return ofFile(arguments.getFirst(), format);
    }
    List<String> leftOut = new ArrayList<>();
    List<String> notices = new ArrayList<>();
    Set<Path> searched = new HashSet<>();
    Map<Path, Part> parts = new LinkedHashMap<>();
    for (Path argument : arguments) {
      List<Part> own = new ArrayList<>();
      for (Found found : expand(argument, leftOut)) {
        long bytes = Files.size(found.file());
        if (bytes == 0 || isMarker(found.file())) {
          Path records = recordsOf(found.file());
          if (!Files.exists(records)) {
            ExportCount.requireWhole(records, 0);
            notices.add(
                "warning: %s is missing, although there is %s"
                    .formatted(records, found.file().getFileName()));
          }
          ExportCount.requireWhole(found.file(), 0);
          leftOut.add(String.valueOf(found.file().getFileName()));
        } else {
          tableLog(found.file(), searched)
              .ifPresent(log -> {
                throw new UsageException(OF_A_TABLE.formatted(log));
              });
          ImportFormat its = format.orElseGet(() -> ImportFormat.of(found.file()));
          own.add(new Part(found.file(), its, bytes, folders(found)));
        }
      }
      if (Files.isDirectory(argument)) {
        requireOneFormat(argument, own);
      }
      own.forEach(part -> parts.putIfAbsent(absolute(part.path()), part));
    }
    if (parts.isEmpty()) {
      Path first = arguments.getFirst();
      throw new UsageException(
          first
              + (Files.isDirectory(first) ? " is a folder without" : " names no")
              + " files of records");
    }
    if (!leftOut.isEmpty()) {
      notices.add(
          String.format(
              Locale.ROOT,
              "Skipped as markers or empty files: %,d (%s).",
              leftOut.size(),
              FieldNames.list(new TreeSet<>(leftOut))));
    }
    return new InputFiles(common(arguments), List.copyOf(parts.values()), notices);
  }

  /** A file that is named alone is read whatever its name is, and gets no fields of folders. */
  private static InputFiles ofFile(Path file, Optional<ImportFormat> format) throws IOException {
    long bytes = Files.size(file);
    Part part = new Part(file, format.orElseGet(() -> ImportFormat.of(file)), bytes, List.of());
    List<String> notices = new ArrayList<>();
    for (String folder : folders(new Found(file, parent(file)))) {
      notices.add(
          "warning: the folder %s gives no field to a file that is named alone; import the folder instead"
              .formatted(folder));
    }
    tableLog(file, new HashSet<>())
        .ifPresent(log -> notices.add("warning: " + OF_A_TABLE.formatted(log)));
    return new InputFiles(file, List.of(part), notices);
  }

  /** The file that a companion belongs to; any other file itself. */
  private static Path recordsOf(Path file) {
    return file.resolveSibling(
        COMPANION.matcher(String.valueOf(file.getFileName())).replaceFirst(""));
  }

  /**
   * The log of the Delta, Hudi or Iceberg table that a file belongs to.
   *
   * @param searched the folders that are known to have none above them; is extended
   */
  private static Optional<Path> tableLog(Path file, Set<Path> searched) {
    for (Path at = absolute(file).getParent();
        at != null && searched.add(at);
        at = at.getParent()) {
      Optional<Path> log =
          TABLE_LOGS.stream().map(at::resolve).filter(Files::isDirectory).findFirst();
      if (log.isPresent()) {
        return log;
      }
      Path iceberg = at.resolveSibling("metadata");
      String[] names = at.endsWith("data") ? iceberg.toFile().list() : null;
      if (names != null
          && Stream.of(names).anyMatch(name -> name.matches("v?[0-9].*\\.metadata\\.json"))) {
        return Optional.of(iceberg);
      }
    }
    return Optional.empty();
  }

  private static List<Found> expand(Path argument, List<String> leftOut) throws IOException {
    if (Files.isRegularFile(argument)) {
      return List.of(new Found(argument, parent(argument)));
    }
    if (Files.isDirectory(argument)) {
      return below(argument, _ -> true, leftOut);
    }
    if (Files.exists(argument)) {
      throw new UsageException(argument + " is not a regular file: save what it delivers to one");
    }
    Path root = root(argument);
    if (root.equals(argument) || !Files.isDirectory(root)) {
      throw new UsageException("no such file: " + argument);
    }
    List<Found> matching = matching(root, root.relativize(argument), leftOut);
    if (matching.isEmpty()) {
      throw new UsageException("no file matches " + argument);
    }
    return matching;
  }

  /** As in a shell, a pattern that matches a folder stands for the files in it. */
  private static List<Found> matching(Path root, Path pattern, List<String> leftOut)
      throws IOException {
    PathMatcher matcher;
    try {
      // Two stars also stand for no folder at all.
      String glob = pattern.toString().replace("**/", "{**/,}");
      matcher = root.getFileSystem().getPathMatcher("glob:" + glob);
    } catch (PatternSyntaxException e) {
      return List.of();
    }
    Predicate<Path> matches =
        path -> {
          Path relative = root.relativize(path);
          return IntStream.rangeClosed(1, relative.getNameCount())
              .anyMatch(names -> matcher.matches(relative.subpath(0, names)));
        };
    int depth = pattern.toString().contains("**") ? Integer.MAX_VALUE : pattern.getNameCount();
    return below(
            root,
            folder -> root.relativize(folder).getNameCount() < depth || matches.test(folder),
            leftOut)
        .stream()
        .filter(found -> matches.test(found.file()) || matches.test(recordsOf(found.file())))
        .toList();
  }

  /** The files in a folder and its subfolders, with numbers in their names in ascending order. */
  private static List<Found> below(Path root, Predicate<Path> enters, List<String> leftOut)
      throws IOException {
    List<Found> files = new ArrayList<>();
    Files.walkFileTree(
        root,
        EnumSet.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            if (folder.equals(root)) {
              return FileVisitResult.CONTINUE;
            }
            if (!enters.test(folder)) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            if (FolderFields.isField(folder) || !isMarker(folder)) {
              return FileVisitResult.CONTINUE;
            }
            leftOut.add(folder.getFileName() + "/");
            return FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (!attributes.isOther()) {
              files.add(new Found(file, root));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    Map<Found, String> order = new HashMap<>();
    files.forEach(found -> order.put(found, padded(found.file())));
    files.sort(
        Comparator.comparing((Found found) -> order.getOrDefault(found, ""))
            .thenComparing(Found::file));
    return files;
  }

  private static String padded(Path file) {
    return DIGITS
        .matcher(file.toString())
        .replaceAll(
            digits -> "0".repeat(Math.max(0, 20 - digits.group().length())) + digits.group());
  }

  private static boolean isMarker(Path file) {
    return MARKER.matcher(String.valueOf(file.getFileName())).matches();
  }

  /** A table of statistics next to the parts, or a folder of their labels, holds no records. */
  private static void requireOneFormat(Path folder, List<Part> parts) {
    Map<ImportFormat, Path> examples = new EnumMap<>(ImportFormat.class);
    for (Part part : parts) {
      ImportFormat format = part.format() == ImportFormat.JSON ? ImportFormat.JSONL : part.format();
      examples.putIfAbsent(format, part.path());
    }
    if (examples.size() > 1) {
      Part largest = Collections.max(parts, Comparator.comparingLong(Part::bytes));
      String ending = String.valueOf(largest.path().getFileName()).replaceFirst(".*\\.", "*.");
      throw new UsageException(
          "%s has files of several formats, such as %s; name those to import with a pattern such as %s"
              .formatted(
                  folder,
                  examples.values().stream()
                      .map(Path::toString)
                      .collect(Collectors.joining(" and ")),
                  ShellWords.quoted(folder.resolve("**").resolve(ending).toString())));
    }
  }

  /** The fields below the root, and those that lead to it without a gap. */
  private static List<String> folders(Found found) {
    Path root = absolute(found.root());
    List<String> folders = new ArrayList<>();
    for (Path folder = absolute(found.file()).getParent();
        folder != null;
        folder = folder.getParent()) {
      if (FolderFields.isField(folder)) {
        folders.addFirst(String.valueOf(folder.getFileName()));
      } else if (root.startsWith(folder)) {
        break;
      }
    }
    return folders;
  }

  /** The part of a path before its first wildcard. */
  private static Path root(Path pattern) {
    Path root = pattern;
    while (WILDCARD.matcher(root.toString()).find() && !Files.exists(root)) {
      root = parent(root);
    }
    return root;
  }

  /** The folder above all arguments that is no field. */
  private static Path common(List<Path> arguments) {
    Path common = absolute(root(arguments.getFirst()));
    for (Path argument : arguments) {
      while (common.getParent() != null
          && (!absolute(argument).startsWith(common)
              || !Files.isDirectory(common)
              || FolderFields.isField(common))) {
        common = common.getParent();
      }
    }
    return common;
  }

  private static Path parent(Path file) {
    return Objects.requireNonNullElse(file.getParent(), Path.of(""));
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  public List<Path> paths() {
    return parts.stream().map(Part::path).toList();
  }

  public long bytes() {
    return parts.stream().mapToLong(Part::bytes).sum();
  }
}
