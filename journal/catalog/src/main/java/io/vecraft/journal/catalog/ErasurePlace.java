package io.vecraft.journal.catalog;

import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.PendingErasure;
import java.util.List;

/**
 * A kind of place that holds contents of records, on all nodes that have it. Gateways call it, also
 * several at a time.
 */
public interface ErasurePlace {

  String READS = "reads";
  String SHARDS = "shards";
  String JOURNAL = "journal";
  String ARCHIVE = "archive";

  /** In the order in which they become clean. */
  List<String> NAMES = List.of(READS, SHARDS, JOURNAL, ARCHIVE);

  /** One of {@link #NAMES}. Several places may share a name. */
  String name();

  /**
   * Takes the next step of removing what the erasures cover. It is repeated every few seconds while
   * {@link #inspect} finds something, and only for erasures whose earlier places are clean. A place
   * that takes its duty from {@link Erasures#cleaning} of the catalog needs no such call.
   */
  default void clean(Erasures erasures) {}

  /**
   * Looks at what the place holds now, and changes nothing. The erasures may be finished ones. A
   * node that does not answer is a finding, and so is work in progress that may still store
   * contents. An exception counts as a finding for all of them.
   *
   * @return nothing for an erasure of which the place is clean. A change of the findings is logged
   *     in SYSTEM, so their details have no figures of progress
   */
  List<ErasureFinding> inspect(Erasures erasures);

  /** A finding that goes away by itself. */
  static ErasureFinding waiting(PendingErasure erasure, String place, String detail) {
    return ErasureFinding.newBuilder()
        .setErasure(erasure.getErase().getId())
        .setPlace(place)
        .setDetail(detail)
        .build();
  }

  /** A finding that stays until an operator acts; the detail says how. */
  static ErasureFinding blocked(PendingErasure erasure, String place, String detail) {
    return waiting(erasure, place, detail).toBuilder().setBlocked(true).build();
  }
}
