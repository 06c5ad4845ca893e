package io.vecraft.program.imports;

/** A record has neither a vector nor a text. The reader can continue with the next one. */
final class EmptyRecordException extends ImportException {
  private static final long serialVersionUID = 1L;

  private final Place place;

  /**
   * @param message names the record and what it lacks
   */
  EmptyRecordException(Place place, String message) {
    super(message + "; --skip-empty leaves such records out");
    this.place = place;
  }

  Place place() {
    return place;
  }
}
