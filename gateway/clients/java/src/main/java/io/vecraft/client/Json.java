package io.vecraft.client;

import com.fasterxml.jackson.core.JsonGenerationException;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Values of Java as JSON and back. */
final class Json {
  /** The metadata of a record that contains itself would never end. */
  private static final int DEPTH_MAX = 200;

  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
          .enable(StreamWriteFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private Json() {}

  /** Why a value has no place in JSON, and where it is. */
  private static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String path;

    Refusal(String path, String reason) {
      super(reason, null, false, false);
      this.path = path;
    }

    Refusal within(String parent) {
      return new Refusal(parent + path, String.valueOf(getMessage()));
    }
  }

  /**
   * Writes a value.
   *
   * @param field the place of the value in its request, for errors; empty for a whole body
   * @throws InvalidArgumentException if JSON has no place for something in it
   */
  static byte[] write(@Nullable Object value, String field) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    try (JsonGenerator out = MAPPER.createGenerator(bytes)) {
      write(out, value, false, 0);
    } catch (Refusal refusal) {
      String path = field + refusal.path;
      throw Failure.invalid(
          path.startsWith(".") ? path.substring(1) : path, refusal.getMessage() + "");
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return bytes.toByteArray();
  }

  /**
   * Writes any value.
   *
   * @param marksTimes whether a time is written so that a filter compares it as one
   */
  private static void write(
      JsonGenerator out, @Nullable Object value, boolean marksTimes, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw new Refusal("", "the value is nested too deeply, or contains itself");
    }
    if (value == null) {
      out.writeNull();
    } else if (value instanceof CharSequence || value instanceof Character) {
      // Jackson would escape surrogates, and some of its versions combine them wrongly.
      byte[] text = text(value.toString()).getBytes(StandardCharsets.UTF_8);
      out.writeUTF8String(text, 0, text.length);
    } else if (value instanceof Number number) {
      writeNumber(out, number);
    } else if (value instanceof Boolean is) {
      out.writeBoolean(is);
    } else if (value instanceof Map<?, ?> map) {
      writeMap(out, map, marksTimes, depth);
    } else if (value instanceof float[] vector) {
      writeVector(out, vector);
    } else if (isJacksonTree(value.getClass())) {
      write(out, tree(value), marksTimes, depth);
    } else if (value instanceof Record record) {
      writeMap(out, JavaRecords.fields(record), marksTimes, depth);
    } else if (value instanceof Iterable<?> items && !(value instanceof Path)) {
      writeItems(out, items, marksTimes, depth);
    } else if (value.getClass().isArray()) {
      List<@Nullable Object> items = new ArrayList<>();
      for (int i = 0; i < Array.getLength(value); i++) {
        items.add(Array.get(value, i));
      }
      writeItems(out, items, marksTimes, depth);
    } else if (value instanceof Filter filter) {
      write(out, filter.json(), true, depth);
    } else if (value instanceof Optional<?> optional) {
      write(out, optional.orElse(null), marksTimes, depth);
    } else if (value instanceof Enum<?> constant) {
      out.writeString(constant.name());
    } else if (value instanceof UUID
        || value instanceof LocalTime
        || value.getClass().getName().equals("java.sql.Time")) {
      out.writeString(value.toString());
    } else {
      String time = time(value);
      if (marksTimes) {
        out.writeStartObject();
        out.writeStringField("$datetime", time);
        out.writeEndObject();
      } else {
        out.writeString(time);
      }
    }
  }

  private static void writeMap(JsonGenerator out, Map<?, ?> map, boolean marksTimes, int depth)
      throws IOException {
    out.writeStartObject();
    for (Map.Entry<?, ?> entry : Fields.inOrder(map).entrySet()) {
      String name = String.valueOf(entry.getKey());
      try {
        if (entry.getKey() == null) {
          throw new Refusal("", "a key is null");
        }
        writeName(out, name);
        write(out, entry.getValue(), marksTimes, depth + 1);
      } catch (Refusal refusal) {
        throw refusal.within("." + name);
      }
    }
    out.writeEndObject();
  }

  private static void writeName(JsonGenerator out, String name) throws IOException {
    try {
      out.writeFieldName(new SerializedString(text(name)));
    } catch (JsonGenerationException e) {
      throw new Refusal("", "two keys have this text");
    }
  }

  /** Also of Jackson 3 or of a relocated copy. Such a node iterates without its keys and values. */
  private static boolean isJacksonTree(@Nullable Class<?> type) {
    return type != null
        && (type.getName().endsWith(".databind.JsonNode") || isJacksonTree(type.getSuperclass()));
  }

  private static @Nullable Object tree(Object node) {
    if (node instanceof JsonNode own && own.isContainerNode()) {
      Map<String, JsonNode> fields = new LinkedHashMap<>();
      own.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
      List<JsonNode> items = new ArrayList<>();
      own.forEach(items::add);
      return own.isObject() ? fields : items;
    }
    if (node instanceof JsonNode own && own.isNumber()) {
      return own.numberValue();
    }
    try {
      return MAPPER
          .readerFor(Object.class)
          .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .readValue(node.toString());
    } catch (IOException e) {
      throw new Refusal("", "the node of Jackson has no value");
    }
  }

  private static void writeItems(
      JsonGenerator out, Iterable<?> items, boolean marksTimes, int depth) throws IOException {
    out.writeStartArray();
    int index = 0;
    for (Object item : Fields.inOrder(items)) {
      try {
        write(out, item, marksTimes, depth + 1);
      } catch (Refusal refusal) {
        throw refusal.within("[" + index + "]");
      }
      index++;
    }
    out.writeEndArray();
  }

  private static void writeVector(JsonGenerator out, float[] vector) throws IOException {
    out.writeStartArray();
    for (int i = 0; i < vector.length; i++) {
      if (!Float.isFinite(vector[i])) {
        throw new Refusal("[" + i + "]", vector[i] + " is not a finite 32-bit number");
      }
      out.writeNumber(vector[i]);
    }
    out.writeEndArray();
  }

  private static void writeNumber(JsonGenerator out, Number number) throws IOException {
    if ((number instanceof Double || number instanceof Float)
        && !Double.isFinite(number.doubleValue())) {
      throw new Refusal("", number + " is not a number that JSON has");
    }
    if (number instanceof Double) {
      out.writeNumber(number.doubleValue());
    } else if (number instanceof Float) {
      out.writeNumber(number.floatValue());
    } else if (number instanceof BigDecimal decimal) {
      out.writeNumber(decimal);
    } else if (number instanceof BigInteger integer) {
      out.writeNumber(integer);
    } else if (number instanceof Long || number instanceof Integer) {
      out.writeNumber(number.longValue());
    } else {
      // Only the text of another class says whether it has a fraction, or more than 64 bits.
      try {
        out.writeNumber(new BigDecimal(number.toString()));
      } catch (NumberFormatException e) {
        throw new Refusal("", number + " is not a number that JSON has");
      }
    }
  }

  /** A time as RFC 3339 text; one without a zone is in UTC, as everywhere in Vecraft's data. */
  private static String time(Object value) {
    if (value instanceof Instant instant) {
      return instant.toString();
    }
    if (value instanceof ZonedDateTime time) {
      return time(time.toOffsetDateTime());
    }
    if (value instanceof OffsetDateTime time) {
      // RFC 3339 cannot write the seconds that an offset of local mean time has.
      return time.getOffset().getTotalSeconds() % 60 == 0
          ? DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time)
          : time.toInstant().toString();
    }
    if (value instanceof LocalDateTime time) {
      return time.toInstant(ZoneOffset.UTC).toString();
    }
    if (value instanceof LocalDate date) {
      return date + "T00:00:00Z";
    }
    if (value instanceof Date date) {
      // A date of JDBC is a day, whose midnight in this zone may lie in another day of UTC.
      return date.getClass().getName().equals("java.sql.Date")
          ? time(LocalDate.parse(date.toString()))
          : date.toInstant().toString();
    }
    throw new Refusal(
        "",
        value.getClass().getName()
            + " has no place in JSON; use text, a number, boolean, time, list, map or record");
  }

  /** Text that UTF-8 can carry: without half of a surrogate pair. */
  private static String text(String value) {
    if (!isUnicode(value)) {
      throw new Refusal("", "the text is not valid Unicode");
    }
    return value;
  }

  static boolean isUnicode(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (Character.isSurrogate(c)) {
        if (!Character.isHighSurrogate(c)
            || ++i == value.length()
            || !Character.isLowSurrogate(value.charAt(i))) {
          return false;
        }
      }
    }
    return true;
  }

  /** An answer; missing when it is not JSON. */
  static JsonNode parse(byte[] body) {
    try {
      JsonNode parsed = body.length == 0 ? null : MAPPER.readTree(body);
      return parsed == null ? MissingNode.getInstance() : parsed;
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /**
   * Objects as maps, arrays as lists, whole numbers as {@link Long} or {@link BigInteger}, others
   * as {@link Double}.
   */
  static @Nullable Object plain(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> map(node);
      case ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>(node.size());
        node.forEach(item -> items.add(plain(item)));
        yield Collections.unmodifiableList(items);
      }
      case STRING -> node.textValue();
      case BOOLEAN -> node.booleanValue();
      case NUMBER -> {
        if (node.isBigInteger()) {
          yield node.bigIntegerValue();
        }
        yield node.isIntegralNumber() ? (Object) node.longValue() : (Object) node.doubleValue();
      }
      default -> null;
    };
  }

  /** An object as a map in its order; empty when there is none. */
  static Map<String, @Nullable Object> map(JsonNode object) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    object.properties().forEach(field -> fields.put(field.getKey(), plain(field.getValue())));
    return Collections.unmodifiableMap(fields);
  }

  static float[] vector(JsonNode array) {
    float[] vector = new float[array.size()];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = array.get(i).floatValue();
    }
    return vector;
  }
}
