package io.vecraft.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A call failed. Subclasses say how; {@link #code} says why, by a stable name of the API such as
 * {@code dimension_mismatch}.
 */
public class VecraftException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;
  private final String reason;
  private final String field;
  private final String requestId;
  private Duration retryAfter = Duration.ZERO;

  VecraftException(Failure failure) {
    super(failure.text(), failure.cause());
    this.status = failure.status();
    this.code = failure.code();
    this.reason = failure.reason();
    this.field = failure.field();
    this.requestId = failure.requestId();
  }

  /** The HTTP status; 0 when no answer came or nothing was sent. */
  public int status() {
    return status;
  }

  /** The stable name of the error, such as {@code record_not_found}. */
  public String code() {
    return code;
  }

  /** What went wrong, for people; {@link #getMessage} also has the field, code and request id. */
  public String reason() {
    return reason;
  }

  /** The part of the request that is wrong, such as {@code vectors[3].metadata.year}. */
  public Optional<String> field() {
    return field.isEmpty() ? Optional.empty() : Optional.of(field);
  }

  /**
   * The id of the request in the server's logs. Repeating a write with it ({@link
   * WriteOptions#requestId(String)}) applies the write once.
   */
  public Optional<String> requestId() {
    return requestId.isEmpty() ? Optional.empty() : Optional.of(requestId);
  }

  /**
   * How long the server has asked to wait before the call is repeated. It is zero if the server has
   * named no pause, or if the call has made progress.
   */
  public Duration retryAfter() {
    return retryAfter;
  }

  VecraftException withRetryAfter(Duration pause) {
    retryAfter = pause;
    return this;
  }
}
