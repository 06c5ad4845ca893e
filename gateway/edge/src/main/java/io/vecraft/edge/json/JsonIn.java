package io.vecraft.edge.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.edge.limits.Limit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A strict reader of one JSON body, token by token and without a tree. Unknown and repeated fields,
 * wrong types, numbers that do not fit and anything after the body are refused with the path of the
 * field. A value is read by the method of its type; {@code null} is a value of the wrong type.
 *
 * <p>Not safe for concurrent use.
 */
public final class JsonIn implements AutoCloseable {
  private static final int SHOWN_CHARS = 200;
  private static final int FIRST_FLOATS = 512;

  /** What a value becomes at least; reserved for so many at a time. */
  private static final long VALUE_BYTES = 32;

  private static final int VALUES_RESERVED = 1_024;

  /** A number of a vector is kept as such, in an operation, and in a record of the journal. */
  private static final long FLOAT_BYTES = 3L * Float.BYTES;

  /** Where messages of the parser begin to speak of its own settings. */
  private static final List<String> ADVICE = List.of(": enable", " (start marker", " [Source");

  /** How the parser says that a bound is passed. */
  private static final Pattern BOUND =
      Pattern.compile("(.+?) \\((\\d+)\\) exceeds the maximum allowed \\((\\d+)");

  private static final Pattern NO_NUMBER =
      Pattern.compile("Non-standard token '([+-]?(?:NaN|INF|Infinity))'");

  private final byte[] body;
  private final JsonParser parser;
  private Fields[] frames = new Fields[4];
  private long[] seen = new long[4];
  private int depth;
  private int valuesRead;

  private JsonIn(byte[] body, JsonParser parser) {
    this.body = body;
    this.parser = parser;
  }

  /** Makes readers with the same bounds. Safe for concurrent use. */
  public static final class Factory {
    private final JsonFactory json;

    /**
     * @param maxDepth nesting of a body
     * @param maxTextBytes length of one text
     */
    public Factory(int maxDepth, int maxTextBytes) {
      this.json =
          new BodyParsers(
              new JsonFactoryBuilder()
                  .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
                  .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
                  .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                  // Names of metadata come from outside: interning them would fill a table for
                  // good.
                  .configure(JsonFactory.Feature.INTERN_FIELD_NAMES, false)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(maxDepth)
                          .maxStringLength(maxTextBytes)
                          .maxNameLength(4_096)
                          .maxNumberLength(1_000)
                          .build()));
    }

