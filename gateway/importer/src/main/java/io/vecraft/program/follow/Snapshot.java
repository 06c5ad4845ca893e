package io.vecraft.program.follow;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which committed transactions a snapshot sees. The stream names them by the low 32 bits of their
 * ids, which wrap around.
 */
record Snapshot(int firstUnseen, Set<Integer> running) {
  static Snapshot take(Sql sql) throws SQLException {
    return parse(sql.text("SELECT pg_current_snapshot()::text"));
  }

  /** Reads {@code xmin:xmax:running,...}. */
  static Snapshot parse(String text) {
    List<Integer> ids = Stream.of(text.split("[:,]")).map(id -> (int) Long.parseLong(id)).toList();
    return new Snapshot(ids.get(1), Set.copyOf(ids.subList(2, ids.size())));
  }

  boolean sees(int transaction) {
    return transaction - firstUnseen < 0 && !running.contains(transaction);
  }
}
