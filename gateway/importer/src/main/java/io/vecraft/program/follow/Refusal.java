package io.vecraft.program.follow;

import java.util.Locale;

/** Why a record does not equal its row. */
record Refusal(Kind kind, String reason) {
  static final Refusal WAITING = new Refusal(Kind.WAITING, "");
  static final Refusal ERASED =
      new Refusal(
          Kind.ERASED,
          "the record was erased, and its row exists. Delete the row, or update it to have it copied again");

  enum Kind {
    /** The row cannot be a record, and has none. */
    UNFIT,
    /** The row has no record, and is retried. */
    QUOTA,
    /** The row is retried. If it had a record, that has the new values and no vector. */
    TEXT,
    /** Only a change of the row brings its record back. */
    ERASED,
    /** The row is not at fault, so it does not count as refused, and no moment is published. */
    WAITING;

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Refusal unfit(String reason) {
    return new Refusal(Kind.UNFIT, reason);
  }
}
