package io.vecraft.edge.json;

import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.NumberOutput;
import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpData;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.storage.rpc.WireBytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes one JSON body into a buffer that becomes the answer's without a copy. The bytes are those
 * of Jackson's generator, which takes several times as long until it is compiled. The caller keeps
 * names and values in a valid order. Not safe for concurrent use.
 *
 * <p>A large {@linkplain #ofAnswer answer} never exists as a whole. It only refers to its further
 * vectors and metadata, which the caller must not change, and encodes them as it is {@linkplain
 * #send sent}.
 */
public final class JsonOut {
  /** Of a long with its sign. */
  private static final int LONG_BYTES = 20;

  /** Of an escaped character. */
  private static final int CHAR_BYTES_MAX = 6;

  private static final String HEX = "0123456789ABCDEF";

  /** The characters with a short escape, and the letter that stands for each. */
  private static final String ESCAPED = "\"\\\b\t\n\f\r";

  private static final String ESCAPES = "\"\\btnfr";

  /** An answer with more bytes is large. */
  private static final int LARGE_BYTES = 1 << 20;

  /** Of a large answer, about so much is sent at a time; a smaller buffer is not reserved. */
  private static final int PART_BYTES = 128 << 10;

  /** What a {@link Late} takes; a value that is not longer is written at once. */
  private static final int LATE_BYTES = 64;

  /** A value that belongs before the byte at that position. */
  private record Late(int at, Consumer<JsonOut> write) {}

  private boolean isAnswer;
  private @Nullable List<Late> late;
  private long lateBytes;
  private byte[] bytes;
  private int size;

  /** Whether a value has just ended, so that a comma precedes the next name or value. */
  private boolean afterValue;

  /** The closing brackets of the objects and arrays that have not ended, the outermost first. */
  private byte[] closing = new byte[8];

  private int open;

  /**
   * @param sizeHint bytes that are likely needed
   */
  public JsonOut(int sizeHint) {
    bytes = new byte[Math.max(64, sizeHint)];
  }

  public JsonOut() {
    this(512);
  }

  /** For an answer, whose memory is reserved for the {@link CurrentRequest}. */
  public static JsonOut ofAnswer(long sizeHint) {
    int capacity = (int) Math.min(sizeHint, LARGE_BYTES + PART_BYTES);
    reserve(capacity);
    var out = new JsonOut(capacity);
    out.isAnswer = true;
    return out;
  }

  public static JsonOut ofAnswer() {
    return ofAnswer(512);
  }

  private static void reserve(int capacity) {
    if (capacity > PART_BYTES) {
      CurrentRequest.reserveForAnswer(capacity);
    }
  }

  public JsonOut object() {
    return begin('{', '}');
  }

  public JsonOut object(String name) {
    return name(name).object();
  }

  public JsonOut endObject() {
    return end();
  }

  public JsonOut array() {
    return begin('[', ']');
  }

  public JsonOut array(String name) {
    return name(name).array();
  }

  public JsonOut endArray() {
    return end();
  }

  public JsonOut name(String name) {
    text(name).room(1);
    bytes[size++] = ':';
    afterValue = false;
    return this;
  }

  /** A name that is encoded once for all bodies. */
  public JsonOut name(SerializableString name) {
    byte[] encoded = name.asQuotedUTF8();
    value(encoded.length + 3);
    bytes[size++] = '"';
    System.arraycopy(encoded, 0, bytes, size, encoded.length);
    size += encoded.length;
    bytes[size++] = '"';
    bytes[size++] = ':';
    afterValue = false;
    return this;
  }

  public JsonOut text(String name, String value) {
    return name(name).text(value);
  }

  public JsonOut text(String value) {
    int length = value.length();
    value(length + 2);
    bytes[size++] = '"';
    for (int i = 0; i < length; i++) {
      char c = value.charAt(i);
      if (c >= ' ' && c < 0x80 && c != '"' && c != '\\') {
        bytes[size++] = (byte) c;
      } else {
        room(CHAR_BYTES_MAX + length - i);
        encode(c);
      }
    }
    bytes[size++] = '"';
    return this;
  }

  /** The field, if there is a value. */
  public JsonOut text(String name, Optional<String> value) {
    return value.isPresent() ? text(name, value.get()) : this;
  }

  /** A stamp, as decimal text. */
  public JsonOut stamp(String name, long stamp) {
    return name(name).stamp(stamp);
  }

  /** Each record of a response has a stamp, so its digits are written without a string. */
  public JsonOut stamp(long stamp) {
    if (stamp < 0) {
      return text(Long.toUnsignedString(stamp));
    }
    value(LONG_BYTES + 2);
    bytes[size++] = '"';
    size = NumberOutput.outputLong(stamp, bytes, size);
    bytes[size++] = '"';
    return this;
  }

  public JsonOut number(String name, long value) {
    return name(name).number(value);
  }

  public JsonOut number(long value) {
    value(LONG_BYTES);
    size = NumberOutput.outputLong(value, bytes, size);
    return this;
  }

  public JsonOut number(String name, float value) {
    return name(name).number(value);
  }

  /** JSON has no number that is not finite, so such a one is written as text. */
  public JsonOut number(float value) {
    String digits = NumberOutput.toString(value, /* useFastWriter= */ true);
    return Float.isFinite(value) ? digits(digits) : text(digits);
  }

  public JsonOut number(double value) {
    String digits = NumberOutput.toString(value, /* useFastWriter= */ true);
    return Double.isFinite(value) ? digits(digits) : text(digits);
  }

  /** A number as its digits, which the caller has checked. */
  public JsonOut digits(String number) {
    return raw(number.getBytes(StandardCharsets.ISO_8859_1));
  }

  public JsonOut nothing() {
    return digits("null");
  }

  public JsonOut bool(boolean value) {
    return digits(value ? "true" : "false");
  }

  public JsonOut bool(String name, boolean value) {
    return name(name).bool(value);
  }

  public JsonOut floats(String name, float[] values) {
    return name(name).floats(values);
  }

  /** The same for little-endian numbers of a record that is reserved already. */
  public JsonOut floats(ByteString values) {
    return defers(values.size())
        ? defer(values.size(), 0, out -> out.floats(values))
        : floats(WireBytes.floats(values));
  }

  public JsonOut floats(float[] values) {
    int held = Float.BYTES * values.length;
    if (defers(held)) {
      return defer(held, held, out -> out.floats(values));
    }
    array();
    for (float value : values) {
      number(value);
    }
    return endArray();
  }

  public JsonOut raw(String name, byte[] json) {
    return name(name).raw(json);
  }

  /** A JSON value in UTF-8 as it is; an empty one is written as an empty object. */
  public JsonOut raw(byte[] json) {
    if (json.length == 0) {
      return object().endObject();
    }
    if (defers(json.length)) {
      return defer(json.length, json.length, out -> out.raw(json));
    }
    value(json.length);
    System.arraycopy(json, 0, bytes, size, json.length);
    size += json.length;
    return this;
  }

  /** The same of a record that is reserved already. */
  public JsonOut raw(ByteString json) {
    if (json.isEmpty()) {
      return object().endObject();
    }
    if (defers(json.size())) {
      return defer(json.size(), 0, out -> out.raw(json));
    }
    value(json.size());
    json.copyTo(bytes, size);
    size += json.size();
    return this;
  }

  private boolean defers(int length) {
    return isLarge() && length > LATE_BYTES;
  }

  /**
   * Notes a value for later.
   *
   * @param held bytes that it keeps in memory
   * @param unreserved those of them that may be a copy
   */
  private JsonOut defer(int held, int unreserved, Consumer<JsonOut> write) {
    CurrentRequest.reserveForAnswer(LATE_BYTES + (long) unreserved);
    value(0);
    if (late == null) {
      late = new ArrayList<>();
    }
    late.add(new Late(size, write));
    lateBytes += LATE_BYTES + held;
    return this;
  }

  /** Whether it is an answer that is to be {@linkplain #send sent} in parts. */
  public boolean isLarge() {
    return isAnswer && size > LARGE_BYTES;
  }

  /** The memory that it holds until it is sent. */
  public long heldBytes() {
    return bytes.length + lateBytes + 3L * PART_BYTES;
  }

  /** Encodes the body part by part, for as long as they are taken; returns whether all were. */
  public boolean send(Predicate<HttpData> taken) {
    endAll();
    var part = new JsonOut(2 * PART_BYTES);
    Iterator<Late> values = late == null ? Collections.emptyIterator() : late.iterator();
    Late next = values.hasNext() ? values.next() : null;
    int at = 0;
    while (at < size || next != null) {
      if (next != null && next.at == at) {
        part.afterValue = false;
        next.write.accept(part);
        next = values.hasNext() ? values.next() : null;
      } else {
        int length = Math.min((next == null ? size : next.at) - at, PART_BYTES);
        part.append(bytes, at, length);
        at += length;
      }
      if (part.size >= PART_BYTES || (at == size && next == null)) {
        if (!taken.test(HttpData.wrap(Arrays.copyOf(part.bytes, part.size)))) {
          return false;
        }
        part.size = 0;
      }
    }
    return true;
  }

  private void append(byte[] more, int from, int length) {
    room(length);
    System.arraycopy(more, from, bytes, size, length);
    size += length;
  }

  /** The body; open objects and arrays are ended. Nothing may be written any more. */
  public HttpData data() {
    complete();
    return HttpData.wrap(bytes, 0, size);
  }

  /** The body as bytes of its own. */
  public byte[] bytes() {
    complete();
    return Arrays.copyOf(bytes, size);
  }

  private void complete() {
    endAll();
    if (late != null) {
      JsonOut whole = ofAnswer(size);
      send(part -> {
        whole.append(part.array(), 0, part.length());
        return true;
      });
      bytes = whole.bytes;
      size = whole.size;
      late = null;
    }
  }

  /** The body as text; for events and tests. */
  public String string() {
    return data().toStringUtf8();
  }

  private JsonOut begin(char first, char last) {
    value(1);
    bytes[size++] = (byte) first;
    afterValue = false;
    if (open == closing.length) {
      closing = Arrays.copyOf(closing, 2 * open);
    }
    closing[open++] = (byte) last;
    return this;
  }

  private JsonOut end() {
    room(1);
    bytes[size++] = closing[--open];
    afterValue = true;
    return this;
  }

  private void endAll() {
    while (open > 0) {
      end();
    }
  }

  /** Begins a value, and makes room for so many of its bytes. */
  private void value(int length) {
    room(length + 1);
    if (afterValue) {
      bytes[size++] = ',';
    }
    afterValue = true;
  }

  /** A character that is not written as one byte. Surrogates are escaped, as they may be single. */
  private void encode(char c) {
    int escape = ESCAPED.indexOf(c);
    if (escape >= 0) {
      bytes[size++] = '\\';
      bytes[size++] = (byte) ESCAPES.charAt(escape);
    } else if (c < ' ' || Character.isSurrogate(c)) {
      bytes[size++] = '\\';
      bytes[size++] = 'u';
      for (int shift = 12; shift >= 0; shift -= 4) {
        bytes[size++] = (byte) HEX.charAt((c >> shift) & 0xF);
      }
    } else {
      if (c < 0x800) {
        bytes[size++] = (byte) (0xC0 | (c >> 6));
      } else {
        bytes[size++] = (byte) (0xE0 | (c >> 12));
        bytes[size++] = (byte) (0x80 | ((c >> 6) & 0x3F));
      }
      bytes[size++] = (byte) (0x80 | (c & 0x3F));
    }
  }

  private void room(int more) {
    if (bytes.length - size < more) {
      int capacity = Math.max(2 * bytes.length, Math.addExact(size, more));
      if (isAnswer) {
        reserve(capacity);
      }
      bytes = Arrays.copyOf(bytes, capacity);
    }
  }
}
