package io.vecraft.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address of a server: scheme, host, port and the path before {@code /v1}. */
record Endpoint(URI uri) {
  static final String LOCAL = "http://127.0.0.1:8750";

  private static final int DEFAULT_PORT = 8750;
  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://.*");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(?:\\[[^]]*]|[^:/]*):\\d+(?:/.*)?");

  /** URI finds no host in a name with an underscore, as containers have them. */
  private static final Pattern ANY_NAME = Pattern.compile("([\\w.-]+)(?::\\d{1,5})?");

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
      Matcher name = ANY_NAME.matcher(String.valueOf(uri.getRawAuthority()));
      if (name.matches() && name.group(1).contains("_") && scheme.matches("https?")) {
        if (scheme.equals("https")) {
          throw Failure.invalid(field, "Java accepts no certificate for a name with an underscore");
        }
        String more = port == -1 ? "" : ":" + port;
        return new Endpoint(
            URI.create("http://" + name.group() + more + uri.getRawPath().replaceFirst("/+$", "")));
      }
    } catch (URISyntaxException e) {
      // Reported below.
    }
    throw Failure.invalid(field, "'" + text + "' is not an address such as " + LOCAL);
  }

  URI resolve(String path) {
    if (uri.getHost() != null) {
      return URI.create(uri + path);
    }
    // The JDK's HTTP client refuses such a name, so it gets the address.
    String port = uri.getRawAuthority().substring(host().length());
    return URI.create("http://" + address() + port + uri.getRawPath() + path);
  }

  private String address() {
    try {
      String address = InetAddress.getByName(host()).getHostAddress();
      return address.contains(":") ? "[" + address + "]" : address;
    } catch (UnknownHostException e) {
      // No resolver knows this name, so the attempt fails as with any unknown host.
      return "unknown.invalid";
    }
  }

  String host() {
    return uri.getHost() != null ? uri.getHost() : uri.getRawAuthority().replaceFirst(":.*", "");
  }

  int port() {
    String port = uri.getRawAuthority().substring(host().length());
    return port.isEmpty() ? DirectConnection.defaultPort(uri) : Integer.parseInt(port.substring(1));
  }

  /** Whether it is this machine, which no proxy can reach. */
  boolean isLocal() {
    return LOCAL_HOST.matcher(host()).matches();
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
          .formatted(uri, proxy.get(), cause, uri.getScheme(), host());
    }
    String message = "no connection to " + uri + ": " + cause;
    if (!isLocal()) {
      return message + "; check the address and that the server runs";
    }
    int port = port();
    return message
        + "; start a server with: ./vecraft standalone --data ./data"
        + (port == DEFAULT_PORT ? "" : " --port " + port);
  }

  @Override
  public String toString() {
    return uri.toString();
  }
}
