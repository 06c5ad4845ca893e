package io.vecraft.console;

import com.google.common.hash.Hashing;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** One file of the page, as it is and compressed, with the headers that protect the page. */
final class PageFile {
  static final String INDEX = "index.html";

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; worker-src 'self'; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";
  private static final Pattern ASSET =
      Pattern.compile("([\\w-]+/){0,4}[\\w-]+\\.(js|css|svg|json)");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml",
          "json", "application/json");

  private final String name;
  private final byte[] plain;
  private final byte[] gzipped;
  private final String tag;

  PageFile(String name, byte[] plain) {
    this.name = name;
    this.plain = plain;
    var compressed = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(compressed)) {
      out.write(plain);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.gzipped = compressed.toByteArray();
    // It follows from the content, so all gateways of a cluster agree on it.
    this.tag = "\"" + Hashing.sha256().hashBytes(plain).toString().substring(0, 32) + "\"";
  }

  /** Whether a script, style sheet or image could have this name; none leads out of the page. */
  static boolean isAssetName(String name) {
    return ASSET.matcher(name).matches();
  }

  /** The file of that name, or null if the page has none. */
  static @Nullable PageFile read(String name) {
    try (InputStream in = PageFile.class.getResourceAsStream("page/" + name)) {
      return in == null ? null : new PageFile(name, in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Browsers keep the file and ask whether it has changed, so an upgrade shows at once. */
  HttpResponse answer(RequestHeaders request) {
    ResponseHeadersBuilder headers =
        ResponseHeaders.builder(HttpStatus.OK)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-cache")
            .set(HttpHeaderNames.ETAG, "W/" + tag)
            .set(
                HttpHeaderNames.VARY,
                name.equals(INDEX) ? "Accept, Accept-Encoding" : "Accept-Encoding")
            .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY)
            .set(HttpHeaderNames.X_FRAME_OPTIONS, "DENY")
            .set(HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff")
            .set(HttpHeaderNames.REFERRER_POLICY, "same-origin");
    if (HeaderLists.entries(request.getAll(HttpHeaderNames.IF_NONE_MATCH))
        .anyMatch(known -> known.endsWith(tag))) {
      return HttpResponse.of(headers.status(HttpStatus.NOT_MODIFIED).build());
    }
    String extension = name.substring(name.lastIndexOf('.') + 1);
    headers.set(HttpHeaderNames.CONTENT_TYPE, Objects.requireNonNull(TYPES.get(extension)));
    boolean compress = HeaderLists.accepts(request.getAll(HttpHeaderNames.ACCEPT_ENCODING), "gzip");
    if (compress) {
      headers.set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
    }
    return HttpResponse.of(headers.build(), HttpData.wrap(compress ? gzipped : plain));
  }
}
