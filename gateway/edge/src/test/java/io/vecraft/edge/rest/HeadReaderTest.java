package io.vecraft.edge.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeadReaderTest {
  private static final String FIRST = "POST /v1/vectors/search HTTP/1.1\r\n";
  private static final String HEAD =
      FIRST + "Host: localhost\r\nX-Request-Id:  a:b \r\nContent-Length: 12\r\n\r\n";

  @Test
  void readsAnOrdinaryHeadOnlyOnceItIsComplete() {
    var reader = new HeadReader();
    for (int length = 0; length < HEAD.length(); length++) {
      assertThat(reader.read(HEAD.substring(0, length))).isEqualTo(-1);
    }
    assertThat(reader.read(HEAD + "{")).isEqualTo(HEAD.length());
    assertThat(reader.bodyBytes()).isEqualTo(12);
    assertThat(reader.headers().get("x-request-id")).isEqualTo("a:b");
  }

  @Test
  void nothingOfTheLastHeadIsLeftInTheNext() {
    var reader = new HeadReader();
    reader.read(HEAD);
    assertThat(reader.read(FIRST + "Host: localhost\r\n\r\n")).isPositive();
    assertThat(reader.bodyBytes()).isZero();
    assertThat(reader.headers().contains("x-request-id")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Transfer-Encoding: chunked",
        "Upgrade: h2c",
        "Expect: 100-continue",
        "Sec-WebSocket-Key1: 1",
        "Connection: close",
        "Content-Length: 12",
        "Host: other",
        "Name : value",
        " folded",
        "Name: a\nb"
      })
  void leavesUnusualHeadsToTheGeneralParser(String line) {
    assertThat(new HeadReader().read(HEAD.replace("\r\n\r\n", "\r\n" + line + "\r\n\r\n")))
        .isEqualTo(-1);
  }

  @Test
  void whatItAcceptsTheGeneralParserReadsAlike() {
    var random = new Random(Long.getLong("vecraft.seed", 1));
    String characters = " \t\r\n:,;+-_/%019aZ\0\177\377";
    var reader = new HeadReader();
    int accepted = 0;
    for (int i = 0; i < 5_000; i++) {
      var changed = new StringBuilder(HEAD);
      for (int n = random.nextInt(3); n >= 0; n--) {
        int at = random.nextInt(changed.length());
        int pick = random.nextInt(characters.length());
        changed.replace(
            at, at + random.nextInt(2), characters.substring(pick, pick + random.nextInt(2)));
      }
      int length = reader.read(changed.toString());
      if (length > 0 && reader.isPost()) {
        accepted++;
        assertAlike(reader, changed.substring(0, length));
      }
    }
    assertThat(accepted).isBetween(500, 4_500);
  }

  private static void assertAlike(HeadReader reader, String head) {
    var channel = new EmbeddedChannel(new HttpRequestDecoder());
    channel.writeInbound(Unpooled.copiedBuffer(head, StandardCharsets.ISO_8859_1));
    HttpRequest request = channel.readInbound();
    channel.finishAndReleaseAll();
    assertThat(request.decoderResult().isSuccess()).as(head).isTrue();
    assertThat(reader.target()).isEqualTo(request.uri());
    assertThat(reader.bodyBytes()).as(head).isEqualTo(HttpUtil.getContentLength(request, 0L));
    List<String> expected = new ArrayList<>(List.of(":method=POST", ":path=" + request.uri()));
    request
        .headers()
        .forEach(h -> expected.add(h.getKey().toLowerCase(Locale.ROOT) + "=" + h.getValue()));
    assertThat(reader.headers().stream().map(h -> h.getKey() + "=" + h.getValue()))
        .containsExactlyInAnyOrderElementsOf(expected);
  }
}