    /** A reader that stands on the first token of the body. */
    public JsonIn read(byte[] body) {
      if (body.length == 0) {
        throw new VecraftException(
            ErrorCode.MALFORMED_JSON, "the body is empty; a JSON object is needed");
      }
      JsonIn in;
      try {
        in = new JsonIn(body, json.createParser(body, 0, body.length));
      } catch (IOException e) {
        throw new VecraftException(ErrorCode.MALFORMED_JSON, "the body is not JSON");
      }
      in.next();
      return in;
    }
  }

  /** Enters the object that the reader stands on. */
  public void object(Fields fields) {
    expect(JsonToken.START_OBJECT, "an object");
    if (depth == frames.length) {
      frames = Arrays.copyOf(frames, 2 * depth);
      seen = Arrays.copyOf(seen, 2 * depth);
    }
    frames[depth] = fields;
    seen[depth] = 0;
    depth++;
  }

  /**
   * Goes to the value of the next field of the object entered last; -1 at its end, and the object
   * is left.
   */
  public int field() {
    countValue();
    if (next() == JsonToken.END_OBJECT) {
      depth--;
      return -1;
    }
    Fields fields = frames[depth - 1];
    String name = currentName();
    int index = fields.indexOf(name);
    if (index < 0) {
      throw error(
          ErrorCode.UNKNOWN_FIELD,
          "unknown field \"%s\"; known are %s"
              .formatted(shown(name), String.join(", ", fields.names())));
    }
    long bit = 1L << index;
    if ((seen[depth - 1] & bit) != 0) {
      throw error(ErrorCode.INVALID_ARGUMENT, "duplicate field");
    }
    seen[depth - 1] |= bit;
    next();
    return index;
  }

  /** Enters the array that the reader stands on. */
  public void array() {
    expect(JsonToken.START_ARRAY, "an array");
  }

  /** Goes to the next element of the array; false at its end. */
  public boolean element() {
    countValue();
    return next() != JsonToken.END_ARRAY;
  }

  /** Leaves out the elements that are left of the array; returns how many they were. */
  public int rest() {
    int left = 0;
    while (next() != JsonToken.END_ARRAY) {
      skip();
      left++;
    }
    return left;
  }

  /** Enters the object that the reader stands on, of which any name may be a field. */
  public void openObject() {
    expect(JsonToken.START_OBJECT, "an object");
  }

  /** Goes to the next name of an object entered by {@link #openObject}; false at its end. */
  public boolean name() {
    countValue();
    if (next() == JsonToken.END_OBJECT) {
      return false;
    }
    return true;
  }

  /** The name that the reader stands on or whose value it stands on. */
  public String currentName() {
    try {
      String name = parser.currentName();
      return name == null ? "" : name;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** Goes from a name to its value. */
  public void value() {
    next();
  }

  /** A text. */
  public String text() {
    expect(JsonToken.VALUE_STRING, "a string");
    try {
      String text = parser.getText();
      checkSurrogates(text);
      return text;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** Whether the reader stands on a text. */
  public boolean isText() {
    return parser.currentToken() == JsonToken.VALUE_STRING;
  }

  /** Whether the reader stands on a number. */
  public boolean isNumber() {
    JsonToken token = parser.currentToken();
    return token != null && token.isNumeric();
  }

  /** Whether the reader stands on an array. */
  public boolean isArray() {
    return parser.currentToken() == JsonToken.START_ARRAY;
  }

  /** Whether the reader stands on an object. */
  public boolean isObject() {
    return parser.currentToken() == JsonToken.START_OBJECT;
  }

  public boolean isBool() {
    JsonToken token = parser.currentToken();
    return token != null && token.isBoolean();
  }

  /** How many bytes of the body are read. */
  public int offset() {
    return (int) parser.currentLocation().getByteOffset();
  }

  public boolean isNull() {
    return parser.currentToken() == JsonToken.VALUE_NULL;
  }

  /** Whether the reader stands on an array whose first element is an array or a text. */
  public boolean isArrayOfRows() {
    if (parser.currentToken() != JsonToken.START_ARRAY) {
      return false;
    }
    int at = (int) parser.currentTokenLocation().getByteOffset() + 1;
    while (at < body.length && Character.isWhitespace(body[at])) {
      at++;
    }
    return at < body.length && (body[at] == '[' || body[at] == '"');
  }

  public boolean bool() {
    JsonToken token = parser.currentToken();
    if (token == JsonToken.VALUE_TRUE) {
      return true;
    }
    if (token != JsonToken.VALUE_FALSE) {
      throw wrongType("true or false");
    }
    return false;
  }

  /** A whole number in a range. */
  public long integer(long min, long max) {
    expect(JsonToken.VALUE_NUMBER_INT, "a whole number");
    try {
      long value = parser.getLongValue();
      if (value < min || value > max) {
        throw outOfRange(min, max);
      }
      return value;
    } catch (InputCoercionException e) {
      throw outOfRange(min, max);
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  private VecraftException outOfRange(long min, long max) {
    return error(
        ErrorCode.INVALID_ARGUMENT, "%s is not in %d..%d".formatted(shownText(), min, max));
  }

  /** A whole number of any size as an Integer, Long or BigInteger; any other as a finite Double. */
  public Number anyNumber() {
    if (!isNumber()) {
      throw wrongType("a number");
    }
    try {
      Number value = parser.getNumberValue();
      if (!Double.isFinite(value.doubleValue())) {
        throw error(ErrorCode.INVALID_ARGUMENT, shownText() + " does not fit a 64-bit float");
      }
      return value;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** A number that a float32 can hold, rounded to the nearest. */
  public float number() {
    if (!isNumber()) {
      throw wrongType("a number");
    }
    return finite(ErrorCode.INVALID_ARGUMENT);
  }

  /**
   * An array of numbers that float32 can hold, each rounded to the nearest.
   *
   * @param max of their number
   * @param tooMany the error when there are more, given their number and the path of the array
   */
  public float[] floats(int max, BiFunction<Integer, String, VecraftException> tooMany) {
    expect(JsonToken.START_ARRAY, "an array of numbers");
    Optional<float[]> ordinary =
        parser instanceof BodyParsers.Utf8 bytes ? bytes.floats(max) : Optional.empty();
    if (ordinary.isPresent()) {
      next();
      return reserved(ordinary.get());
    }
    float[] values = new float[Math.min(max, FIRST_FLOATS)];
    int n = 0;
    for (JsonToken token = next(); token != JsonToken.END_ARRAY; token = next()) {
      if (token != JsonToken.VALUE_NUMBER_FLOAT && token != JsonToken.VALUE_NUMBER_INT) {
        throw wrongType("a number");
      }
      if (n == values.length) {
        if (n == max) {
          String path = arrayPath();
          throw tooMany.apply(n + 1 + rest(), path);
        }
        values = Arrays.copyOf(values, (int) Math.min(max, 2L * n));
      }
      values[n++] = finite(ErrorCode.INVALID_VECTOR);
    }
    return reserved(n == values.length ? values : Arrays.copyOf(values, n));
  }

  private static float[] reserved(float[] vector) {
    CurrentRequest.reserve(FLOAT_BYTES * vector.length);
    return vector;
  }

  private void countValue() {
    if (++valuesRead % VALUES_RESERVED == 0) {
      CurrentRequest.reserve(VALUE_BYTES * VALUES_RESERVED);
    }
  }

  /**
   * The same numbers packed into a text: base64 of little-endian 32-bit floats.
   *
   * @param max of their number
   * @param tooMany the error when there are more, given their number and the path of the text
   */
  public float[] packedFloats(int max, BiFunction<Integer, String, VecraftException> tooMany) {
    expect(JsonToken.VALUE_STRING, "a string");
    Optional<ByteBuffer> ordinary =
        parser instanceof BodyParsers.Utf8 utf8 ? utf8.base64() : Optional.empty();
    ByteBuffer bytes = ordinary.isPresent() ? ordinary.get() : anyBase64();
    int n = bytes.remaining() / Float.BYTES;
    if (n * Float.BYTES != bytes.remaining()) {
      throw notPacked();
    }
    if (n > max) {
      throw tooMany.apply(n, path());
    }
    float[] values = new float[n];
    bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(values);
    return reserved(values);
  }

  private ByteBuffer anyBase64() {
    try {
      return ByteBuffer.wrap(parser.getBinaryValue());
    } catch (JsonEOFException e) {
      throw malformed(e);
    } catch (IOException e) {
      throw notPacked();
    }
  }

  private VecraftException notPacked() {
    return error(
        ErrorCode.INVALID_VECTOR,
        "an array of numbers, or base64 of little-endian 32-bit floats, is required");
  }

  private float finite(ErrorCode code) {
    try {
      float value = parser.getFloatValue();
      if (!Float.isFinite(value)) {
        throw error(code, shownText() + " does not fit a 32-bit float");
      }
      return value;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** The bytes of the value that the reader stands on, as they came; the reader goes to its end. */
  public byte[] raw() {
    int start = (int) parser.currentTokenLocation().getByteOffset();
    skip();
    int end = (int) parser.currentLocation().getByteOffset();
    return Arrays.copyOfRange(body, start, end);
  }

  /** The bytes of the object that the reader stands on, as they came. */
  public byte[] rawObject() {
    if (!isObject()) {
      throw wrongType("an object");
    }
    return raw();
  }

  /** Leaves out the value that the reader stands on. */
  private void skip() {
    try {
      parser.skipChildren();
      if (parser.currentToken() == JsonToken.VALUE_STRING || isNumber()) {
        parser.finishToken();
      }
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** Refuses anything after the body. */
  public void end() {
    if (advance() != null) {
      throw new VecraftException(ErrorCode.MALFORMED_JSON, "there is something after the body");
    }
  }

  @Override
  public void close() {
    try {
      parser.close();
    } catch (IOException e) {
      throw new IllegalStateException("the parser of a byte array failed to close", e);
    }
  }

  /** An error about the value or the field that the reader stands on. */
  public VecraftException error(ErrorCode code, String message) {
    return new VecraftException(code, message, path());
  }

  /** The path of what the reader stands on: {@code vectors[0].id}. */
  public String path() {
    JsonStreamContext context = parser.getParsingContext();
    if (context.inObject() && context.getParent().inRoot()) {
      // Most checks ask for the path of a field of the body itself, which needs no building.
      String name = context.getCurrentName();
      return name == null ? "" : shown(name);
    }
    var path = new StringBuilder();
    appendPath(context, path);
    return path.toString();
  }

  private String arrayPath() {
    var path = new StringBuilder();
    JsonStreamContext parent = parser.getParsingContext().getParent();
    appendPath(parent, path);
    return path.toString();
  }

  private static void appendPath(@Nullable JsonStreamContext context, StringBuilder path) {
    if (context == null || context.inRoot()) {
      return;
    }
    appendPath(context.getParent(), path);
    if (context.inObject()) {
      String name = context.getCurrentName();
      if (name != null) {
        path.append(path.isEmpty() ? "" : ".").append(shown(name));
      }
    } else if (context.hasCurrentIndex()) {
      path.append('[').append(context.getCurrentIndex()).append(']');
    }
  }

  private void expect(JsonToken token, String what) {
    if (parser.currentToken() != token) {
      throw wrongType(what);
    }
  }

  /** The error that the value is not of the kind that is wanted. */
  public VecraftException wrongType(String wanted) {
    JsonToken token = parser.currentToken();
    String found =
        switch (token) {
          case START_OBJECT -> "an object";
          case START_ARRAY -> "an array";
          case VALUE_STRING -> "a string";
          case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "the number " + shownText();
          case VALUE_NULL -> "null";
          case VALUE_TRUE -> "true";
          case VALUE_FALSE -> "false";
          case null, default -> "nothing";
        };
    return error(ErrorCode.INVALID_ARGUMENT, "%s is required, not %s".formatted(wanted, found));
  }

  private String shownText() {
    try {
      return shown(parser.getText());
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /** Text from outside, short enough for a message. */
  public static String shown(String text) {
    return text.length() <= SHOWN_CHARS ? text : text.substring(0, SHOWN_CHARS) + "...";
  }

  /** A text with half a surrogate pair has no UTF-8. */
  private void checkSurrogates(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!Character.isSurrogate(c)) {
        continue;
      }
      if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        i++;
      } else {
        throw error(ErrorCode.INVALID_ARGUMENT, "the text holds half a surrogate pair");
      }
    }
  }

  /** What the parser says of one of its bounds, in our words. */
  private static String exceeded(String message) {
    Matcher bound = BOUND.matcher(message);
    if (!bound.lookingAt()) {
      return "the body is over a limit of its parser";
    }
    boolean nesting = bound.group(1).endsWith("depth");
    return nesting
        ? "a nesting of %s is over the limit of %s (%s)"
            .formatted(bound.group(2), bound.group(3), Limit.JSON_DEPTH.flag())
        : "a %s is over the limit of %s characters"
            .formatted(
                bound.group(1).toLowerCase(Locale.ROOT).replace(" value length", ""),
                bound.group(3));
  }

  /** What the parser says, without its advice to those who program it. */
  private static String plain(String message) {
    Matcher number = NO_NUMBER.matcher(message);
    if (number.lookingAt()) {
      return number.group(1) + " is not JSON (write null, or leave the field out)";
    }
    int end = message.length();
    for (String advice : ADVICE) {
      int at = message.indexOf(advice);
      end = at < 0 ? end : Math.min(end, at);
    }
    return shown(message.substring(0, end));
  }

  /** The next token of a body that must not have ended. */
  private JsonToken next() {
    JsonToken token = advance();
    if (token == null) {
      throw new VecraftException(ErrorCode.MALFORMED_JSON, "the body ends too early");
    }
    return token;
  }

  private @Nullable JsonToken advance() {
    try {
      return parser.nextToken();
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  private VecraftException malformed(IOException e) {
    if (e instanceof StreamConstraintsException) {
      return error(ErrorCode.LIMIT_EXCEEDED, exceeded(String.valueOf(e.getMessage())));
    }
    if (e instanceof JsonEOFException) {
      return error(ErrorCode.MALFORMED_JSON, "the body ends too early");
    }
    if (e instanceof JsonProcessingException json) {
      long at = json.getLocation() == null ? 0 : json.getLocation().getByteOffset();
      return error(
          ErrorCode.MALFORMED_JSON,
          "%s at byte %d".formatted(plain(json.getOriginalMessage()), Math.max(0, at)));
    }
    return error(ErrorCode.MALFORMED_JSON, "the body is not JSON in UTF-8");
  }
}
