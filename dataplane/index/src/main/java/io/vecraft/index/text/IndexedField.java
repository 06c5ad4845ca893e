package io.vecraft.index.text;

import io.vecraft.index.filter.FieldPath;

/** A field of the metadata whose strings are indexed, and how they are analysed. */
public record IndexedField(FieldPath path, Analysis analysis) {
  @Override
  public String toString() {
    return path + " (" + analysis + ")";
  }
}
