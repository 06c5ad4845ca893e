package io.vecraft.program.imports.engine;

import io.vecraft.program.imports.RejectedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Lists the rows that are left out as they turn up. Safe for use by many threads. */
public final class Rejections implements Consumer<RejectedRow> {
  private static final int KEPT = 1_000;

  private final ImportDisplay display;
  private final List<RejectedRow> first = new ArrayList<>();
  private long count;

  Rejections(ImportDisplay display) {
    this.display = display;
  }

  @Override
  public synchronized void accept(RejectedRow row) {
    if (++count <= KEPT) {
      first.add(row);
    }
    String id = row.id().map(text -> " (id " + display.printable(text) + ")").orElse("");
    display.note("Left out " + row.place() + id + ": " + row.reason());
  }

  public synchronized long count() {
    return count;
  }

  /** The first thousand. */
  public synchronized List<RejectedRow> first() {
    return List.copyOf(first);
  }
}
