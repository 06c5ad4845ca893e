package io.vecraft.edge.write;

import java.util.Optional;

/**
 * What a write does with the vector of a record's text. It is the same for every embedding,
 * wherever its vectors are stored.
 *
 * <p>Invariant: a vector that was made of a text follows that text. It outlives the removal of the
 * text, unless it is one of passages, and follows the next. A caller's own vector stays until the
 * caller replaces it.
 */
final class TextRule {
  static final String VECTOR_MISMATCH = "vector_mismatch";
  static final String NO_VECTOR = "no_vector";

  private TextRule() {}

  /** Where the stored vector came from. */
  enum Origin {
    NONE,
    TEXT,
    /**
     * Of a text, without which it means nothing: passages, or a vector that is still to be made.
     */
    PASSAGES,
    CALLER,
    UNKNOWN
  }

  /** The vector in the request; a copy is the stored one, which the caller has read. */
  enum Given {
    NONE,
    COPY,
    OTHER
  }

  /** What the write does to the text. A blank text counts as none. */
  enum Text {
    ABSENT,
    ADDED,
    SAME,
    CHANGED,
    REMOVED;

    static Text of(Optional<String> before, Optional<String> after) {
      if (after.isEmpty()) {
        return before.isEmpty() ? ABSENT : REMOVED;
      }
      return before.isEmpty() ? ADDED : before.equals(after) ? SAME : CHANGED;
    }

    boolean remains() {
      return this != ABSENT && this != REMOVED;
    }

    boolean differs() {
      return this != ABSENT && this != SAME;
    }
  }

  enum Action {
    KEEP,
    EMBED,
    STORE_GIVEN,
    REMOVE,
    /** Keep it, and note that it was made of a text. */
    MARK,
    /** Embed the stored text to learn the origin, and decide again. */
    VERIFY
  }

  /** The warnings of a patch that leaves a record without the embedding of a text. */
  enum Notice {
    KEPT(
        VECTOR_MISMATCH,
        "the vector stays, because the collection's embedding did not make it of the stored text. To embed the text, upsert the record without a vector"),
    ORPHANED(
        VECTOR_MISMATCH,
        "the patch leaves no text, and the vector stays; \"vector\": null in a patch removes it too"),
    WITHOUT(NO_VECTOR, "the record still has no vector. To embed its text, upsert the record"),
    REMOVED(
        NO_VECTOR,
        "the patch leaves no text and no vector, so no search by vector finds the record");

    final String code;
    final String reason;

    Notice(String code, String reason) {
      this.code = code;
      this.reason = reason;
    }
  }

  static Action ofUpsert(Origin origin, Given given, Text text) {
    if (given == Given.NONE) {
      return Action.EMBED;
    }
    if (given == Given.OTHER || !text.remains()) {
      return Action.STORE_GIVEN;
    }
    return switch (origin) {
      case TEXT, PASSAGES -> text.differs() ? Action.EMBED : Action.KEEP;
      case UNKNOWN -> text.differs() ? Action.VERIFY : Action.STORE_GIVEN;
      case NONE, CALLER -> Action.STORE_GIVEN;
    };
  }

  static Action ofPatch(Origin origin, Given given, Text text) {
    if (given == Given.OTHER || (given == Given.COPY && text == Text.REMOVED)) {
      return Action.STORE_GIVEN;
    }
    return switch (origin) {
      case NONE -> text == Text.ADDED ? Action.EMBED : Action.KEEP;
      case CALLER -> Action.KEEP;
      case UNKNOWN -> given == Given.COPY && !text.differs() ? Action.KEEP : Action.VERIFY;
      case TEXT -> !text.differs() ? Action.KEEP : text.remains() ? Action.EMBED : Action.MARK;
      case PASSAGES ->
          !text.differs() ? Action.KEEP : text.remains() ? Action.EMBED : Action.REMOVE;
    };
  }

  /** An equal text warns too, because a retry finds its own result and must repeat its warning. */
  static Optional<Notice> notice(Origin origin, Given given, Text text) {
    Action action = ofPatch(origin, given, text);
    if (action == Action.REMOVE) {
      return Optional.of(Notice.REMOVED);
    }
    boolean follows = origin == Origin.PASSAGES || (origin == Origin.TEXT && text.remains());
    if ((action != Action.KEEP && action != Action.MARK)
        || follows
        || (given == Given.COPY && !text.differs())) {
      return Optional.empty();
    }
    if (origin == Origin.NONE) {
      return Optional.of(text.remains() ? Notice.WITHOUT : Notice.REMOVED);
    }
    return Optional.of(text.remains() ? Notice.KEPT : Notice.ORPHANED);
  }
}
