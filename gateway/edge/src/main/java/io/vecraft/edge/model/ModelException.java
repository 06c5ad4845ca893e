package io.vecraft.edge.model;

/** A model cannot be used. The message says why, and what to do. */
public final class ModelException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean temporary;

  ModelException(String message) {
    this(message, false);
  }

  private ModelException(String message, boolean temporary) {
    super(message, null, false, false);
    this.temporary = temporary;
  }

  /** A failure that another attempt may not have. */
  static ModelException temporary(String message) {
    return new ModelException(message, true);
  }

  boolean isTemporary() {
    return temporary;
  }

  /** The message, which is never null. */
  public String reason() {
    return String.valueOf(getMessage());
  }
}
