package io.vecraft.program.imports;

/** A record has neither a vector nor a text. */
final class EmptyRecordException extends ImportException {
  private static final long serialVersionUID = 1L;

  /**
   * @param message names the record and what it lacks
   */
  EmptyRecordException(String message) {
    super(message + "; --skip-empty leaves such records out");
  }
}
