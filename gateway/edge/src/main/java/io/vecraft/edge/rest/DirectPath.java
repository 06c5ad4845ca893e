package io.vecraft.edge.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.Bytes;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SniHandler;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.Claim;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.edge.transport.Http1Requests;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers short searches over HTTP/1.1 before Armeria sees them, because its streams, futures and
 * contexts cost more than such a search, most of all while they are not compiled yet.
 *
 * <p>Only the reading of the request and the writing of the answer differ from the general path:
 * routes, handlers and {@link RestCall} are the same. A request takes the general path unless all
 * of this holds:
 *
 * <ul>
 *   <li>Its head is ordinary ({@link HeadReader}), and its body follows without delay.
 *   <li>Its route has a {@link Route.Handler.Staged staged} handler, which can answer it at once.
 *   <li>No decorator of the server would act on it.
 *   <li>All earlier requests of its connection are answered ({@link DirectConnection}).
 * </ul>
 *
 * <p>Safe for concurrent use.
 */
public final class DirectPath {
  private static final byte[] FILTER_NAME = "\"filter".getBytes(ISO_8859_1);
  private static final Pattern FILTER = Pattern.compile("\"filters?\"\\s*:\\s*(\\{\\s*)?\"");

  private static final int BODY_BYTES_MAX = 64 << 10;

  /** A target that Armeria would not change, as it does escapes and dots. */
  private static final Pattern PLAIN_TARGET = Pattern.compile("[A-Za-z0-9/_-]+");

  /** Armeria may be unaware of a connection's requests for this part of the idle limit. */
  private static final int IDLE_PARTS = 10;

  private final RestService service;
  private final Predicate<RequestHeaders> undecorated;
  private final Runnable answered;
  private final long bodyBytesMax;
  private final long idleMs;
  private volatile Second second = new Second(0, "");

  private record Second(long number, String text) {}

  /**
   * The direct path to the routes of a service.
   *
   * @param answered see {@link #counter}
   * @param undecorated whether the decorators of the server would pass a request on as it is
   */
  public DirectPath(RestService service, Runnable answered, Predicate<RequestHeaders> undecorated) {
    this.service = service;
    this.undecorated = undecorated;
    this.bodyBytesMax = Math.min(BODY_BYTES_MAX, service.tools().limits().get(Limit.BODY_BYTES));
    this.idleMs = service.tools().limits().get(Limit.IDLE_CONNECTION_MS);
    this.answered = answered;
  }

  /** Registers what counts the answers of all direct paths of a gateway. */
  public static Runnable counter(Metrics metrics) {
    return metrics
        .counter(
            "vecraft_gateway_direct_searches_total",
            "Searches that were answered on the direct path, which costs least")
        .labels();
  }

  /**
   * The idle timeout for Armeria. Its timer is reset only by requests that it sees, so a connection
   * sends one the general way now and then, and the timeout is longer by that interval: no
   * connection is closed before the limit.
   */
  public long idleTimeoutMs() {
    return idleMs + idleMs / IDLE_PARTS;
  }

  /** For how long after a request on the general path those of its connection may avoid it. */
  public long unseenNanos() {
    return TimeUnit.MILLISECONDS.toNanos(idleMs / IDLE_PARTS);
  }

  /** Adds the path to a new connection, where its bytes are no longer encrypted. */
  public void install(ChannelPipeline pipeline) {
    ChannelHandlerContext tls = pipeline.context(SniHandler.class);
    ChannelHandlerContext before =
        tls == null ? pipeline.context(FlushConsolidationHandler.class) : tls;
    long bodyLimit = service.tools().limits().get(Limit.BODY_BYTES);
    // The second comes to stand first, so the other sees only requests that it passes on.
    pipeline
        .addAfter(before.name(), null, Http1Requests.installer(bodyLimit))
        .addAfter(before.name(), null, new DirectConnection(this));
  }

  /** The route of a POST to that target, if it may be answered here. */
  Router.@Nullable Match route(String target) {
    if (!PLAIN_TARGET.matcher(target).matches()) {
      return null;
    }
    try {
      Router.Match match = service.router().match(HttpMethod.POST, target);
      return match.route().handler() instanceof Route.Handler.Staged ? match : null;
    } catch (VecraftException e) {
      return null;
    }
  }

  /** Whether a body of that length may be read here. */
  public boolean takes(long bodyBytes) {
    return bodyBytes > 0 && bodyBytes <= bodyBytesMax;
  }

  /** Whether the decorators of the server would pass the request on as it is. */
  public boolean isUndecorated(RequestHeaders headers) {
    return undecorated.test(headers);
  }

  public InFlight inFlight() {
    return service.tools().traffic().inFlight();
  }

  /** Counts an answer of gRPC's direct path. */
  public void count() {
    answered.run();
  }

  /** The answer to a request of a {@link #route}; empty if it has to take the general path. */
  Optional<Answer> answer(
      Router.Match match, RequestHeaders headers, InetAddress client, byte[] body, Claim claim) {
    if (!undecorated.test(headers) || RestCall.isCompressed(headers) || hasFilter(body)) {
      return Optional.empty();
    }
    var handler = (Route.Handler.Staged) match.route().handler();
    Optional<Answer> answer =
        new RestCall(service.tools(), headers, claim).atOnce(match, handler, client, body);
    if (answer.isPresent()) {
      answered.run();
    }
    return answer;
  }

  /** A search with a filter is never answered at once, and would be parsed twice. */
  private static boolean hasFilter(byte[] body) {
    int at = Bytes.indexOf(body, FILTER_NAME);
    return at >= 0
        && FILTER
            .matcher(new String(body, at, Math.min(32, body.length - at), ISO_8859_1))
            .lookingAt();
  }

  /** The value of the header {@code Date}. */
  public String date() {
    long number = System.currentTimeMillis() / 1_000;
    Second known = second;
    if (known.number != number) {
      known = new Second(number, DateFormatter.format(Date.from(Instant.ofEpochSecond(number))));
      second = known;
    }
    return known.text;
  }
}
