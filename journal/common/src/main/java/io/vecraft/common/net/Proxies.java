package io.vecraft.common.net;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the proxy for calls to outside services: {@code HTTPS_PROXY} or {@code HTTP_PROXY} by the
 * scheme of the URL, unless {@code NO_PROXY} matches its host. Names in lower case come first.
 * Loopback addresses are reached directly. Java's own properties, such as {@code https.proxyHost},
 * take precedence over the variables. Immutable.
 */
public final class Proxies extends ProxySelector {
  private static final Logger LOG = LoggerFactory.getLogger(Proxies.class);
  private static final Map<String, Integer> DEFAULT_PORTS = Map.of("http", 80, "https", 443);
  private static final Pattern RANGE = Pattern.compile("(.+)/(\\d{1,3})");
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.+]|[^:]+):(\\d{1,5})");
  private static final CharMatcher BRACKETS = CharMatcher.anyOf("[]");

  /**
   * A proxy server.
   *
   * @param source the variable or property that names it
   */
  public record Route(
      String source, InetSocketAddress address, Optional<PasswordAuthentication> user) {
    /** The value of the header {@code Proxy-Authorization}. */
    public Optional<String> authorization() {
      return user.map(u -> u.getUserName() + ":" + String.valueOf(u.getPassword()))
          .map(pair -> Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)))
          .map(encoded -> "Basic " + encoded);
    }

    @Override
    public String toString() {
      return "the proxy %s:%d of %s".formatted(address.getHostString(), address.getPort(), source);
    }
  }

  private final Map<String, Route> byScheme = new HashMap<>();
  private final List<String> exceptions;

  /** The proxies that these variables name. */
  public Proxies(Map<String, String> environment) {
    for (String scheme : DEFAULT_PORTS.keySet()) {
      variable(environment, scheme + "_proxy")
          .flatMap(name -> parse(name, environment.getOrDefault(name, "").strip()))
          .ifPresent(route -> byScheme.put(scheme, route));
    }
    String excepted = variable(environment, "no_proxy").map(environment::get).orElse("");
    exceptions =
        Splitter.onPattern("[,\\s]")
            .omitEmptyStrings()
            .splitToList(excepted.toLowerCase(Locale.ROOT));
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Stream.of(name, name.toUpperCase(Locale.ROOT))
        .filter(spelling -> !environment.getOrDefault(spelling, "").isBlank())
        .findFirst();
  }

  private static Optional<Route> parse(String variable, String value) {
    try {
      URI url = new URI(value.contains("://") ? value : "http://" + value);
      if ("http".equalsIgnoreCase(url.getScheme()) && url.getHost() != null) {
        var address = InetSocketAddress.createUnresolved(host(url), port(url));
        return Optional.of(
            new Route(
                variable, address, Optional.ofNullable(url.getUserInfo()).map(Proxies::user)));
      }
    } catch (URISyntaxException | IllegalArgumentException e) {
      // The exception quotes the value, which may contain a password.
    }
    LOG.warn("{} is ignored: it is not of the form http://[USER:PASSWORD@]HOST:PORT", variable);
    return Optional.empty();
  }

  private static PasswordAuthentication user(String userInfo) {
    List<String> parts = Splitter.on(':').limit(2).splitToList(userInfo);
    return new PasswordAuthentication(
        parts.getFirst(), (parts.size() > 1 ? parts.getLast() : "").toCharArray());
  }

  /** The proxy for a URL; empty if it is reached directly. */
  public Optional<Route> route(URI url) {
    String property = scheme(url) + ".proxyHost";
    if (System.getProperty(property) != null) {
      return ProxySelector.getDefault().select(url).getFirst().address()
              instanceof InetSocketAddress address
          ? Optional.of(new Route(property, address, userOfProperties(scheme(url))))
          : Optional.empty();
    }
    String host = host(url);
    boolean direct =
        host.equals("localhost")
            || address(host).filter(a -> a.isLoopbackAddress() || a.isAnyLocalAddress()).isPresent()
            || exceptions.stream().anyMatch(entry -> matches(entry, host, port(url)));
    return direct ? Optional.empty() : Optional.ofNullable(byScheme.get(scheme(url)));
  }

  private static Optional<PasswordAuthentication> userOfProperties(String scheme) {
    return Optional.ofNullable(System.getProperty(scheme + ".proxyUser"))
        .map(name -> user(name + ":" + System.getProperty(scheme + ".proxyPassword", "")));
  }

  /** An entry is *, a range, or an address or a domain with its subdomains, perhaps with a port. */
  private static boolean matches(String entry, String host, int port) {
    Matcher range = RANGE.matcher(entry);
    if (range.matches()) {
      return isInRange(host, range.group(1), Integer.parseInt(range.group(2)));
    }
    Matcher withPort = WITH_PORT.matcher(entry);
    if (withPort.matches()) {
      return Integer.parseInt(withPort.group(2)) == port && matches(withPort.group(1), host, port);
    }
    if (entry.equals("*")) {
      return true;
    }
    if (address(host).isPresent()) {
      return address(host).equals(address(entry));
    }
    String domain = CharMatcher.anyOf("*.").trimFrom(entry);
    return host.equals(domain) || host.endsWith("." + domain);
  }

  private static boolean isInRange(String host, String network, int prefixBits) {
    byte[] own = address(host).map(InetAddress::getAddress).orElse(new byte[0]);
    byte[] first = address(network).map(InetAddress::getAddress).orElse(new byte[0]);
    int differingBits = new BigInteger(1, own).xor(new BigInteger(1, first)).bitLength();
    return own.length > 0
        && own.length == first.length
        && differingBits <= own.length * Byte.SIZE - prefixBits;
  }

  /** Names are not resolved: behind a proxy that often fails, and takes long. */
  private static Optional<InetAddress> address(String text) {
    return Optional.of(BRACKETS.trimFrom(text))
        .filter(InetAddresses::isInetAddress)
        .map(InetAddresses::forString);
  }

  private static String scheme(URI url) {
    return String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
  }

  private static String host(URI url) {
    return CharMatcher.anyOf("[].")
        .trimFrom(String.valueOf(url.getHost()))
        .toLowerCase(Locale.ROOT);
  }

  private static int port(URI url) {
    return url.getPort() >= 0 ? url.getPort() : DEFAULT_PORTS.getOrDefault(scheme(url), 0);
  }

  @Override
  public List<Proxy> select(URI url) {
    return List.of(
        route(url).map(r -> new Proxy(Proxy.Type.HTTP, r.address())).orElse(Proxy.NO_PROXY));
  }

  @Override
  public void connectFailed(URI url, SocketAddress proxy, IOException failure) {
    // There is no other proxy to try.
  }
}
