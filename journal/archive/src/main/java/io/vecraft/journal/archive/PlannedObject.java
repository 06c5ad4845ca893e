package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.LogName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * An object of a partition, and what a new base makes of it. Each set has positions of operations,
 * counted through all records of the object.
 *
 * @param first the offset after the previous object, which may overlap it
 * @param after the last timestamp of the previous object
 * @param isCondensed whether the base replaces it; otherwise all its operations stay as they are
 * @param replaced operations that are left out
 * @param holding operations that lose their preconditions
 */
record PlannedObject(
    LogName name, long first, long after, boolean isCondensed, BitSet replaced, BitSet holding) {

  /** All objects of a partition without decisions; the first ones are condensed. */
  static List<PlannedObject> of(List<LogName> names, int condensed) {
    var objects = new ArrayList<PlannedObject>();
    long first = 1;
    long after = 0;
    for (LogName name : names) {
      objects.add(
          new PlannedObject(
              name, first, after, objects.size() < condensed, new BitSet(), new BitSet()));
      first = name.last() + 1;
      after = name.lastStamp();
    }
    return objects;
  }
}
