package io.vecraft.program.cli.arguments;

import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;

/**
 * Refuses arguments, variables and paths that did not arrive as they were typed. The JVM decodes
 * them with the character set of the locale and replaces the bytes that do not fit, so that a
 * filter would match other records, and a path would name another file.
 */
public final class TypedText {
  private static final char REPLACEMENT = '\uFFFD';
  private static final Path ARGUMENT_BYTES = Path.of("/proc/self/cmdline");

  private TypedText() {}

  /** Throws a {@link UsageException} that names the first argument that was changed. */
  public static void requireIntact(String[] arguments) {
    for (String argument : arguments) {
      if (isChanged(argument) && !allArgumentsDecode()) {
        throw new UsageException(refusal("the argument '" + argument + "'"));
      }
    }
  }

  static boolean isChanged(String text) {
    return text.indexOf(REPLACEMENT) >= 0;
  }

  /** Converts an argument to a path. The JVM resolves relative ones by the decoded name. */
  public static Path path(String text) {
    Path path = Path.of(text);
    String current = System.getProperty("user.dir", "");
    if (!path.isAbsolute() && isChanged(current)) {
      throw new TypeConversionException(refusal("the name of the current directory " + current));
    }
    return path;
  }

  /** The message about a text that was changed. */
  static String refusal(String subject) {
    return ("%s is not valid %s, the character set in use with %s; pass it as UTF-8, and set LC_ALL"
            + " to a UTF-8 locale that 'locale -a' lists")
        .formatted(subject, charset(), locale());
  }

  /** Stored ids may contain the replacement character, so it can also be typed on purpose. */
  private static boolean allArgumentsDecode() {
    try {
      charset().newDecoder().decode(ByteBuffer.wrap(Files.readAllBytes(ARGUMENT_BYTES)));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static Charset charset() {
    return Charset.forName(System.getProperty("sun.jnu.encoding", ""), Charset.defaultCharset());
  }

  /** The caller's locale; the launcher passes it in a property when it sets another one. */
  private static String locale() {
    return Stream.of(
            System.getProperty("vecraft.locale"),
            System.getenv("LC_ALL"),
            System.getenv("LC_CTYPE"),
            System.getenv("LANG"))
        .filter(name -> name != null && !name.isEmpty())
        .findFirst()
        .map(name -> "the locale " + name)
        .orElse("the locale C");
  }
}
