package io.vecraft.mcp;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Writes an answer as JSON of at most some characters. If it is longer, the first of these that
 * suffices is done, and the field {@code cut} reports it:
 *
 * <ol>
 *   <li>Hits lose their worst passages, and then the last hits are left out. No passage is cut.
 *   <li>The longest texts, arrays and objects in raw values are shortened, all to the same size.
 *   <li>The last items are left out as well.
 *   <li>The raw values are left out.
 * </ol>
 *
 * An instance is one attempt.
 */
final class BoundedText {
  /** Rather than shorten texts further, items are left out. */
  private static final int TEXT_CHARS_MIN = 300;

  private static final int CHARS_PER_ELEMENT = 10;
  private static final int CHARS_PER_FIELD = 2;
  private static final int NO_VALUES = 0;
  private static final String PASSAGES = "passages";

  private final ToolAnswer answer;
  private final int charsMax;
  private final int textChars;
  private final int items;

  /** The whole passages of each hit; with 0 they are values like all others. */
  private final int passages;

  private final StringWriter text = new StringWriter();
  private final JsonGenerator out;
  private int shortened;
  private boolean lostPassages;

  private BoundedText(ToolAnswer answer, int charsMax, int textChars, int items, int passages)
      throws IOException {
    this.passages = passages;
    this.answer = answer;
    this.charsMax = charsMax;
    this.textChars = textChars;
    this.items = items;
    this.out = Json.MAPPER.createGenerator(text);
  }

  static String of(ToolAnswer answer, int charsMax) {
    int all = answer.json().path(answer.list()).size();
    return attempt(answer, charsMax, Integer.MAX_VALUE, all)
        .or(() -> withWholePassages(answer, charsMax, all))
        .or(() -> largest(TEXT_CHARS_MIN, charsMax, n -> attempt(answer, charsMax, n, all)))
        .or(() -> largest(1, all - 1, n -> attempt(answer, charsMax, TEXT_CHARS_MIN, n)))
        .or(() -> largest(0, all, n -> attempt(answer, charsMax, NO_VALUES, n)))
        .orElseThrow(() -> new IllegalStateException("no answer fits " + charsMax + " characters"));
  }

  private static Optional<String> withWholePassages(ToolAnswer answer, int charsMax, int all) {
    int most =
        answer
            .json()
            .path(answer.list())
            .valueStream()
            .mapToInt(hit -> RawValue.tree(hit.path(PASSAGES)).size())
            .max()
            .orElse(0);
    return most == 0
        ? Optional.empty()
        : largest(TEXT_CHARS_MIN, charsMax, n -> attempt(answer, charsMax, n, all, most))
            .or(() -> largest(1, most - 1, n -> attempt(answer, charsMax, TEXT_CHARS_MIN, all, n)))
            .or(() -> largest(1, all - 1, n -> attempt(answer, charsMax, TEXT_CHARS_MIN, n, 1)));
  }

