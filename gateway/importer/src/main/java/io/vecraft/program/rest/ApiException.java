package io.vecraft.program.rest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The server refused a call, or could not be reached. The message is meant for a person. */
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;
  private final String field;
  private final String requestId;
  private Duration retryAfter = Duration.ZERO;

  /**
   * @param status the HTTP status, 0 when no answer came
   * @param code the error code of the contract, {@code unreachable} when no answer came
   * @param field what the error is about, empty when it is about nothing in particular
   */
  public ApiException(int status, String code, String message, String field, String requestId) {
    super(message);
    this.status = status;
    this.code = code;
    this.field = field;
    this.requestId = requestId;
  }

  /** The same refusal of something that is in {@code file}. */
  public ApiException in(Path file) {
    return new ApiException(status, code, file + ": " + getMessage(), field, requestId);
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  public Optional<String> field() {
    return field.isEmpty() ? Optional.empty() : Optional.of(field);
  }

  public String requestId() {
    return requestId;
  }

  /** See {@link io.vecraft.client.VecraftException#retryAfter}. */
  public Duration retryAfter() {
    return retryAfter;
  }

  ApiException withRetryAfter(Duration pause) {
    retryAfter = pause;
    return this;
  }
}
