package io.vecraft.edge.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.UTF8StreamJsonParser;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;

/** Creates Jackson's parsers; those of UTF-8 can pass an array to a {@link FloatArrayReader}. */
final class BodyParsers extends JsonFactory {
  private static final long serialVersionUID = 1;

  BodyParsers(JsonFactoryBuilder settings) {
    super(settings);
  }

  @Override
  protected JsonParser _createParser(byte[] body, int offset, int length, IOContext context)
      throws IOException {
    // A byte order mark and other encodings are Jackson's to detect.
    boolean utf8 = offset == 0 && length == body.length && length > 1 && body[0] > 0 && body[1] > 0;
    return utf8
        ? new Utf8(
            context, _parserFeatures, _byteSymbolCanonicalizer.makeChild(_factoryFeatures), body)
        : super._createParser(body, offset, length, context);
  }

  /** A parser of a whole array of bytes. */
  static final class Utf8 extends UTF8StreamJsonParser {
    private Utf8(IOContext context, int features, ByteQuadsCanonicalizer names, byte[] body) {
      super(context, features, null, null, names, body, 0, body.length, 0, false);
    }

    /**
     * Reads the numbers of the array that has just begun, so that its end is the next token.
     *
     * @return empty, and nothing is consumed, unless they are 1 to {@code max} ordinary numbers
     */
    Optional<float[]> floats(int max) {
      var reader = new FloatArrayReader(_inputBuffer, _inputPtr);
      Optional<float[]> values = reader.read(max);
      if (values.isPresent()) {
        _inputPtr = reader.end();
      }
      return values;
    }

    /**
     * Decodes the text that has just begun, several times as fast as {@link #getBinaryValue}.
     *
     * @return empty, and nothing is consumed, unless it is padded base64 without escapes or spaces
     */
    Optional<ByteBuffer> base64() {
      byte[] body = _inputBuffer;
      int end = _inputPtr;
      while (end < body.length && body[end] != '"') {
        end++;
      }
      int length = end - _inputPtr;
      if (!_tokenIncomplete || end == body.length || length % 4 != 0) {
        return Optional.empty();
      }
      try {
        ByteBuffer bytes = Base64.getDecoder().decode(ByteBuffer.wrap(body, _inputPtr, length));
        _inputPtr = end + 1;
        _tokenIncomplete = false;
        return Optional.of(bytes);
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }
  }
}
