package io.vecraft.program.imports.engine;

import io.vecraft.program.imports.Place;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Sums the warnings about the records of a file: one line for each reason. Safe for many threads.
 */
final class RecordWarnings {
  private record Concerned(long count, Place place, String id) {
    Concerned and(Concerned other) {
      Concerned first = place.key() <= other.place.key() ? this : other;
      return new Concerned(count + other.count, first.place, first.id);
    }
  }

  private final ImportDisplay display;
  private final Map<String, Concerned> byReason = new LinkedHashMap<>();

  RecordWarnings(ImportDisplay display) {
    this.display = display;
  }

  /** Adds some records, with the place and the id of the first. */
  synchronized void add(String reason, long count, Place place, String id) {
    byReason.merge(reason, new Concerned(count, place, id), Concerned::and);
  }

  synchronized void show() {
    byReason.forEach((reason, records) ->
        display.note(
            String.format(
                Locale.ROOT,
                "warning: %,d %s%s, id %s): %s",
                records.count(),
                records.count() == 1 ? "record (" : "records (first: ",
                records.place(),
                display.printable(records.id()),
                reason)));
  }
}
