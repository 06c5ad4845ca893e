package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.Base;
import io.vecraft.journal.archive.format.LogName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects that have an unbroken range of offsets, each adding to the one before; chosen among
 * objects that may overlap.
 *
 * @param first offset; one more than {@code last} if there is no object
 * @param objects by offset
 * @param base whose objects are the first of them; empty if all are of the log
 */
record Coverage(long first, long last, List<LogName> objects, Optional<OfBase> base) {
  static final Coverage NONE = new Coverage(1, 0, List.of(), Optional.empty());

  /** A partition of a base. */
  record OfBase(String id, Base.Part part) {}

  /** The newest unbroken range of the log. */
  static Coverage newest(List<LogName> names) {
    return newest(Optional.empty(), names);
  }

  /** The newest unbroken range of a base and the log after it. */
  static Coverage newest(Optional<OfBase> base, List<LogName> log) {
    return ranges(base, log).getLast();
  }

  /**
   * All unbroken ranges of a base and the log after it, by offset. The first one begins at offset 1
   * and may be empty.
   */
  static List<Coverage> ranges(Optional<OfBase> base, List<LogName> log) {
    var ranges = new ArrayList<Coverage>();
    long begin = base.map(b -> b.part().last()).orElse(0L);
    List<LogName> names = log.stream().filter(name -> name.last() > begin).toList();
    Optional<OfBase> used = base;
    List<LogName> byFirst =
        names.stream().sorted(Comparator.comparingLong(LogName::first)).toList();
    var chosen = new ArrayList<LogName>();
    base.ifPresent(b -> chosen.addAll(b.part().objects()));
    long first = base.map(b -> b.part().first()).orElse(1L);
    if (first > 1) {
      ranges.add(NONE);
    }
    long last = begin;
    int i = 0;
    while (i < byFirst.size()) {
      LogName furthest = byFirst.get(i);
      if (furthest.first() > last + 1) {
        ranges.add(new Coverage(first, last, List.copyOf(chosen), used));
        chosen.clear();
        used = Optional.empty();
        first = furthest.first();
        last = first - 1;
      }
      for (; i < byFirst.size() && byFirst.get(i).first() <= last + 1; i++) {
        if (byFirst.get(i).last() > furthest.last()) {
          furthest = byFirst.get(i);
        }
      }
      if (furthest.last() > last) {
        chosen.add(furthest);
        last = furthest.last();
      }
    }
    ranges.add(new Coverage(first, last, List.copyOf(chosen), used));
    return ranges;
  }

  /** The ranges, and an empty one after an offset if they end before it: the rest is a gap. */
  static List<Coverage> endingAt(List<Coverage> ranges, long offset) {
    return ranges.getLast().last() >= offset
        ? ranges
        : Stream.concat(
                ranges.stream(),
                Stream.of(new Coverage(offset + 1, offset, List.of(), Optional.empty())))
            .toList();
  }

  /**
   * Whether all records after the range are later than a moment.
   *
   * @param lastOffset no record up to the moment has a higher offset
   */
  boolean reaches(long stamp, long lastOffset) {
    return last >= lastOffset || (!objects.isEmpty() && objects.getLast().lastStamp() >= stamp);
  }

  /** The part of the range that is read to show a moment; a base stays whole. */
  Coverage upTo(long stamp) {
    long before =
        objects.stream().takeWhile(o -> o.last() <= endOfBase() || o.lastStamp() <= stamp).count();
    List<LogName> read = objects.stream().limit(before + 1).toList();
    return read.isEmpty() ? this : new Coverage(first, read.getLast().last(), read, base);
  }

  /** The last offset of the base; 0 if there is none. */
  long endOfBase() {
    return base.map(b -> b.part().last()).orElse(0L);
  }

  /** Those of the objects that are of the log. */
  List<LogName> ofLog() {
    return objects.stream().filter(name -> name.last() > endOfBase()).toList();
  }

  /** Position of the object that has an offset in the range. */
  int indexOf(long offset) {
    int low = 0;
    int high = objects.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (objects.get(middle).last() < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
