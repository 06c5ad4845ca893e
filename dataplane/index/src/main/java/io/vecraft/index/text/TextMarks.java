package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;
import org.commonmark.node.SourceSpan;
import org.commonmark.parser.IncludeSourceSpans;
import org.commonmark.parser.Parser;
import org.commonmark.parser.SourceLines;

/** Finds what gives a passage its context: headings, and the header rows of tables. */
final class TextMarks {
  private static final int HEADING_CHARS = 200;
  private static final int HEADER_CHARS = 1_000;

  /** A title and notes may stand above the header of a table. */
  private static final int HEADER_ROWS = 10;

  private static final Pattern FRONT_MATTER =
      Pattern.compile("---[ \t]*\r?\n(?s:.{0,32768}?)\n(?:---|\\.\\.\\.)[ \t]*(?:\r?\n|$)");
  private static final Pattern DELIMITER_ROW = Pattern.compile("(?=.*\\|)(?=.*-)[-:| \t]+");
  private static final Pattern LINE = Pattern.compile("[^\r\n]+");
  private static final Pattern CELL = Pattern.compile("[^,;|\\s][^,;|\t]*");

  /**
   * A heading or a header row, in UTF-16 units.
   *
   * @param from where it begins to apply
   * @param to where its table ends; 0 for a heading, which applies up to the next
   */
  record Mark(int from, int to, int start, int end) {}

  private record Line(int start, int end) {}

  private final String text;
  private final List<Mark> marks = new ArrayList<>();

  private TextMarks(String text) {
    this.text = text;
  }

  /** The marks of a text in the order of their places, by the values of its {@code text_format}. */
  static List<Mark> of(String text, List<String> format) {
    var found = new TextMarks(text);
    if (format.contains("markdown")) {
      found.readMarkdown();
    } else if (format.contains("csv")) {
      var rows = LINE.matcher(text).results().limit(HEADER_ROWS);
      found.addTable(rows.map(row -> new Line(row.start(), row.end())).toList(), text.length());
    }
    return found.marks;
  }

  private void readMarkdown() {
    // CommonMark would take front matter for a heading, and a page may begin with one.
    Matcher front = FRONT_MATTER.matcher(text);
    String blank = front.lookingAt() ? " ".repeat(front.end() - 1) + "\n" : "";
    Parser.builder()
        .includeSourceSpans(IncludeSourceSpans.BLOCKS_AND_INLINES)
        // Only the blocks matter, so their content is not parsed.
        .inlineParserFactory(_ -> this::readBlock)
        .build()
        .parse(blank + text.substring(blank.length()).replace('\f', '\n'));
  }

  private void readBlock(SourceLines content, Node block) {
    List<Line> lines = content.getSourceSpans().stream().map(TextMarks::line).toList();
    if (block instanceof Heading) {
      SourceSpan first =
          (lines.isEmpty() ? block.getSourceSpans() : content.getSourceSpans()).getFirst();
      int from = first.getInputIndex() - first.getColumnIndex();
      int start = lines.isEmpty() ? from : lines.getFirst().start;
      int end = lines.isEmpty() ? from : lines.getLast().end;
      marks.add(new Mark(from, 0, start, atMost(HEADING_CHARS, start, end)));
      return;
    }
    // The readers of files write tables without a delimiter row.
    for (int i = 0; i + 1 < lines.size(); i++) {
      boolean isDelimited = DELIMITER_ROW.matcher(textOf(lines.get(i + 1))).matches();
      if (isDelimited || (beginsRow(lines.get(i)) && beginsRow(lines.get(i + 1)))) {
        int last = isDelimited ? i + 1 : Math.min(lines.size(), i + HEADER_ROWS);
        addTable(lines.subList(i, last), lines.getLast().end);
        return;
      }
    }
  }

  /** The header is the first row in which more than half of the cells are filled. */
  private void addTable(List<Line> first, int end) {
    int widest = first.stream().mapToInt(this::cells).max().orElse(0);
    first.stream()
        .filter(row -> 2 * cells(row) > widest)
        .findFirst()
        .ifPresent(row ->
            marks.add(
                new Mark(row.start, end, row.start, atMost(HEADER_CHARS, row.start, row.end))));
  }

  private int cells(Line row) {
    return (int) CELL.matcher(textOf(row)).results().count();
  }

  private boolean beginsRow(Line line) {
    return text.startsWith("|", line.start);
  }

  private String textOf(Line line) {
    return text.substring(line.start, line.end);
  }

  private int atMost(int characters, int start, int end) {
    return text.codePointCount(start, end) > characters
        ? text.offsetByCodePoints(start, characters)
        : end;
  }

  private static Line line(SourceSpan span) {
    return new Line(span.getInputIndex(), span.getInputIndex() + span.getLength());
  }
}
