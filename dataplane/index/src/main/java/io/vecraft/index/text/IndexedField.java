package io.vecraft.index.text;

import io.vecraft.index.filter.FieldPath;

/**
 * A field of the metadata whose strings are indexed, and how they are analysed.
 *
 * @param spellings whether its words are also indexed before stemming
 */
public record IndexedField(FieldPath path, Analysis analysis, boolean spellings) {
  public IndexedField(FieldPath path, Analysis analysis) {
    this(path, analysis, false);
  }

  /** Whether it is the field whose passages hits show. */
  public boolean isText() {
    return path.equals(TextOutline.TEXT);
  }

  /** Checkpoints store this text, and an index is rebuilt if it differs. */
  @Override
  public String toString() {
    return path.asTextField().getLast() + " (" + analysis + (spellings ? ", spellings)" : ")");
  }
}
