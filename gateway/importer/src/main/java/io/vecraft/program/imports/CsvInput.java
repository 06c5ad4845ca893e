package io.vecraft.program.imports;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Values separated by commas, semicolons, tabs or another character. */
final class CsvInput implements TableInput {
  private static final int SAMPLE_CHARS = 1 << 17;
  private static final int SAMPLE_ROWS = 100;
  private static final String SEPARATORS = ",;\t|";
  private static final String HINT = "sep=";

  private final Path file;
  private final TextFile text;
  private final char separator;
  private final boolean padded;
  private final List<String> notices = new ArrayList<>();

  CsvInput(Path file, ImportOptions options) throws IOException {
    this.file = file;
    this.text = new TextFile(file, options, true);
    text.notice().ifPresent(notices::add);
    String sample = sample();
    boolean tabbed = file.getFileName().toString().toLowerCase(Locale.ROOT).contains(".tsv");
    char usual = tabbed ? '\t' : ',';
    this.separator = options.separator().orElseGet(() -> find(sample, usual, options));
    if (separator != usual && options.separator().isEmpty()) {
      notices.add("Columns are separated by %s.".formatted(named(separator)));
    }
    this.padded = isPadded(sample, separator);
  }

  private String sample() throws IOException {
    CharBuffer chars = CharBuffer.allocate(SAMPLE_CHARS);
    try (Reader reader = text.open()) {
      while (chars.hasRemaining() && reader.read(chars) >= 0) {}
    }
    return chars.flip().toString();
  }

  /**
   * The separator whose columns have the names that are looked for, then the one that divides most
   * rows into equally many cells, then the one that makes most columns.
   */
  private static char find(String sample, char usual, ImportOptions options) {
    if (sample.length() > HINT.length()
        && sample.substring(0, HINT.length()).equalsIgnoreCase(HINT)) {
      return sample.charAt(HINT.length());
    }
    char best = usual;
    double bestScore = 0;
    for (char candidate : (usual + SEPARATORS).toCharArray()) {
      double score = score(sample(sample, candidate), options);
      if (score > bestScore) {
        best = candidate;
        bestScore = score;
      }
    }
    return best;
  }

  private static double score(List<Row> rows, ImportOptions options) {
    if (rows.isEmpty()) {
      return 0;
    }
    TableHeader header = TableHeader.find(rows, options);
    int width = header.names().size();
    List<Row> below = rows.stream().filter(header::isAbove).toList();
    long even = below.stream().filter(row -> row.cells().size() == width).count();
    double evenness = below.isEmpty() ? 1 : (double) even / below.size();
    return (header.isKnown() ? 100 : 0)
        + 10 * evenness * (width > 1 ? 1 : 0.5)
        + Math.min(width, 1000) / 1000.0;
  }

  /** The rows at the start of the text that can be read with a separator. */
  private static List<Row> sample(String sample, char separator) {
    List<Row> rows = new ArrayList<>();
    try (CsvReader<CsvRecord> csv = reader(new StringReader(sample), separator)) {
      for (CsvRecord csvRecord : csv) {
        rows.add(new Row(csvRecord.getStartingLineNumber(), csvRecord.getFields(), Marks.NONE));
        if (rows.size() == SAMPLE_ROWS) {
          return rows;
        }
      }
    } catch (IOException | CsvParseException e) {
      return rows;
    }
    if (sample.length() == SAMPLE_CHARS && rows.size() > 1) {
      rows.removeLast();
    }
    return rows;
  }

  /** Whether a blank follows every separator of the first row: it belongs to no value then. */
  private static boolean isPadded(String sample, char separator) {
    return sample(sample, separator).stream()
        .filter(row -> row.cells().size() > 1 && !row.isBlank())
        .findFirst()
        .map(row -> row.cells().stream().skip(1).allMatch(cell -> cell.startsWith(" ")))
        .orElse(false);
  }

  private static CsvReader<CsvRecord> reader(Reader text, char separator) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .trimWhitespacesAroundQuotes(true)
        .allowExtraFields(true)
        .allowMissingFields(true)
        .allowUnclosedQuote(false)
        .skipEmptyLines(true)
        .ofCsvRecord(text);
  }

  @Override
  public Rows open() throws IOException {
    return new Lines(reader(text.open(), separator));
  }

  /** One pass over the file. */
  private final class Lines implements Rows {
    private final CsvReader<CsvRecord> csv;
    private final CloseableIterator<CsvRecord> rows;
    private long line;

    Lines(CsvReader<CsvRecord> csv) {
      this.csv = csv;
      this.rows = csv.iterator();
    }

    @Override
    public Optional<Row> next() throws IOException {
      CsvRecord csvRecord;
      try {
        if (!rows.hasNext()) {
          return Optional.empty();
        }
        csvRecord = rows.next();
      } catch (CsvParseException e) {
        throw new ImportException(fault(e), e);
      } catch (UncheckedIOException e) {
        if (e.getCause() instanceof CharacterCodingException) {
          throw new ImportException(
              file + ": the text after line " + line + " is not of the given encoding", e);
        }
        throw e.getCause() == null ? new IOException(e) : e.getCause();
      }
      line = csvRecord.getStartingLineNumber();
      List<String> cells = csvRecord.getFields();
      return Optional.of(
          new Row(line, padded ? cells.stream().map(String::strip).toList() : cells, Marks.NONE));
    }

    private String fault(CsvParseException e) {
      if (e.getCause() instanceof CharacterCodingException) {
        return file + ": the text after line " + line + " is not of the given encoding";
      }
      if (String.valueOf(e.getMessage()).contains("maximum")) {
        return "%s: the row after line %d has more than 16,384 values, or one of more than 16 million characters; a closing quotation mark may be missing"
            .formatted(file, line);
      }
      return file
          + ": the row after line "
          + line
          + " has a quotation mark that is not closed, or text after the closing one; inside a"
          + " value it is written twice (\"\")";
    }

    @Override
    public void close() throws IOException {
      csv.close();
    }
  }

  @Override
  public double fraction() {
    return text.fraction();
  }

  @Override
  public Place place(long number) {
    return Place.line(number);
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public boolean isCommaSeparated() {
    return separator == ',';
  }

  @Override
  public boolean isTabSeparated() {
    return separator == '\t';
  }

  @Override
  public boolean hasEvenRows() {
    return true;
  }

  @Override
  public List<String> notices() {
    return notices;
  }

  private static String named(char separator) {
    return switch (separator) {
      case '\t' -> "tabs";
      case ';' -> "semicolons";
      case ',' -> "commas";
      case '|' -> "vertical bars";
      default -> "'" + separator + "'";
    };
  }

  @Override
  public void close() {
    // Each pass closes its own reader.
  }
}
