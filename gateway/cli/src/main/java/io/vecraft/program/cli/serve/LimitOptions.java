package io.vecraft.program.cli.serve;

import io.vecraft.edge.limits.ConfigurableLimit;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.arguments.Defaults;
import io.vecraft.program.failure.UsageException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A flag for every limit, so that none is forgotten. */
public final class LimitOptions {
  private static final long CLUSTER_RECORD_BYTES = 16 << 20;

  private LimitOptions() {}

  /** Adds the flags of these limits to a command. */
  public static void add(CommandSpec spec, Collection<Limit> edge, Collection<EngineLimit> engine) {
    ArgGroupSpec.Builder group =
        ArgGroupSpec.builder().exclusive(false).validate(false).heading("%nLimits:%n").order(100);
    edge.forEach(l -> group.addArg(flag(l)));
    engine.forEach(l -> group.addArg(flag(l)));
    spec.addArgGroup(group.build());
  }

  private static OptionSpec flag(ConfigurableLimit limit) {
    return OptionSpec.builder("--" + limit.flag())
        .paramLabel("N")
        .type(Long.class)
        .description(limit.help() + ". Default: " + limit.byDefault() + ".")
        .build();
  }

  /** The limits of the edge as the command line sets them. */
  public static Limits edge(CommandSpec spec) {
    return Limits.defaults().with(changes(spec, Limit.class));
  }

  /** The same in a cluster, whose journal takes smaller records. */
  public static Limits edgeOfCluster(CommandSpec spec) {
    return Limits.defaults()
        .with(Limit.PASSAGE_BYTES, CLUSTER_RECORD_BYTES)
        .with(changes(spec, Limit.class));
  }

  /** The other limits that the command line sets. */
  public static Map<EngineLimit, Long> engine(CommandSpec spec) {
    return changes(spec, EngineLimit.class);
  }

  private static <L extends Enum<L> & ConfigurableLimit> Map<L, Long> changes(
      CommandSpec spec, Class<L> limits) {
    Map<L, Long> changes = new EnumMap<>(limits);
    for (L limit : EnumSet.allOf(limits)) {
      Long value = value(spec, limit.flag());
      if (value != null) {
        changes.put(limit, value);
      }
    }
    return changes;
  }

  private static @Nullable Long value(CommandSpec spec, String flag) {
    OptionSpec option = spec.findOption("--" + flag);
    if (option == null) {
      return null;
    }
    Long given = option.getValue();
    // Picocli applies no defaults to a group of which no flag is given.
    if (given != null || !(spec.defaultValueProvider() instanceof Defaults defaults)) {
      return given;
    }
    String text = defaults.defaultValue(option);
    try {
      return text == null ? null : Long.valueOf(text.strip());
    } catch (NumberFormatException e) {
      throw new UsageException("%s is '%s'; a whole number is needed".formatted(flag, text));
    }
  }

  /** All limits, for a process that has everything. */
  public static void addAll(CommandSpec spec) {
    add(spec, List.of(Limit.values()), List.of(EngineLimit.values()));
  }
}
