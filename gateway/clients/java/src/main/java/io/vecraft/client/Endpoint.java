package io.vecraft.client;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The address of a server: scheme, host, port and the path before {@code /v1}. */
record Endpoint(URI uri) {
  static final String LOCAL = "http://127.0.0.1:8750";

  private static final int DEFAULT_PORT = 8750;
  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://.*");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(?:\\[[^]]*]|[^:/]*):\\d+(?:/.*)?");
  private static final Pattern LOCAL_HOST =
      Pattern.compile("(?i)(.*\\.)?localhost\\.?|127(\\.\\d+){3}|\\[::1?]|0\\.0\\.0\\.0");

  /**
   * Reads an address. {@code db:8750} means HTTP, and {@code db} has port 8750.
   *
   * @param field names the address in errors
   */
  static Endpoint of(String address, String field) {
    String text = address.strip();
    boolean hasScheme = SCHEME.matcher(text).matches();
    int port = hasScheme || HOST_AND_PORT.matcher(text).matches() ? -1 : DEFAULT_PORT;
    try {
      URI uri = new URI(hasScheme ? text : "http://" + text);
      String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
      if ((scheme.equals("http") || scheme.equals("https")) && uri.getHost() != null) {
        String path = uri.getRawPath().replaceFirst("/+$", "");
        int known = uri.getPort() == -1 ? port : uri.getPort();
        return new Endpoint(
            URI.create(scheme + "://" + uri.getHost() + (known == -1 ? "" : ":" + known) + path));
      }
    } catch (URISyntaxException e) {
      // Reported below.
    }
    throw Failure.invalid(field, "'" + text + "' is not an address such as " + LOCAL);
  }

  URI resolve(String path) {
    return URI.create(uri + path);
  }

  /** Whether it is this machine, which no proxy can reach. */
  boolean isLocal() {
    return LOCAL_HOST.matcher(uri.getHost()).matches();
  }

  /** The proxy that the JVM's settings choose, in the way of the JDK's HTTP client. */
  Optional<String> proxy() {
    return Optional.ofNullable(ProxySelector.getDefault())
        .filter(selector -> !isLocal())
        .flatMap(selector -> selector.select(uri).stream().findFirst())
        .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
        .map(proxy -> (InetSocketAddress) proxy.address())
        .map(address -> address.getHostString() + ":" + address.getPort());
  }

  /** What to say when no connection could be made. */
  String unreachable(String cause) {
    Optional<String> proxy = proxy();
    if (proxy.isPresent()) {
      return "no connection to %s through the proxy %s: %s; check -D%s.proxyHost, or add %s to -Dhttp.nonProxyHosts"
          .formatted(uri, proxy.get(), cause, uri.getScheme(), uri.getHost());
    }
    String message = "no connection to " + uri + ": " + cause;
    if (!isLocal()) {
      return message + "; check the address and that the server runs";
    }
    int port = uri.getPort() == -1 ? 80 : uri.getPort();
    return message
        + "; start a server with: ./vecraft standalone --data ./data"
        + (port == DEFAULT_PORT ? "" : " --port " + port);
  }

  @Override
  public String toString() {
    return uri.toString();
  }
}
