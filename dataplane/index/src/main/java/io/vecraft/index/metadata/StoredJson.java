package io.vecraft.index.metadata;

import com.fasterxml.jackson.core.JsonParser;
import io.vecraft.index.filter.FieldWalker;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** The metadata of a record, of which a reader copies only the parts that it needs. */
public interface StoredJson {
  int length();

  void copy(int from, byte[] into, int offset, int length);

  static StoredJson of(byte[] bytes) {
    return new StoredJson() {
      @Override
      public int length() {
        return bytes.length;
      }

      @Override
      public void copy(int from, byte[] into, int offset, int length) {
        System.arraycopy(bytes, from, into, offset, length);
      }
    };
  }

  default byte[] bytes(int from, int to) {
    byte[] bytes = new byte[to - from];
    copy(from, bytes, 0, bytes.length);
    return bytes;
  }

  /** Decodes a part of a string, which splits no character. */
  default String text(int from, int to) {
    if (from == to) {
      return "";
    }
    byte[] quoted = new byte[to - from + 2];
    Arrays.fill(quoted, (byte) '"');
    copy(from, quoted, 1, to - from);
    try (JsonParser parser = FieldWalker.JSON.createParser(quoted)) {
      return parser.nextTextValue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The strings that it skips take no memory. */
  default JsonParser parser() throws IOException {
    return FieldWalker.JSON.createParser(
        new InputStream() {
          private int at;

          @Override
          public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
          }

          @Override
          public int read(byte[] into, int offset, int most) {
            if (at == length()) {
              return -1;
            }
            int count = Math.min(most, length() - at);
            copy(at, into, offset, count);
            at += count;
            return count;
          }
        });
  }
}
