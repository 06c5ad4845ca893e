package io.vecraft.edge;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.rest.RestErrors;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collection;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps pages of other sites away from a server that requires no API key. A browser on the same
 * machine reaches its port, and sends what any page asks it to: with {@code Origin} naming the
 * page's site, or, where that site's name was pointed to this machine, with {@code Host} naming it.
 *
 * <p>A request is served if the names in both headers are names of this machine or allowed ones.
 * Pages of this machine may have any port.
 */
final class BrowserGuard implements DecoratingHttpServiceFunction {
  private static final String UNKNOWN = "(unknown)";
  private static final Pattern NAME_AND_PORT = Pattern.compile("([\\w.-]+)(:\\d*)?");

  private final Set<String> allowed;
  private final Origins origins;
  private final RestErrors errors;

  /** The last {@code Host} that was allowed: most requests repeat it, and need no parsing. */
  private volatile String lastAuthority = "localhost";

  /**
   * @param allowed names of hosts, in any letter case, that are served beside those of this machine
   */
  BrowserGuard(Collection<String> allowed, Origins origins, RestErrors errors) {
    this.origins = origins;
    this.allowed = allowed.stream().map(BrowserGuard::normal).collect(Collectors.toSet());
    this.errors = errors;
  }

  @Override
  public HttpResponse serve(HttpService next, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    String refused = refused(request.headers());
    return refused == null ? next.serve(context, request) : refuse(request.headers(), refused);
  }

  /** Whether a request with these headers is served. */
  boolean allows(RequestHeaders headers) {
    return refused(headers) == null;
  }

  /** The kind of requests that this one is refused with; null if it is served. */
  private @Nullable String refused(RequestHeaders headers) {
    String authority = headers.authority();
    if (authority != null && !authority.equals(lastAuthority)) {
      String host = hostOf("http://" + authority);
      if (!isAllowed(host)) {
        return "for the host name " + host;
      }
      lastAuthority = authority;
    }
    for (String origin : headers.getAll(HttpHeaderNames.ORIGIN)) {
      String site = hostOf(origin);
      if (!isAllowed(site) && !origins.allowed().contains(origin)) {
        return "from web pages of " + site;
      }
    }
    return null;
  }

  private HttpResponse refuse(RequestHeaders headers, String which) {
    return errors.refuse(
        headers,
        new VecraftException(
            ErrorCode.PERMISSION_DENIED,
            "requests %s are refused, because this server requires no API key; start it with"
                    .formatted(which)
                + " --allow-host NAME or with --require-keys"));
  }

  private boolean isAllowed(String host) {
    return isThisMachine(host) || allowed.contains(host);
  }

  /** Browsers resolve {@code localhost} and the names below it themselves, to this machine. */
  private static boolean isThisMachine(String host) {
    if (host.equals("localhost") || host.endsWith(".localhost")) {
      return true;
    }
    try {
      return InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** The host of a URL, or a text that is none where it names none, as the origin "null" does. */
  private static String hostOf(String url) {
    try {
      URI uri = new URI(url);
      if (uri.getHost() != null) {
        return normal(uri.getHost());
      }
      // URI finds no host in a name with an underscore, as upstreams and containers have them.
      Matcher name = NAME_AND_PORT.matcher(Objects.toString(uri.getRawAuthority(), ""));
      return name.matches() ? normal(name.group(1)) : UNKNOWN;
    } catch (URISyntaxException e) {
      return UNKNOWN;
    }
  }

  private static String normal(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    if (name.startsWith("[") && name.endsWith("]")) {
      return name.substring(1, name.length() - 1);
    }
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }
}
