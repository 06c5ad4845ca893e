package io.vecraft.common.error;

import java.util.Optional;

/**
 * An error that a client is told: a code of the closed list, a message that names the field, the
 * value and the limit, and the path of the field where there is one ({@code vectors[0].vector}).
 *
 * <p>It carries no stack trace: it is an answer, not a fault.
 */
public final class VecraftException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final String reason;
  private final String field;
  private final long sessionStamp;
  private final boolean failedCondition;
  private final boolean progress;
  private final int embedded;
  private final long pauseMs;

  public VecraftException(ErrorCode code, String message) {
    this(code, message, "");
  }

  public VecraftException(ErrorCode code, String message, String field) {
    this(code, message, field, 0, false, false, 0, 0);
  }

  private VecraftException(
      ErrorCode code,
      String message,
      String field,
      long sessionStamp,
      boolean failedCondition,
      boolean progress,
      int embedded,
      long pauseMs) {
    super(message, null, false, false);
    this.code = code;
    this.reason = message;
    this.field = field;
    this.sessionStamp = sessionStamp;
    this.failedCondition = failedCondition;
    this.progress = progress;
    this.embedded = embedded;
    this.pauseMs = pauseMs;
  }

  public ErrorCode code() {
    return code;
  }

  /** What is wrong, for a person. */
  public String reason() {
    return reason;
  }

  /** The path of the offending field, if the error is about one. */
  public Optional<String> field() {
    return field.isEmpty() ? Optional.empty() : Optional.of(field);
  }

  /**
   * The stamp that the session's next token holds; 0 when the error tells nothing of the data. A
   * conflict does: whoever was told of it must not read what was before it. So does {@code
   * outcome_unknown} if all of the write is in the journal, and only the replicas have not
   * answered.
   */
  public long sessionStamp() {
    return sessionStamp;
  }

  /** The item of that list of the request which the error is about, if it is about one. */
  public Optional<ItemPath> item(String list) {
    return ItemPath.parse(list, field);
  }

  /**
   * Whether it is a conflict with a record that exists, and whose version or values are others than
   * required. This is known only in the process that found it.
   */
  public boolean isFailedCondition() {
    return failedCondition;
  }

  /** The same error, which {@link #isFailedCondition}. */
  public VecraftException asFailedCondition() {
    return new VecraftException(
        code, reason, field, sessionStamp, true, progress, embedded, pauseMs);
  }

  /** The same error about a field of an enclosing object. */
  public VecraftException under(String prefix) {
    return about(field.isEmpty() ? prefix : prefix + "." + field);
  }

  /** The same error about another field. */
  public VecraftException about(String otherField) {
    return new VecraftException(
        code, reason, otherField, sessionStamp, failedCondition, progress, embedded, pauseMs);
  }

  /** The same error, which tells of the data at that stamp. */
  public VecraftException inSession(long stamp) {
    return new VecraftException(
        code, reason, field, stamp, failedCondition, progress, embedded, pauseMs);
  }

  /** Whether the request has come nearer to its end, so that a client should keep repeating it. */
  public boolean hasProgress() {
    return progress;
  }

  /** The same error, which {@link #hasProgress}. */
  public VecraftException withProgress() {
    return new VecraftException(
        code, reason, field, sessionStamp, failedCondition, true, embedded, pauseMs);
  }

  /** The passages, or whole texts, that were embedded since the request's previous attempt. */
  public int embedded() {
    return embedded;
  }

  /** The same error after so many were {@link #embedded}, which is progress. */
  public VecraftException withEmbedded(int count) {
    return new VecraftException(
        code, reason, field, sessionStamp, failedCondition, progress || count > 0, count, pauseMs);
  }

  /** How long a client should wait before it repeats the request; 0 if that is unknown. */
  public long pauseMs() {
    return pauseMs;
  }

  /** The same in whole seconds, and at least one. */
  public long retryAfterS() {
    return Math.max(1, Math.ceilDiv(pauseMs, 1_000));
  }

  /** The same error with the pause that a service has asked for. */
  public VecraftException withPause(long millis) {
    return new VecraftException(
        code, reason, field, sessionStamp, failedCondition, progress, embedded, millis);
  }

  @Override
  public String toString() {
    return code.code() + ": " + reason + (field.isEmpty() ? "" : " (" + field + ")");
  }
}
