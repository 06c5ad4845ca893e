package io.vecraft.edge.grpc;

import com.linecorp.armeria.common.RequestHeaders;
import io.grpc.Context;
import io.grpc.Metadata;
import io.vecraft.common.error.Warning;
import io.vecraft.common.load.Claim;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.HeaderNames;
import java.util.List;

/** One call of a gRPC method: the headers that came and those that go. */
public final class GrpcCall {
  static final Context.Key<GrpcCall> KEY = Context.key("vecraft-call");
  static final Metadata.Key<String> REQUEST_ID = key(HeaderNames.REQUEST_ID.toString());
  static final Metadata.Key<String> SESSION_TOKEN = key(HeaderNames.SESSION_TOKEN.toString());

  private static final Metadata.Key<String> WARNING = key("x-warning");

  private final Call call;
  private final Claim claim;
  private final Transport transport;
  private final String method;
  private final io.opentelemetry.context.Context trace;
  private final long start = System.nanoTime();
  private volatile String sessionToken = "";
  private volatile List<Warning> warnings = List.of();
  private volatile long failedAt;
  private volatile boolean mayHaveWritten;
  private volatile boolean withdrawn;

  GrpcCall(
      Call call,
      Claim claim,
      Transport transport,
      String method,
      io.opentelemetry.context.Context trace) {
    this.trace = trace;
    this.call = call;
    this.claim = claim;
    this.transport = transport;
    this.method = method;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  public Call call() {
    return call;
  }

  public RequestHeaders headers() {
    return transport.headers();
  }

  /** Keeps the stream open for a message that asks for more time than its headers do. */
  public void allow(long ms) {
    long wanted = ms + CallInterceptor.GRACE_MS;
    if (!headers().contains("grpc-timeout") && wanted > transport.timeoutMs()) {
      transport.timeoutMs(wanted);
    }
  }

  Claim claim() {
    return claim;
  }

  Transport transport() {
    return transport;
  }

  /** The call would have to wait, so it ends without an answer and is made again. */
  void withdraw() {
    withdrawn = true;
  }

  boolean isWithdrawn() {
    return withdrawn;
  }

  String method() {
    return method;
  }

  /** What work for the call runs in, for its spans. */
  io.opentelemetry.context.Context trace() {
    return trace;
  }

  public long nanos() {
    return System.nanoTime() - start;
  }

  /** The token goes into the headers of the answer, if it is known when they are sent. */
  public String token(String token) {
    sessionToken = token;
    return token;
  }

  /** Puts warnings into the headers of an answer whose message has no field for them. */
  public void warn(List<Warning> all) {
    warnings = all;
  }

  /** An error tells of the data at that stamp; 0: it does not. */
  void failedAt(long stamp) {
    failedAt = stamp;
  }

  long failedAt() {
    return failedAt;
  }

  void handsOver() {
    mayHaveWritten = true;
  }

  boolean mayHaveWritten() {
    return mayHaveWritten;
  }

  /** Adds to the headers of the answer what all answers have. */
  void complete(Metadata answer) {
    answer.put(REQUEST_ID, call.requestId());
    for (Warning warning : warnings) {
      answer.put(WARNING, warning.message().replaceAll("[^ -~]", "?"));
    }
    String token = sessionToken;
    if (!token.isEmpty()) {
      answer.put(SESSION_TOKEN, token);
    }
  }
}
