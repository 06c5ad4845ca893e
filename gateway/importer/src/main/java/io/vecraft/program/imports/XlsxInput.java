package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.ExcelReaderException;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;

/**
 * A sheet of a spreadsheet: the first that has a column that is looked for, or else the first with
 * anything in it. Its cells have types: digits that were typed as text stay text.
 */
final class XlsxInput implements TableInput {
  /** Texts of a workbook are held in memory while it is read. */
  private static final long TEXT_BYTES_MAX = 1L << 30;

  private static final int SAMPLE_ROWS = 30;

  private final Path file;
  private final ReadableWorkbook workbook;
  private final Sheet sheet;
  private final List<String> notices = new ArrayList<>();
  private long rowsMax = -1;
  private volatile long row;

  XlsxInput(Path file, ImportOptions options) throws IOException {
    this.file = file;
    boolean formats = hasFormats(file);
    try {
      workbook = new ReadableWorkbook(file.toFile(), new ReadingOptions(formats, false));
    } catch (ExcelReaderException e) {
      throw new ImportException(file + " is not a whole .xlsx file", e);
    }
    try {
      List<Sheet> sheets =
          workbook.getSheets().filter(s -> s.getVisibility() == SheetVisibility.VISIBLE).toList();
      sheet = choose(sheets, options);
      if (sheets.size() > 1) {
        notices.add(
            "Sheet %s is read, the other %d are not."
                .formatted(sheet.getName(), sheets.size() - 1));
      }
    } catch (IOException | RuntimeException e) {
      workbook.close();
      throw e;
    }
  }

  /**
   * Whether the workbook has formats, which tell dates from numbers.
   *
   * @throws ImportException when its texts would take too much memory
   */
  private static boolean hasFormats(Path file) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      long texts =
          zip.stream()
              .filter(entry -> entry.getName().endsWith("sharedStrings.xml"))
              .mapToLong(entry -> entry.getSize())
              .sum();
      if (texts > TEXT_BYTES_MAX) {
        throw new ImportException(
            "%s has %d MB of text, more than %d MB: save it as CSV UTF-8"
                .formatted(file, texts >> 20, TEXT_BYTES_MAX >> 20));
      }
      return zip.stream().anyMatch(entry -> entry.getName().endsWith("styles.xml"));
    }
  }

  private Sheet choose(List<Sheet> sheets, ImportOptions options) throws IOException {
    Optional<Sheet> any = Optional.empty();
    for (Sheet candidate : sheets) {
      List<Row> first = new ArrayList<>();
      try (Rows rows = new SheetRows(candidate)) {
        Optional<Row> next = rows.next();
        while (next.isPresent() && first.size() < SAMPLE_ROWS) {
          if (!next.get().isBlank()) {
            first.add(next.get());
          }
          next = rows.next();
        }
      }
      if (!first.isEmpty() && TableHeader.find(first, options).isKnown()) {
        return candidate;
      }
      any = any.isEmpty() && !first.isEmpty() ? Optional.of(candidate) : any;
    }
    return any.or(() -> sheets.stream().findFirst())
        .orElseThrow(() -> new ImportException(file + " has no visible sheet"));
  }

  private long count() {
    try (Stream<org.dhatim.fastexcel.reader.Row> rows = sheet.openStream()) {
      return rows.count();
    } catch (IOException e) {
      throw ImportException.unreadable(file, "", e);
    }
  }

  @Override
  public Rows open() throws IOException {
    row = 0;
    return new SheetRows(sheet);
  }

  /** One pass over a sheet. */
  private final class SheetRows implements Rows {
    private final Stream<org.dhatim.fastexcel.reader.Row> stream;
    private final Iterator<org.dhatim.fastexcel.reader.Row> rows;

    SheetRows(Sheet sheet) throws IOException {
      stream = sheet.openStream();
      rows = stream.iterator();
    }

    @Override
    public Optional<Row> next() {
      try {
        if (!rows.hasNext()) {
          return Optional.empty();
        }
        org.dhatim.fastexcel.reader.Row next = rows.next();
        row++;
        List<String> cells = new ArrayList<>(next.getCellCount());
        BitSet texts = new BitSet();
        for (int i = 0; i < next.getCellCount(); i++) {
          Optional<Cell> cell = next.getOptionalCell(i);
          cells.add(cell.map(XlsxCells::text).orElse(""));
          texts.set(i, cell.filter(XlsxCells::isText).isPresent());
        }
        return Optional.of(new Row(next.getRowNum(), cells, texts::get));
      } catch (ExcelReaderException e) {
        throw new ImportException("%s: the sheet is damaged after row %d".formatted(file, row), e);
      }
    }

    @Override
    public void close() {
      stream.close();
    }
  }

  @Override
  public double fraction() {
    rowsMax = rowsMax < 0 ? count() : rowsMax;
    return rowsMax == 0 ? 1 : Math.min(1, (double) row / rowsMax);
  }

  @Override
  public Place place(long number) {
    return Place.row(number);
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public List<String> notices() {
    return notices;
  }

  @Override
  public void close() throws IOException {
    workbook.close();
  }
}
