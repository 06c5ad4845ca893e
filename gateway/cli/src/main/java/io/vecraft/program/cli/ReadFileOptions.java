package io.vecraft.program.cli;

import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.ImportFormat;
import io.vecraft.program.imports.ImportOptions;
import io.vecraft.program.imports.engine.ImportFile;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.UnsupportedCharsetException;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How {@code import} reads its file. */
final class ReadFileOptions {
  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "${COMPLETION-CANDIDATES}. Default: by its content and name.")
  Optional<ImportFormat> format = Optional.empty();

  @Option(
      names = "--id-field",
      defaultValue = "id",
      paramLabel = "FIELD",
      description = "Field or column of the id; without one, ids are row numbers. Default: id.")
  String idField = "id";

  @Option(
      names = "--vector-field",
      defaultValue = "vector",
      paramLabel = "FIELD",
      description = "Field or column of the vector. Default: vector.")
  String vectorField = "vector";

  @Option(
      names = "--text-field",
      defaultValue = "text",
      paramLabel = "FIELD",
      description = "Field or column of a text to make the vector of. Default: text.")
  String textField = "text";

  @Option(
      names = "--id-prefix",
      defaultValue = "",
      paramLabel = "TEXT",
      description = "Put before row numbers that become ids.")
  String idPrefix = "";

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "Encoding of a text file, such as windows-1252. Default: found by its byte-order mark"
              + " and content.")
  Optional<String> encoding = Optional.empty();

  @Option(
      names = "--separator",
      paramLabel = "CHARACTER",
      description = "Between the columns of a text file; tab for tabs. Default: found in it.")
  Optional<String> separator = Optional.empty();

  @Option(
      names = "--date-format",
      paramLabel = "PATTERN",
      description =
          "Form of dates in fields declared datetime, such as dd.MM.yyyy or MM/dd/yyyy. Default:"
              + " 2024-03-01, with a time or without.")
  Optional<String> dateFormat = Optional.empty();

  @Option(
      names = "--skip-empty",
      description = "Leave out records that have neither a vector nor a text.")
  boolean skipEmpty;

  @Option(
      names = "--limit",
      defaultValue = "9223372036854775807",
      hideParamSyntax = true,
      paramLabel = "N",
      description = "Only the first N records.")
  long limit = Long.MAX_VALUE;

  /** The file as these options read it. */
  ImportFile of(Path file) {
    return new ImportFile(file, format, options(), limit);
  }

  private ImportOptions options() {
    return new ImportOptions(
        idField,
        vectorField,
        textField.isEmpty() ? Optional.empty() : Optional.of(textField),
        idPrefix,
        Map.of(),
        encoding.map(ReadFileOptions::charset),
        separator.map(ReadFileOptions::separator),
        dateFormat.map(ReadFileOptions::dateFormat),
        skipEmpty);
  }

  private static Charset charset(String name) {
    try {
      return Charset.forName(name);
    } catch (IllegalCharsetNameException | UnsupportedCharsetException e) {
      throw new UsageException(
          "--encoding " + name + " is unknown; usual are utf-8, utf-16, windows-1252, iso-8859-2");
    }
  }

  private static DateTimeFormatter dateFormat(String pattern) {
    try {
      // Strict formats know the year as u; y is the year of an era.
      return DateTimeFormatter.ofPattern(pattern.replace('y', 'u'), Locale.ENGLISH)
          .withResolverStyle(ResolverStyle.STRICT);
    } catch (IllegalArgumentException e) {
      throw new UsageException(
          "--date-format '"
              + pattern
              + "': it needs letters such as dd.MM.yyyy or yyyy/MM/dd HH:mm");
    }
  }

  private static char separator(String text) {
    if (text.equalsIgnoreCase("tab") || text.equals("\\t")) {
      return '\t';
    }
    if (text.length() != 1 || Character.isLetterOrDigit(text.charAt(0)) || text.equals("\"")) {
      throw new UsageException(
          "--separator '" + text + "': it needs one character such as , ; | or tab");
    }
    return text.charAt(0);
  }
}
