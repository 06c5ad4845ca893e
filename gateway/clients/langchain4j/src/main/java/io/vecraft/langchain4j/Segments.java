package io.vecraft.langchain4j;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.segment.TextSegment;
import io.vecraft.client.HitPassage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Text segments as the metadata of records, and back. The store for LangChain in Python has the
 * same form, so both can use one collection.
 */
final class Segments {
  static final String TEXT = "text";

  private static final Pattern TAKEN = Pattern.compile("_*" + TEXT);
  private static final ObjectMapper JSON = new ObjectMapper();

  private Segments() {}

  /**
   * A segment's own key {@code text} is stored with an underscore in front, and so is each key that
   * could be taken for such a one.
   */
  static String storedKey(String key) {
    return TAKEN.matcher(key).matches() ? "_" + key : key;
  }

  static Map<String, Object> metadata(TextSegment segment) {
    var stored = new LinkedHashMap<String, Object>();
    segment.metadata().toMap().forEach((key, value) -> stored.put(storedKey(key), value));
    stored.put(TEXT, segment.text());
    return stored;
  }

  /** The segment of a record; null if it has no text. */
  static @Nullable TextSegment of(Map<String, @Nullable Object> stored) {
    if (!(stored.get(TEXT) instanceof String text) || text.isBlank()) {
      return null;
    }
    var own = new LinkedHashMap<String, Object>();
    stored.forEach((key, value) -> {
      if (value != null && !key.equals(TEXT) && !key.isBlank()) {
        own.put(TAKEN.matcher(key).matches() ? key.substring(1) : key, plain(value));
      }
    });
    return TextSegment.from(text, Metadata.from(own));
  }

  /** The segment of one passage of a record, with its place. */
  static @Nullable TextSegment of(Map<String, @Nullable Object> stored, HitPassage passage) {
    Map<String, @Nullable Object> part = new LinkedHashMap<>(stored);
    part.put(TEXT, passage.text());
    part.put("_start", (long) passage.passage().startCodePoint());
    part.put("_line", (long) passage.line());
    passage.page().ifPresent(page -> part.put("_page", (long) page));
    return of(part);
  }

  /** LangChain4j has no booleans, lists and objects, which other programs may have written. */
  private static Object plain(Object value) {
    return value instanceof String || value instanceof Long || value instanceof Double
        ? value
        : JSON.valueToTree(value).toString();
  }
}
