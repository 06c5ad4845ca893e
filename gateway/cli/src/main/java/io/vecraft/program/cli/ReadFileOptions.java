package io.vecraft.program.cli;

import io.vecraft.program.cli.arguments.TypedText;
import io.vecraft.program.failure.PythonText;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.ImportFormat;
import io.vecraft.program.imports.ImportOptions;
import io.vecraft.program.imports.InputFiles;
import io.vecraft.program.imports.TargetShape;
import io.vecraft.program.imports.engine.ImportFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.UnsupportedCharsetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** How {@code import} reads its files. */
final class ReadFileOptions {
  private static final Pattern ADDRESS = Pattern.compile("[A-Za-z][A-Za-z0-9+]*://");

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "${COMPLETION-CANDIDATES}. Default: by its content and name.")
  Optional<ImportFormat> format = Optional.empty();

  @Option(
      names = "--id-field",
      defaultValue = "id",
      paramLabel = "FIELD",
      description =
          "Field or column of the id, or its path, such as doc._id; without one, ids are row numbers. Default: id.")
  String idField = "id";

  @Option(
      names = "--vector-field",
      defaultValue = "vector",
      paramLabel = "FIELD",
      description =
          "Field or column of the vector, or its path, such as data[0].embedding. Default: vector.")
  String vectorField = "vector";

  @Option(
      names = "--text-field",
      defaultValue = "text",
      paramLabel = "FIELD",
      description = "Field or column of a text to make the vector of, or its path. Default: text.")
  String textField = "text";

  @Option(
      names = "--metadata-field",
      paramLabel = "FIELD",
      description =
          "Field or column with an object or JSON text whose fields become metadata, or its path. Default: metadata, payload or $$meta.")
  Optional<String> metadataField = Optional.empty();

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
      description =
          "Leave out records that have neither a vector nor a text that can be embedded or searched.")
  boolean skipEmpty;

  @Option(
      names = "--skip-bad-rows",
      description = "Leave out rows that cannot be read or that the server refuses, and list them.")
  boolean skipBadRows;

  @Option(
      names = "--limit",
      defaultValue = "9223372036854775807",
      hideParamSyntax = true,
      paramLabel = "N",
      description = "Only the first N records.")
  long limit = Long.MAX_VALUE;

  /** The files that the arguments name, as these options read them. */
  ImportFile of(List<String> arguments) throws IOException {
    for (String argument : arguments) {
      if (ADDRESS.matcher(argument).lookingAt() && !Files.exists(Path.of(argument))) {
        throw new UsageException(
            "import reads local files; copy them here, or upload them in Python: collection.upload(pyarrow.dataset.dataset(%s, partitioning='hive'))"
                .formatted(PythonText.quoted(argument)));
      }
    }
    ImportOptions options = options();
    return new ImportFile(
        InputFiles.find(arguments.stream().map(TypedText::path).toList(), format), options, limit);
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
        skipEmpty,
        metadataField,
        skipBadRows,
        TargetShape.PLAIN);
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
