package io.vecraft.inference.model;

/** A model cannot be used. The message says why, and what to do. */
public final class ModelException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private enum Kind {
    LASTING,
    TEMPORARY,
    MISSING
  }

  private final Kind kind;

  ModelException(String message) {
    this(message, Kind.LASTING);
  }

  private ModelException(String message, Kind kind) {
    super(message, null, false, false);
    this.kind = kind;
  }

  /** A failure that another attempt may not have. */
  static ModelException temporary(String message) {
    return new ModelException(message, Kind.TEMPORARY);
  }

  /** The hub has answered that it lacks a file, a revision or a repository. */
  static ModelException missing(String message) {
    return new ModelException(message, Kind.MISSING);
  }

  /** The same kind of failure in other words. */
  ModelException saying(String message) {
    return new ModelException(message, kind);
  }

  boolean isTemporary() {
    return kind == Kind.TEMPORARY;
  }

  boolean isMissing() {
    return kind == Kind.MISSING;
  }

  /** The message, which is never null. */
  public String reason() {
    return String.valueOf(getMessage());
  }
}
