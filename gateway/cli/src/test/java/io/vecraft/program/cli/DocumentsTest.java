package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The pages name only what is there: files that are linked to, and commands that are run. */
class DocumentsTest {
  private static final Path ROOT = root();
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#]+)(?:#[^)]*)?\\)");
  private static final Pattern ANCHOR = Pattern.compile("\\]\\(([^):#]+\\.md)?#([^)]+)\\)");
  private static final Pattern COMMAND = Pattern.compile("\\./vecraft ([a-z][a-z-]*)");

  private static final Pattern WORD = Pattern.compile("('[^']*'|\"[^\"]*\"|[^\\s'\"])+");

  private static final Set<String> OF_THE_PROGRAM = Vecraft.commandLine().getSubcommands().keySet();

  /** What the launcher does itself, and the parts of its own that it tests. */
  private static final Set<String> OF_THE_LAUNCHER =
      Set.of(
          "build",
          "image",
          "java-home",
          "package",
          "test",
          "test-crash",
          "test-everything",
          "test-faults",
          "test-kubernetes");

  static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(
              Stream.of(ROOT.resolve("README.md"), ROOT.resolve("CONTRIBUTING.md")),
              docs.filter(p -> p.toString().endsWith(".md")).sorted())
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everyLinkLeadsToAFile(Path page) throws IOException {
    Set<String> broken = new TreeSet<>();
    LINK.matcher(Files.readString(page))
        .results()
        .map(found -> found.group(1))
        .filter(target -> !target.contains("://"))
        .filter(target -> !Files.exists(page.resolveSibling(target)))
        .forEach(broken::add);
    assertThat(broken).as("broken links of " + page.getFileName()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everyAnchorLeadsToAHeading(Path page) throws IOException {
    Set<String> broken = new TreeSet<>();
    for (MatchResult link : ANCHOR.matcher(Files.readString(page)).results().toList()) {
      Path target = link.group(1) == null ? page : page.resolveSibling(link.group(1));
      if (!anchors(target).contains(link.group(2))) {
        broken.add(target.getFileName() + "#" + link.group(2));
      }
    }
    assertThat(broken).as("broken anchors of " + page.getFileName()).isEmpty();
  }

  /** The anchors that GitHub gives to the headings of a page. */
  private static List<String> anchors(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.substring(line.indexOf(' ') + 1).toLowerCase(Locale.ROOT))
        .map(title -> title.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everyCommandExists(Path page) throws IOException {
    Set<String> known = new TreeSet<>(OF_THE_PROGRAM);
    known.addAll(OF_THE_LAUNCHER);
    Set<String> named = new TreeSet<>();
    COMMAND.matcher(Files.readString(page)).results().map(MatchResult::group).forEach(named::add);
    named.removeIf(command -> known.contains(command.substring("./vecraft ".length())));
    assertThat(named).as("unknown commands in " + page.getFileName()).isEmpty();
  }

  /** Lines of code blocks that run the program, as a shell splits them. */
  @ParameterizedTest
  @MethodSource("pages")
  void everyCommandLineIsUnderstood(Path page) throws IOException {
    String text = Files.readString(page).replaceAll("\\\\\n\\s*", " ");
    for (String line : commands(text)) {
      List<String> words =
          WORD.matcher(line)
              .results()
              .map(MatchResult::group)
              .takeWhile(word -> !word.matches("[#&|>].*"))
              .map(word -> word.replaceAll("['\"]", ""))
              .map(word -> word.equals("VERSION") ? "942810413465600003" : word)
              .skip(1)
              .toList();
      if (!OF_THE_LAUNCHER.contains(words.getFirst())) {
        String[] arguments = words.toArray(String[]::new);
        assertThatCode(() -> Vecraft.commandLineFor(arguments).parseArgs(arguments))
            .as(line)
            .doesNotThrowAnyException();
      }
    }
  }

  /** All but synopses, which have optional parts in brackets. */
  private static List<String> commands(String text) {
    return text.lines().filter(l -> l.startsWith("./vecraft ") && !l.contains(" [")).toList();
  }

  @Test
  void everyModuleIsOnTheCodeMapAndEveryPackageIsDescribed() throws IOException {
    String map = Files.readString(ROOT.resolve("docs/development/code-map.md"));
    Set<String> absent = new TreeSet<>();
    for (String top : List.of("journal", "dataplane", "gateway", "crds", "operator")) {
      files(ROOT.resolve(top).toFile())
          .filter(f -> f.toString().contains("/src/main/java/") && f.toString().endsWith(".java"))
          .map(f -> ROOT.relativize(f.getParent()).toString())
          .filter(directory ->
              !map.contains("(../../" + directory.replaceFirst("/src/main/java/.*", "/"))
                  || !Files.exists(ROOT.resolve(directory).resolve("package-info.java")))
          .forEach(absent::add);
    }
    assertThat(absent)
        .as("packages without a description, or whose module the map lacks")
        .isEmpty();
  }

  /** Other suites rename and delete files meanwhile, at which {@link Files#walk} fails. */
  private static Stream<Path> files(File file) {
    File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    return children == null
        ? Stream.of(file.toPath())
        : Stream.of(children).flatMap(DocumentsTest::files);
  }

  private static Path root() {
    Path module = Path.of("").toAbsolutePath();
    for (Path at = module; at != null; at = at.getParent()) {
      if (Files.isExecutable(at.resolve("vecraft"))) {
        return at;
      }
    }
    throw new UncheckedIOException(new IOException("no launcher above " + module));
  }
}
