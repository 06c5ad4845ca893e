package io.vecraft.edge.call;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.netty.util.AsciiString;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.RequestIds;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Holder;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.limits.RateLimiter;
import io.vecraft.edge.limits.TenantCharge;
import io.vecraft.journal.api.Tenants;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes calls of request headers. Safe for concurrent use. */
public final class CallFactory {
  private static final int REQUEST_ID_CHARS = 128;
  private static final String BEARER = "bearer ";
  private static final int TRACEPARENT_CHARS = 55;
  private static final int TRACE_ID_FROM = 3;
  private static final int TRACE_ID_TO = 35;
  private static final int SPAN_ID_TO = 52;
  private static final int DECIMAL_CHARS = 18;
  public static final Pattern OWNER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:/-]{0,252}");
  private static final Pattern ADDRESS_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):\\d+");

  private final Limits limits;
  private final Authenticator keys;
  private final RateLimiter rates;
  private final SessionTokens tokens;
  private final @Nullable AuditRecorder recorder;
  private final RequestIds requestIds = RequestIds.secure();

  public CallFactory(Limits limits, Authenticator keys, RateLimiter rates, SessionTokens tokens) {
    this(limits, keys, rates, tokens, null);
  }

  /**
   * The same with an audit log.
   *
   * @param recorder null if nothing is recorded
   */
  public CallFactory(
      Limits limits,
      Authenticator keys,
      RateLimiter rates,
      SessionTokens tokens,
      @Nullable AuditRecorder recorder) {
    this.recorder = recorder;
    this.limits = limits;
    this.keys = keys;
    this.rates = rates;
    this.tokens = tokens;
  }

  /** An id for a request that came without a usable one. */
  public String newRequestId() {
    return requestIds.next();
  }

  /** The id that a request came with. Proxies set X-Request-Id too, so a bad one is ignored. */
  public Optional<String> requestId(RequestHeaders headers) {
    return idempotencyKey(headers)
        .or(() ->
            Optional.ofNullable(headers.get(HeaderNames.REQUEST_ID))
                .filter(
                    id -> isRequestId(id) && headers.getAll(HeaderNames.REQUEST_ID).size() == 1));
  }

  /**
   * The id by which a write is deduplicated; a new one if it came without any.
   *
   * @param isNative false in the API of another product, whose callers trace by X-Request-Id
   * @throws VecraftException {@code invalid_header}
   */
  public String writeId(RequestHeaders headers, boolean isNative) {
    Optional<String> key = idempotencyKey(headers);
    String id = key.isEmpty() && isNative ? value(headers, HeaderNames.REQUEST_ID) : null;
    if (id == null) {
      return key.orElseGet(this::newRequestId);
    }
    if (!isRequestId(id)) {
      throw invalid(
          HeaderNames.REQUEST_ID,
          "1 to " + REQUEST_ID_CHARS + " of A-Z a-z 0-9 . _ : - are needed");
    }
    return id;
  }

  /** Earlier releases ignored the header, so no text of it is refused. */
  private static Optional<String> idempotencyKey(RequestHeaders headers) {
    if (!headers.contains(HeaderNames.IDEMPOTENCY_KEY)) {
      return Optional.empty();
    }
    String all = String.join(",", headers.getAll(HeaderNames.IDEMPOTENCY_KEY));
    // The IETF's draft has it in quotation marks.
    return given(CharMatcher.is('"').trimFrom(all))
        .map(key -> isRequestId(key) ? key : Hashing.sha256().hashString(key, UTF_8).toString());
  }

  /** Whether a text may be a request id. */
  public static boolean isRequestId(String id) {
    if (id.isEmpty() || id.length() > REQUEST_ID_CHARS) {
      return false;
    }
    for (int i = 0; i < id.length(); i++) {
      char c = id.charAt(i);
      boolean known =
          c >= 'a' && c <= 'z'
              || c >= 'A' && c <= 'Z'
              || c >= '0' && c <= '9'
              || c == '.'
              || c == '_'
              || c == ':'
              || c == '-';
      if (!known) {
        return false;
      }
    }
    return true;
  }

  /** When the answer is due, milliseconds from now. */
  public long timeoutMs(RequestHeaders headers) {
    String text = value(headers, HeaderNames.TIMEOUT_MS);
    if (text == null) {
      return Math.min(limits.get(Limit.TIMEOUT_DEFAULT_MS), limits.get(Limit.TIMEOUT_MS));
    }
    long ms = decimal(HeaderNames.TIMEOUT_MS, text);
    if (ms == 0) {
      throw invalid(HeaderNames.TIMEOUT_MS, "at least 1 is needed");
    }
    limits.check(Limit.TIMEOUT_MS, ms, display(HeaderNames.TIMEOUT_MS));
    return ms;
  }

  /**
   * The call of these headers: authenticated, within its rate, every header checked. That of a
   * public endpoint has no caller, and its headers are not read.
   *
   * @param client address that it comes from; wrong keys are counted by it
   * @throws VecraftException {@code unauthenticated}, {@code rate_limited}, {@code invalid_header},
   *     {@code invalid_token}, {@code incarnation_changed}
   */
  public Call call(
      Endpoint endpoint,
      RequestHeaders headers,
      String requestId,
      Deadline deadline,
      InetAddress client) {
    var audit = new CallAudit(recorder, () -> origin(headers, client));
    if (endpoint.isPublic()) {
      Principal stranger =
          endpoint == Endpoint.LOGIN ? Principal.at(origin(headers, client)) : Principal.NOBODY;
      var open = new Permit(stranger, endpoint);
      return new Call(
          requestId,
          false,
          open,
          "",
          0,
          Optional.empty(),
          Optional.empty(),
          deadline,
          audit,
          new TenantCharge(rates));
    }
    Principal principal;
    try {
      principal = authenticate(headers, client);
    } catch (VecraftException e) {
      Optional<Holder> holder = keyOf(headers).flatMap(keys::holderOf);
      audit.unauthenticated(endpoint, requestId, traceId(headers), holder, e);
      throw e;
    }
    rates.take(principal.name());
    String token = value(headers, HeaderNames.SESSION_TOKEN);
    ReadParams.check(headers);
    long stamp = token == null ? 0 : tokens.decode(token, "X-Session-Token");
    boolean given = requestId(headers).filter(requestId::equals).isPresent();
    Optional<String> tenant = tenant(headers);
    Permit permit = keys.permit(principal, endpoint, tenant);
    var charge = new TenantCharge(rates);
    permit.onTenant(charge::take);
    return new Call(
        requestId,
        given,
        permit,
        traceId(headers),
        stamp,
        owner(headers),
        tenant,
        deadline,
        audit,
        charge);
  }

  /** Takes back a call that will be made again, so that it counts once against its key's rate. */
  public void withdraw(Call call) {
    rates.giveBack(call.principal().name());
    call.charge().giveBack();
  }

  private Principal authenticate(RequestHeaders headers, InetAddress client) {
    try {
      return keys.authenticate(key(headers));
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.UNAUTHENTICATED) {
        throw e;
      }
      Optional<Principal> byKey = besideAuthorization(headers);
      if (byKey.isPresent()) {
        return byKey.get();
      }
      if (keyOf(headers).isPresent() || apiKey(headers).isPresent()) {
        rates.takeWrongKey(origin(headers, client));
      }
      throw keys.isRequired()
          ? e
          : new VecraftException(e.code(), e.reason() + "; this server needs no key, so send none");
    }
  }

  /** A gateway in front may send a credential of its own. */
  private Optional<Principal> besideAuthorization(RequestHeaders headers) {
    try {
      return apiKey(headers)
          .filter(_ -> headers.contains(HttpHeaderNames.AUTHORIZATION))
          .map(key -> keys.authenticate(Optional.of(key)));
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.UNAUTHENTICATED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * The address that the outermost trusted proxy saw, else the peer's. Each proxy appends an entry;
   * those before are the client's claim.
   */
  private InetAddress origin(RequestHeaders headers, InetAddress peer) {
    int hops = limits.getInt(Limit.PROXY_HOPS);
    if (hops == 0) {
      return peer;
    }
    String[] entries =
        String.join(",", headers.getAll(HttpHeaderNames.X_FORWARDED_FOR)).split(",", -1);
    String entry = entries[Math.max(0, entries.length - hops)].strip();
    Matcher withPort = ADDRESS_AND_PORT.matcher(entry);
    try {
      return InetAddress.ofLiteral(withPort.matches() ? withPort.group(1) : entry);
    } catch (IllegalArgumentException e) {
      return peer;
    }
  }

  /**
   * Checks that the key of a call that takes long is still accepted, and still allows it.
   *
   * @throws VecraftException {@code unauthenticated} or {@code permission_denied}
   */
  public void requireValid(Call call) {
    call.permit().requireStillAllowed(keys.current(call.principal()));
  }

  /**
   * Counts a call, which has been counted as one request, as that many.
   *
   * @throws VecraftException {@code rate_limited}
   */
  void countAs(Call call, int requests) {
    if (requests > 1) {
      rates.take(call.principal().name(), requests - 1);
      call.charge().takeMore(requests - 1);
    }
  }

  /** The token of a session that has seen no more than it came with. */
  public String sessionToken(Call call) {
    return tokens.encode(call.sessionStamp());
  }

  /**
   * The stamp after which a reader of events goes on.
   *
   * @throws VecraftException {@code invalid_header}
   */
  public static Optional<Long> lastEventId(RequestHeaders headers) {
    String text = value(headers, HeaderNames.LAST_EVENT_ID);
    if (text == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(StampText.decimal(text, "Last-Event-ID"));
    } catch (VecraftException e) {
      throw new VecraftException(ErrorCode.INVALID_HEADER, e.reason(), "Last-Event-ID");
    }
  }

  /** The token of a session that has seen everything up to the stamp. */
  public String sessionToken(long stamp) {
    return tokens.encode(stamp);
  }

  /** The key of a request, if its headers have one in the right form. */
  public static Optional<String> keyOf(RequestHeaders headers) {
    try {
      return key(headers);
    } catch (VecraftException e) {
      return Optional.empty();
    }
  }

  /** An empty key is none: programs send one where their variable for it is not set. */
  private static Optional<String> key(RequestHeaders headers) {
    return given(value(headers, HttpHeaderNames.AUTHORIZATION))
        .flatMap(CallFactory::bearer)
        .or(() -> apiKey(headers));
  }

  private static Optional<String> apiKey(RequestHeaders headers) {
    return given(value(headers, HeaderNames.API_KEY))
        .or(() -> given(value(headers, HeaderNames.PLAIN_API_KEY)));
  }

  private static Optional<String> bearer(String authorization) {
    // HTTP removes the blank before an empty key.
    String whole = authorization + " ";
    if (!whole.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      throw new VecraftException(ErrorCode.UNAUTHENTICATED, "Authorization: Bearer KEY is needed");
    }
    return given(whole.substring(BEARER.length()).trim());
  }

  private static Optional<String> given(@Nullable String value) {
    return Optional.ofNullable(value).filter(text -> !text.isBlank());
  }

  /**
   * The trace id of {@code 00-TRACE-SPAN-FLAGS} (later versions may go on after that); of the
   * request's own span where the caller has none, or one that is not valid: W3C Trace Context wants
   * that ignored, since proxies and agents write the header, not the caller.
   */
  private static String traceId(RequestHeaders headers) {
    List<String> given = headers.getAll(HeaderNames.TRACEPARENT);
    if (given.size() == 1 && isTraceParent(given.getFirst())) {
      return given.getFirst().substring(TRACE_ID_FROM, TRACE_ID_TO);
    }
    SpanContext ours = Span.current().getSpanContext();
    return ours.isValid() ? ours.getTraceId() : "";
  }

  private static boolean isTraceParent(String text) {
    boolean wellFormed =
        text.length() >= TRACEPARENT_CHARS
            && (text.length() == TRACEPARENT_CHARS
                || !text.startsWith("00") && text.charAt(TRACEPARENT_CHARS) == '-')
            && isHex(text, 0, 2)
            && !text.startsWith("ff")
            && text.charAt(2) == '-'
            && isHex(text, TRACE_ID_FROM, TRACE_ID_TO)
            && text.charAt(TRACE_ID_TO) == '-'
            && isHex(text, TRACE_ID_TO + 1, SPAN_ID_TO)
            && text.charAt(SPAN_ID_TO) == '-'
            && isHex(text, SPAN_ID_TO + 1, TRACEPARENT_CHARS);
    return wellFormed
        && !isZero(text.substring(TRACE_ID_FROM, TRACE_ID_TO))
        && !isZero(text.substring(TRACE_ID_TO + 1, SPAN_ID_TO));
  }

  private static boolean isZero(String hex) {
    return hex.chars().allMatch(c -> c == '0');
  }

  private static Optional<String> owner(RequestHeaders headers) {
    Optional<String> owner = Optional.ofNullable(value(headers, HeaderNames.COLLECTION_OWNER));
    if (owner.isPresent() && !OWNER.matcher(owner.get()).matches()) {
      throw invalid(HeaderNames.COLLECTION_OWNER, "a text of the form " + OWNER + " is needed");
    }
    return owner;
  }

  private static Optional<String> tenant(RequestHeaders headers) {
    String tenant = value(headers, HeaderNames.TENANT);
    if (tenant != null && !Tenants.isName(tenant)) {
      throw invalid(HeaderNames.TENANT, Tenants.RULE);
    }
    return Optional.ofNullable(tenant);
  }

  private static boolean isHex(String text, int from, int to) {
    for (int i = from; i < to; i++) {
      char c = text.charAt(i);
      if (!(c >= '0' && c <= '9' || c >= 'a' && c <= 'f')) {
        return false;
      }
    }
    return true;
  }

  /**
   * The value of a header that may appear once: of two values it would be open which one holds.
   *
   * @throws VecraftException {@code invalid_header} when it appears more than once
   */
  public static @Nullable String value(RequestHeaders headers, AsciiString name) {
    String first = headers.get(name);
    if (first != null && headers.getAll(name).size() > 1) {
      throw invalid(name, "it appears more than once");
    }
    return first;
  }

  /** The value of a header that is a whole number, 0 or more. */
  static long decimal(AsciiString name, String text) {
    boolean digits =
        !text.isEmpty()
            && text.length() <= DECIMAL_CHARS
            && text.chars().allMatch(c -> c >= '0' && c <= '9');
    if (!digits) {
      throw invalid(name, "a whole number, 0 or more, is needed");
    }
    return Long.parseLong(text);
  }

  static VecraftException invalid(AsciiString header, String needed) {
    return new VecraftException(
        ErrorCode.INVALID_HEADER, "header " + display(header) + ": " + needed, display(header));
  }

  /** A header as people write it: {@code X-Timeout-Ms}. */
  static String display(AsciiString name) {
    if (name.equals(HeaderNames.TRACEPARENT)) {
      return name.toString();
    }
    var shown = new StringBuilder(name.length());
    boolean first = true;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      shown.append(first ? Character.toUpperCase(c) : c);
      first = c == '-';
    }
    return shown.toString();
  }
}
