package io.vecraft.program.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates docs/reference/cli-reference.md from the commands; {@code -Dvecraft.update=true} writes
 * it.
 */
class CommandReferenceTest {
  private static final Path PAGE = Path.of("../../docs/reference/cli-reference.md");
  private static final String INTRODUCTION =
      """
      # Command line reference

      Generated from the program's commands: change those, then run `CommandReferenceTest` with `-Dvecraft.update=true`.
      [Command line](cli.md) is the guide. Every command has `--help`.
      """;

  /** The options of a mixin are listed once if it has so many and several commands use it. */
  private static final int SHARED_OPTIONS_MIN = 4;

  private final List<CommandSpec> commands = below(Vecraft.commandLine().getCommandSpec()).toList();
  private final Map<String, List<OptionSpec>> shared = new LinkedHashMap<>();

  @Test
  void thePageIsCurrent() throws IOException {
    String page = page();
    if (Boolean.getBoolean("vecraft.update")) {
      Files.writeString(PAGE, page);
    }
    assertThat(PAGE)
        .as("run this test with -Dvecraft.update=true and commit what it writes")
        .hasContent(page);
  }

  private static Stream<CommandSpec> below(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(command -> command.getCommandSpec())
        .filter(command -> !command.helpCommand() && !command.usageMessage().hidden())
        .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
  }

  private String page() {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    page.append("\n| command | does |\n|---|---|\n");
    for (CommandSpec command : commands) {
      if (!name(command).contains(" ")) {
        String firstSentence = text(command.usageMessage().description()).split("(?<=\\.) ")[0];
        page.append("| %s | %s |\n".formatted(link(name(command)), firstSentence));
      }
    }
    commands.forEach(command -> page.append(section(command)));
    page.append("\n## Options of several commands\n");
    shared.forEach((title, options) -> page.append("\n### " + title + "\n" + table(options)));
    return page.toString();
  }

  private String section(CommandSpec command) {
    List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
    own.addAll(command.options());
    List<String> others = new ArrayList<>();
    for (CommandSpec mixin : command.mixins().values()) {
      if (mixin.options().size() >= SHARED_OPTIONS_MIN && users(mixin) > 1) {
        shared.putIfAbsent(title(mixin), mixin.options());
        own.removeAll(mixin.options());
        others.add(link(title(mixin).toLowerCase(Locale.ROOT)));
      }
    }
    List<OptionSpec> limits = command.options().stream().filter(o -> isLimit(o)).toList();
    own.removeAll(limits);
    if (!limits.isEmpty()) {
      others.add("the flags of its [limits](limits.md)");
    }
    String name = name(command);
    String parameters =
        command.positionalParameters().stream().map(p -> " " + label(p)).collect(joining());
    return "\n%s %s\n\n%s\n".formatted(name.contains(" ") ? "###" : "##", name, about(command))
        + (parameters.isEmpty() ? "" : "\n`vecraft " + name + parameters + "`\n")
        + table(own)
        + (others.isEmpty() ? "" : "\nAlso takes " + String.join(", ", others) + ".\n");
  }

  private static String about(CommandSpec command) {
    return text(command.usageMessage().description())
        + Stream.of(command.aliases()).map(a -> " Also named `" + a + "`.").collect(joining());
  }

  private static boolean isLimit(OptionSpec option) {
    return option.group() != null && String.valueOf(option.group().heading()).contains("Limits");
  }

  private long users(CommandSpec mixin) {
    return commands.stream()
        .flatMap(command -> command.mixins().values().stream())
        .filter(other -> title(other).equals(title(mixin)))
        .count();
  }

  /** The class {@code NodeOptions} becomes "Node options". */
  private static String title(CommandSpec mixin) {
    String name = mixin.userObject().getClass().getSimpleName().replaceAll("Options$", "");
    return name.charAt(0)
        + name.substring(1).replaceAll("[A-Z]", " $0").toLowerCase(Locale.ROOT)
        + " options";
  }

  private static String table(List<? extends ArgSpec> arguments) {
    String rows =
        arguments.stream()
            .filter(a -> !a.hidden())
            .filter(a -> !(a instanceof OptionSpec o && (o.usageHelp() || o.versionHelp())))
            .map(a ->
                "| `%s` | %s%s |\n"
                    .formatted(
                        label(a).replace("|", "\\|"),
                        a.isOption() && a.required() && a.group() == null ? "Required. " : "",
                        text(a.description())))
            .collect(joining());
    return rows.isEmpty() ? "" : "\n| argument | meaning |\n|---|---|\n" + rows;
  }

  private static String label(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      return String.join(", ", option.names())
          + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
    }
    PositionalParamSpec parameter = (PositionalParamSpec) argument;
    String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
    return parameter.arity().min() == 0 ? "[" + label + "]" : label;
  }

  /** Help texts are format strings; names of options become code. */
  private static String text(String[] lines) {
    return String.join(" ", lines)
        .replace("%n", " ")
        .replace("%%", "%")
        .replaceAll("\\s+", " ")
        .strip()
        .replaceAll("[|<*]", "\\\\$0")
        .replaceAll("(?<![\\w`-])--[a-z][a-z0-9-]*", "`$0`");
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("vecraft ".length());
  }

  private static String link(String heading) {
    return "[" + heading + "](#" + heading.replace(' ', '-') + ")";
  }
}
