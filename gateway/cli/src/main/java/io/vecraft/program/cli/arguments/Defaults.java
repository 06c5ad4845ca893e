package io.vecraft.program.cli.arguments;

import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Where an option that is not on the command line comes from: the environment, as {@code VECRAFT_}
 * and its name in capitals ({@code --etcd-user}: {@code VECRAFT_ETCD_USER}), else the file that
 * {@code --config} or {@code VECRAFT_CONFIG} names, a line {@code etcd-user=...} each.
 */
public final class Defaults implements IDefaultValueProvider {
  private static final String FLAG = "--config";
  private static final String PREFIX = "VECRAFT_";

  /** Kubernetes sets VECRAFT_PORT to such a value in the Pods next to a Service called vecraft. */
  private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://.*");

  private record Setting(String value, String source) {}

  private final List<String> arguments;
  private final Map<String, String> environment;
  private final String fileName;
  private final Properties file;

  private Defaults(
      List<String> arguments, Map<String, String> environment, String fileName, Properties file) {
    this.arguments = arguments;
    this.environment = environment;
    this.fileName = fileName;
    this.file = file;
  }

  /**
   * Reads the file that the arguments or the environment name, if any.
   *
   * @throws UsageException when it cannot be read, or a variable did not arrive as it was set
   */
  public static Defaults of(String[] arguments, Map<String, String> environment) {
    environment.forEach((variable, value) -> {
      if (variable.startsWith(PREFIX) && TypedText.isChanged(value)) {
        throw new UsageException(TypedText.refusal("the environment variable " + variable));
      }
    });
    var properties = new Properties();
    Optional<String> name =
        named(arguments).or(() -> Optional.ofNullable(environment.get("VECRAFT_CONFIG")));
    if (name.isPresent()) {
      try (Reader reader = Files.newBufferedReader(Path.of(name.get()))) {
        properties.load(reader);
      } catch (IOException | IllegalArgumentException e) {
        throw new UsageException("the configuration " + name.get() + " cannot be read: " + e);
      }
    }
    return new Defaults(List.of(arguments), environment, name.orElse(""), properties);
  }

  private static Optional<String> named(String[] arguments) {
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].startsWith(FLAG + "=")) {
        return Optional.of(arguments[i].substring(FLAG.length() + 1));
      }
      if (arguments[i].equals(FLAG) && i + 1 < arguments.length) {
        return Optional.of(arguments[i + 1]);
      }
    }
    return Optional.empty();
  }

  /**
   * Refuses a file with a setting that no command has.
   *
   * @param programs ever larger sets of commands; each is built only while a setting is unknown
   * @throws UsageException that names it
   */
  public void requireKnown(List<Supplier<CommandLine>> programs) {
    var unknown = new TreeSet<>(file.stringPropertyNames());
    for (int i = 0; i < programs.size() && !unknown.isEmpty(); i++) {
      for (CommandLine command : programs.get(i).get().getSubcommands().values()) {
        unknown.removeIf(name -> command.getCommandSpec().findOption("--" + name) != null);
      }
    }
    if (!unknown.isEmpty()) {
      throw new UsageException(
          "the configuration sets '" + unknown.first() + "', which no command has");
    }
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return null;
    }
    // Picocli replaces variables in a default, but those of a command belong to its shell.
    boolean isCommand = option.longestName().equals("--token-command");
    return setting(option)
        .map(setting -> isCommand ? setting.value().replace("$", "$$") : setting.value())
        .orElse(null);
  }

  /**
   * A message about wrong usage, and a line for each option in it whose value the user did not
   * type.
   */
  public static String withSources(String message, CommandLine command) {
    if (!(command.getDefaultValueProvider() instanceof Defaults defaults)) {
      return message;
    }
    var text = new StringBuilder(message);
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (mentions(message, option) && !defaults.isTyped(option)) {
        defaults
            .setting(option)
            .ifPresent(setting ->
                text.append(
                    "\n%s is set by %s.".formatted(option.longestName(), setting.source())));
      }
    }
    return text.toString();
  }

  private static boolean mentions(String message, OptionSpec option) {
    String name = Pattern.quote(option.longestName().replaceFirst("^--", ""));
    return Pattern.compile("(?<![\\w-])(--)?" + name + "(?![\\w-])").matcher(message).find();
  }

  private boolean isTyped(OptionSpec option) {
    return Stream.of(option.names())
        .anyMatch(name -> arguments.stream().anyMatch(a -> (a + "=").startsWith(name + "=")));
  }

  private Optional<Setting> setting(OptionSpec option) {
    if (!option.longestName().startsWith("--")) {
      return Optional.empty();
    }
    String name = option.longestName().substring(2);
    String variable = PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
    return Optional.ofNullable(environment.get(variable))
        .filter(value -> !(variable.endsWith("_PORT") && SERVICE_LINK.matcher(value).matches()))
        .map(value -> new Setting(value, "the environment variable " + variable))
        .or(() ->
            Optional.ofNullable(file.getProperty(name))
                .map(value -> new Setting(value, "the configuration " + fileName)));
  }
}