  private static Optional<String> largest(int low, int high, IntFunction<Optional<String>> of) {
    Optional<String> best = Optional.empty();
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Optional<String> text = of.apply(middle);
      if (text.isPresent()) {
        best = text;
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return best;
  }

  private static Optional<String> attempt(
      ToolAnswer answer, int charsMax, int textChars, int items) {
    return attempt(answer, charsMax, textChars, items, 0);
  }

  private static Optional<String> attempt(
      ToolAnswer answer, int charsMax, int textChars, int items, int passages) {
    try {
      return new BoundedText(answer, charsMax, textChars, items, passages).write();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<String> write() throws IOException {
    int all = answer.json().path(answer.list()).size();
    out.writeStartObject();
    for (Map.Entry<String, JsonNode> field : answer.json().properties()) {
      if (field.getKey().equals(answer.list())) {
        out.writeArrayFieldStart(field.getKey());
        for (int i = 0; i < items && fits(); i++) {
          node(field.getValue().get(i));
        }
        out.writeEndArray();
      } else if (items == all || !field.getKey().equals("cursor")) {
        // A cursor would continue behind the items that were left out.
        out.writeFieldName(field.getKey());
        node(field.getValue());
      }
    }
    if (shortened > 0 || items < all || lostPassages) {
      out.writeStringField("cut", report(all));
    }
    out.writeEndObject();
    boolean fits = fits();
    out.close();
    return fits ? Optional.of(text.toString()) : Optional.empty();
  }

  private String report(int all) {
    var report = new StringBuilder("An answer has at most %d characters.".formatted(charsMax));
    if (shortened > 0) {
      report.append(" Values that are marked [cut: ...] are incomplete: ").append(shortened);
      report.append('.');
      if (answer.json().path(answer.list()).path(0).has("metadata")) {
        report.append(" get_records with one id and field (and as_of) reads a value whole.");
      }
    }
    if (lostPassages) {
      report.append(" Each result shows only its best %d passages.".formatted(passages));
    }
    if (items < all) {
      report.append(" Only the first %d of %d %s are shown: ".formatted(items, all, answer.list()));
      report.append(answer.rest().apply(items)).append('.');
    }
    return report.toString();
  }

  private boolean fits() {
    return text.getBuffer().length() + out.getOutputBuffered() <= charsMax;
  }

  private void node(JsonNode node) throws IOException {
    Optional<RawValue> raw = RawValue.of(node);
    if (raw.isPresent() && textChars == NO_VALUES) {
      out.writeString(mark("all of it"));
    } else if (raw.isPresent()) {
      try (JsonParser in = raw.get().open()) {
        value(in);
      }
    } else if (node.isObject()) {
      out.writeStartObject();
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        out.writeFieldName(field.getKey());
        if (passages > 0 && field.getKey().equals(PASSAGES)) {
          best(RawValue.tree(field.getValue()));
        } else {
          node(field.getValue());
        }
      }
      out.writeEndObject();
    } else {
      Json.MAPPER.writeTree(out, node);
    }
  }

  private void best(JsonNode all) throws IOException {
    out.writeStartArray();
    for (int i = 0; i < Math.min(passages, all.size()); i++) {
      Json.MAPPER.writeTree(out, all.get(i));
    }
    out.writeEndArray();
    lostPassages |= all.size() > passages;
  }

  private void value(JsonParser in) throws IOException {
    switch (in.currentToken()) {
      case START_OBJECT -> object(in);
      case START_ARRAY -> array(in);
      case VALUE_STRING -> out.writeString(shortened(in.getText()));
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> out.writeNumber(in.getText());
      default -> out.copyCurrentEvent(in);
    }
  }

  private void object(JsonParser in) throws IOException {
    int most = textChars / CHARS_PER_FIELD;
    int count = 0;
    out.writeStartObject();
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      String name = in.currentName();
      in.nextToken();
      if (count++ < most && fits()) {
        out.writeFieldName(name);
        value(in);
      } else {
        in.skipChildren();
      }
    }
    if (count > most) {
      out.writeStringField("...", mark((count - most) + " more fields"));
    }
    out.writeEndObject();
  }

  private void array(JsonParser in) throws IOException {
    int most = textChars / CHARS_PER_ELEMENT;
    int count = 0;
    out.writeStartArray();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      if (count++ < most && fits()) {
        value(in);
      } else {
        in.skipChildren();
      }
    }
    if (count > most) {
      out.writeString(mark((count - most) + " more elements"));
    }
    out.writeEndArray();
  }

  private String shortened(String whole) {
    int chars = whole.codePointCount(0, whole.length());
    if (chars <= textChars) {
      return whole;
    }
    String kept = whole.substring(0, whole.offsetByCodePoints(0, textChars));
    return kept + mark("%d of %d characters shown".formatted(textChars, chars));
  }

  private String mark(String what) {
    shortened++;
    return "[cut: " + what + "]";
  }
}
