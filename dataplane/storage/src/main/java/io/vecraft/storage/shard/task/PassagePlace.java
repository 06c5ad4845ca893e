package io.vecraft.storage.shard.task;

import io.vecraft.proto.storage.FoundPassage;
import java.util.HashSet;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place by which a passage is cited. It may span pages and sections, so the one with most of
 * the query's words counts.
 */
final class PassagePlace {
  private static final Pattern MARK =
      Pattern.compile("\f|(?<![^\n\f])(?:(```|~~~)|#{1,6} +([^\r\n\f]{1,200}))");

  private PassagePlace() {}

  static FoundPassage added(FoundPassage.Builder found, String text, boolean isMarkdown) {
    int start = text.offsetByCodePoints(0, found.getStart());
    int end = start + found.getText().length();
    int line = 1;
    for (int i = 0; i < start; i++) {
      char c = text.charAt(i);
      line += c == '\n' || (c == '\r' && text.charAt(i + 1) != '\n') ? 1 : 0;
    }
    int page = text.indexOf('\f') < 0 ? 0 : 1;
    String heading = "";
    boolean isCode = false;
    int most = -1;
    Matcher mark = MARK.matcher(text);
    for (int from = start, at = 0; at <= end; at++) {
      boolean isMark =
          at < end
              && "\f#`~".indexOf(text.charAt(at)) >= 0
              && mark.region(at, text.length()).useTransparentBounds(true).lookingAt();
      boolean isHeading = isMark && isMarkdown && !isCode && mark.group(2) != null;
      boolean endsPage = isMark && text.charAt(at) == '\f';
      if (at > from && (isHeading || endsPage || at == end)) {
        int letters = lettersOfQuery(found, from - start, at - start);
        if (letters > most) {
          most = letters;
          found.setPage(page).setHeading(heading);
        }
        from = at;
      }
      page += endsPage ? 1 : 0;
      heading = isHeading ? mark.group(2).strip() : heading;
      isCode ^= isMark && mark.group(1) != null;
    }
    return found.setLine(line).build();
  }

  /** The length of the different marked words in a part of the passage. */
  private static int lettersOfQuery(FoundPassage.Builder found, int from, int to) {
    String text = found.getText();
    var words = new HashSet<String>();
    for (int i = 0; i < found.getRangesCount(); i += 2) {
      int start = text.offsetByCodePoints(0, found.getRanges(i));
      if (start >= from && start < to) {
        words.add(
            text.substring(start, text.offsetByCodePoints(0, found.getRanges(i + 1)))
                .toLowerCase(Locale.ROOT));
      }
    }
    return words.stream().mapToInt(String::length).sum();
  }
}
