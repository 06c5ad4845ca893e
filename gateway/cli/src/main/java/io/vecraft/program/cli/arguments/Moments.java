package io.vecraft.program.cli.arguments;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.StampText;
import java.util.function.LongSupplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Options that take a moment. They are read once, so that "10 minutes ago" is the same moment in
 * every call of a command.
 */
public final class Moments {
  public static final String HELP =
      "A version, or a time such as 2026-01-31T12:00:00Z, '2026-01-31 13:00 +01:00' or '10 minutes"
          + " ago'.";

  private Moments() {}

  /** The first timestamp of a moment, for the beginning of a range. */
  public static final class First implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return converted(() -> StampText.before(text, "") + 1);
    }
  }

  /** The last timestamp of a moment. */
  public static final class Last implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return converted(() -> StampText.parse(text, ""));
    }
  }

  private static long converted(LongSupplier stamp) {
    try {
      return stamp.getAsLong();
    } catch (VecraftException e) {
      throw new TypeConversionException(e.reason());
    }
  }
}
