package io.vecraft.index.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows the line, the page and the heading through a text, or a part of one. For one thread. */
final class PlaceScanner {
  static final int HEADING_CHARS = 200;

  private static final Pattern MARK =
      Pattern.compile("(```|~~~)|#{1,6} +([^\r\n\f]{1," + HEADING_CHARS + "})");

  private final String text;
  private final Matcher mark;
  private final boolean isMarkdown;
  private boolean beginsLine;

  // What has been passed, in UTF-16 units. The heading is empty until one is met.
  int at;
  int lines;
  int pages;
  int headingStart;
  int headingEnd;
  boolean isCode;

  PlaceScanner(String text, boolean isMarkdown, boolean beginsLine, boolean isCode) {
    this.text = text;
    this.mark = MARK.matcher(text);
    this.isMarkdown = isMarkdown;
    this.beginsLine = beginsLine;
    this.isCode = isCode;
  }

  /** Passes one character, and returns whether a page or a section begins with it. */
  boolean next() {
    char c = text.charAt(at);
    boolean isMark = isMarkdown && beginsLine && mark.region(at, text.length()).lookingAt();
    boolean isHeading = isMark && !isCode && mark.start(2) >= 0;
    if (isHeading) {
      headingStart = mark.start(2);
      headingEnd = mark.end(2);
    }
    isCode ^= isMark && mark.start(1) >= 0;
    at++;
    lines += c == '\n' || (c == '\r' && !text.startsWith("\n", at)) ? 1 : 0;
    pages += c == '\f' ? 1 : 0;
    beginsLine = c == '\n' || c == '\f';
    return isHeading || c == '\f';
  }

  void moveTo(int offset) {
    while (at < offset) {
      next();
    }
  }
}
