package io.vecraft.edge;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.cors.CorsService;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The origins whose web pages may read answers. Browsers attach no credential by themselves, so a
 * page needs a key or a token like any program.
 *
 * @param allowed as browsers write them, or {@code *} for all
 */
public record Origins(List<String> allowed) {
  private static final String ALL = "*";
  private static final Pattern FORM =
      Pattern.compile("\\*|[a-z][a-z0-9+.-]*://([\\w.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

  public static final Origins NONE = new Origins(List.of());

  /** Also takes an origin in another letter case, with its default port or a final slash. */
  public Origins {
    allowed = allowed.stream().map(Origins::normal).distinct().toList();
  }

  private static String normal(String given) {
    String origin =
        given
            .strip()
            .toLowerCase(Locale.ROOT)
            .replaceFirst("/$", "")
            .replaceFirst("^(http://.*):80$", "$1")
            .replaceFirst("^(https://.*):443$", "$1");
    if (!FORM.matcher(origin).matches()) {
      throw new IllegalArgumentException(
          "--allow-origin %s is not a scheme and a host, such as https://app.example"
              .formatted(given));
    }
    return origin;
  }

  /** Refuses to open a server without keys to every web site. */
  public void check(boolean requireKeys) {
    if (!requireKeys && allowsAll()) {
      throw new IllegalArgumentException(
          "--allow-origin '*' would open the data to every web site; add --require-keys");
    }
  }

  private boolean allowsAll() {
    return allowed.contains(ALL);
  }

  /** Whether the answer to a request needs further headers. */
  boolean concerns(RequestHeaders headers) {
    return !allowed.isEmpty() && headers.contains(HttpHeaderNames.ORIGIN);
  }

  void addTo(ServerBuilder server) {
    if (!allowed.isEmpty()) {
      server.decorator(
          (allowsAll() ? CorsService.builderForAnyOrigin() : CorsService.builder(allowed))
              .allowRequestMethods(
                  HttpMethod.GET,
                  HttpMethod.POST,
                  HttpMethod.PUT,
                  HttpMethod.PATCH,
                  HttpMethod.DELETE)
              .allowAllRequestHeaders(true)
              .exposeHeaders(ALL)
              .maxAge(Duration.ofMinutes(10))
              .newDecorator());
    }
  }
}
