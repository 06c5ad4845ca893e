package io.vecraft.edge.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The bytes are compared with those of Jackson's generator. */
class JsonOutTest {
  private final ByteArrayOutputStream expected = new ByteArrayOutputStream();

  private JsonGenerator jackson() throws IOException {
    return new JsonFactory().createGenerator(expected);
  }

  @Test
  void writesEveryCharacterAtEveryDistanceFromTheEndOfItsBuffer() throws IOException {
    for (int c = 0; c <= Character.MAX_VALUE; c++) {
      String text = "a".repeat(50 + c % 15) + (char) c + "😀".repeat(c % 2) + "z".repeat(c % 7);
      expected.reset();
      try (JsonGenerator json = jackson()) {
        json.writeStartObject();
        json.writeStringField(text, text);
        json.writeEndObject();
      }
      assertThat(new JsonOut(0).object().text(text, text).endObject().bytes())
          .isEqualTo(expected.toByteArray());
    }
  }

  @Test
  void writesEveryKindOfValue() throws IOException {
    var out = new JsonOut(0).array();
    try (JsonGenerator json = jackson()) {
      json.writeStartArray();
      for (long whole : new long[] {0, -1, Long.MIN_VALUE, Long.MAX_VALUE}) {
        out.number(whole).stamp(whole);
        json.writeNumber(whole);
        json.writeString(Long.toUnsignedString(whole));
      }
      for (float real : new float[] {-0f, 0.1f, 1e-9f, Float.NaN, Float.NEGATIVE_INFINITY}) {
        out.number(real).number((double) real);
        json.writeNumber(real);
        json.writeNumber((double) real);
      }
      out.object().name(new SerializedString("a")).nothing().bool("b", true);
      out.raw("c", "[1]".getBytes(StandardCharsets.UTF_8)).raw("d", new byte[0]);
      out.floats("e", new float[] {1, 2}).array("f").endArray().endObject();
      json.writeRawValue("{\"a\":null,\"b\":true,\"c\":[1],\"d\":{},\"e\":[1.0,2.0],\"f\":[]}");
      json.writeEndArray();
    }
    assertThat(out.string()).isEqualTo(expected.toString(StandardCharsets.UTF_8));
  }
}
