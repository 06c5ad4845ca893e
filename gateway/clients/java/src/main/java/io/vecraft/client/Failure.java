package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Why a call failed. The code and the status alone decide the class of its exception. */
record Failure(
    int status,
    String code,
    String reason,
    String field,
    String requestId,
    @Nullable Throwable cause) {
  static final String UNREACHABLE = "unreachable";
  static final String TIMEOUT = "timeout";

  private static final Pattern ITEM = Pattern.compile("vectors\\[([0-9]{1,9})](.*)");

  /** A request that cannot be sent. */
  static VecraftException invalid(String field, String reason) {
    return new Failure(0, "invalid_argument", reason, field, "", null).exception();
  }

  /** A failure of the client itself. */
  static VecraftException local(String code, String reason) {
    return new Failure(0, code, reason, "", "", null).exception();
  }

  /** An error of the server, or what a proxy in front of it answered. */
  static Failure of(int status, byte[] body, String requestId) {
    JsonNode error = Json.parse(body).path("error");
    return new Failure(
        status,
        error.path("code").asText("http_" + status),
        error.path("message").asText("the server answered " + status),
        error.path("field").asText(""),
        error.path("request_id").asText(requestId),
        null);
  }

  /** An answer that Vecraft does not give, such as the page of a proxy. */
  static Failure notVecraft(int status, String requestId, String detail) {
    return new Failure(
        status,
        "unexpected_answer",
        "the answer is not one of Vecraft (status " + status + detail + "): check the endpoint",
        "",
        requestId,
        null);
  }

  /** A connection that could not be made, broke or was silent for too long. */
  static Failure of(IOException cause, Endpoint endpoint, String requestId) {
    String detail = detail(cause);
    if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
      return new Failure(0, UNREACHABLE, endpoint.unreachable(detail), "", requestId, cause);
    }
    String code = cause instanceof HttpTimeoutException ? TIMEOUT : UNREACHABLE;
    String reason = "no answer from " + endpoint + ": " + detail;
    return new Failure(0, code, reason, "", requestId, cause);
  }

  /** The JDK's exceptions often have no message. */
  private static String detail(IOException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException) {
        return "the host is unknown";
      }
      if (cause.getMessage() != null) {
        return cause.getMessage();
      }
    }
    return failure instanceof ConnectException
        ? "the connection was refused"
        : failure.getClass().getSimpleName();
  }

  /**
   * The failure of a part of something, as one of the whole.
   *
   * @param before the number of records before the part, which its errors do not count
   * @param written the number of records that are written
   */
  static RuntimeException ofPart(Throwable thrown, long before, long written, String requestId) {
    return ofPart(thrown, before, written, "written", requestId);
  }

  /** The same with another verb for what was done to the {@code records}. */
  static RuntimeException ofPart(
      Throwable thrown, long before, long records, String done, String requestId) {
    Throwable failure =
        thrown instanceof CompletionException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown;
    if (!(failure instanceof VecraftException e)) {
      return failure instanceof RuntimeException other ? other : new CompletionException(failure);
    }
    String field = after(e.status() == 0 ? 0 : before, e.field().orElse(""));
    String reason =
        e.reason() + (records == 0 ? "" : "; " + records + " records were " + done + " before");
    return new Failure(e.status(), e.code(), reason, field, requestId, e.getCause()).exception();
  }

  /** A field of a request as one of the whole, in which so many records come before. */
  static String after(long before, String field) {
    Matcher item = ITEM.matcher(field);
    return item.matches()
        ? "vectors[" + (Long.parseLong(item.group(1)) + before) + "]" + item.group(2)
        : field;
  }

  /** Whether the request may have been carried out. The error of a proxy does not say. */
  boolean leavesOpen() {
    if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
      return false;
    }
    return exception() instanceof OutcomeUnknownException || code.startsWith("http_5");
  }

  /** The failure of a write of which some attempt {@link #leavesOpen} what it has done. */
  Failure afterOpenAttempt() {
    if (cause instanceof IOException) {
      return new Failure(
          status, code, reason + "; the write may have been applied", field, requestId, cause);
    }
    // The journal has these as the outcome of the first attempt.
    if (code.equals("conflict")
        || code.equals("record_not_found")
        || exception() instanceof OutcomeUnknownException) {
      return this;
    }
    String more = "the write may have been applied; its last attempt ended with %s: %s";
    return new Failure(
        status, "outcome_unknown", more.formatted(code, reason), field, requestId, cause);
  }

  String text() {
    return reason
        + (field.isEmpty() ? "" : " (" + field + ")")
        + " ["
        + code
        + (requestId.isEmpty() ? "" : ", request " + requestId)
        + "]";
  }

  VecraftException exception() {
    return switch (code) {
      case "outcome_unknown" -> new OutcomeUnknownException(this);
      case UNREACHABLE -> new ConnectionFailedException(this);
      case TIMEOUT -> new DeadlineExceededException(this);
      case "invalid_argument", "duplicate_id" -> new InvalidArgumentException(this);
      default -> ofStatus();
    };
  }

  private VecraftException ofStatus() {
    return switch (status) {
      case 400, 405, 413, 415 -> new InvalidArgumentException(this);
      case 401 -> new AuthenticationException(this);
      case 403 -> new PermissionDeniedException(this);
      case 404 -> new NotFoundException(this);
      case 409 -> new ConflictException(this);
      case 410 -> new SnapshotExpiredException(this);
      case 429 -> new RateLimitedException(this);
      case 503 -> new UnavailableException(this);
      case 504 -> new DeadlineExceededException(this);
      default -> new VecraftException(this);
    };
  }
}
