package io.vecraft.index.metadata;

import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/** A filter whose comparisons are turned into queries on keys. Immutable. */
sealed interface FilterPlan {
  /** A comparison of a field that is declared. */
  record Leaf(LeafQuery query) implements FilterPlan {}

  /** A comparison of a field that is not. */
  record Unknown() implements FilterPlan {}

  /** A condition whose rows were found elsewhere. */
  record Rows(RoaringBitmap rows) implements FilterPlan {}

  record AtLeast(int count, List<FilterPlan> parts) implements FilterPlan {}

  record Not(FilterPlan part) implements FilterPlan {}

  /** All parts for {@code all}, else any. */
  record Parts(List<FilterPlan> parts, boolean all) implements FilterPlan {}

  /** Whether any part of the filter is on a declared field or has its rows. */
  default boolean narrows() {
    return switch (this) {
      case Leaf leaf -> true;
      case Rows rows -> true;
      case AtLeast(int count, List<FilterPlan> parts) ->
          parts.stream().anyMatch(FilterPlan::narrows);
      case Unknown unknown -> false;
      case Not(FilterPlan part) -> part.narrows();
      case Parts(List<FilterPlan> parts, boolean all) ->
          parts.isEmpty() || parts.stream().anyMatch(FilterPlan::narrows);
    };
  }
}
