package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads the keys out of the messages of {@code pgoutput}, protocol 1, and skips all other values.
 */
final class KeyDecoder {
  private final Table table;
  private final Set<Integer> leaves;
  final WaitingKeys waiting = new WaitingKeys();

  /** Partitions order their columns differently, so each has its positions of the key columns. */
  private final Map<Integer, List<Integer>> positions = new HashMap<>();

  private WaitingKeys.Commit commit = new WaitingKeys.Commit(0, 0);

  KeyDecoder(Sql sql, Table table) throws SQLException {
    this.table = table;

    leaves =
        Set.copyOf(
            sql.list(
                "SELECT oid::int8 FROM " + Table.LEAVES + " c",
                row -> (int) row.getLong(1),
                table.oid));
  }

  /** Returns the position after the transaction, if the message ends one. */
  OptionalLong read(ByteBuffer message) {
    switch (message.get()) {
      case 'B' -> {
        long lsn = message.getLong();
        commit = new WaitingKeys.Commit(skip(message, Long.BYTES).getInt(), lsn);
      }
      case 'C' -> {
        return OptionalLong.of(skip(message, 1 + Long.BYTES).getLong());
      }
      case 'R' -> relation(message);
      case 'I', 'U', 'D' -> change(message);
      case 'T' -> truncate(skip(message, Integer.BYTES + 1));
      default -> {}
    }
    return OptionalLong.empty();
  }

  private void relation(ByteBuffer message) {
    int oid = message.getInt();
    name(message);
    name(message);
    var names = new ArrayList<String>();
    for (int left = skip(message, 1).getShort(); left > 0; left--) {
      names.add(name(skip(message, 1)));
      skip(message, 2 * Integer.BYTES);
    }
    if (leaves.contains(oid)) {
      positions.put(
          oid, table.keyColumns.stream().map(column -> names.indexOf(column.name())).toList());
    }
  }

  private void change(ByteBuffer message) {
    List<Integer> wanted = positions.get(message.getInt());
    // The new row omits a large value that is unchanged; the old row, which comes first, has it.
    var values = new HashMap<Integer, String>();
    while (wanted != null && message.hasRemaining()) {
      int columns = skip(message, 1).getShort();
      for (int i = 0; i < columns; i++) {
        if (message.get() == 't') {
          int length = message.getInt();
          if (wanted.contains(i)) {
            values.put(i, text(message, length));
          }
          skip(message, length);
        }
      }
      List<Integer> named =
          table.needsTenantIndex && !values.containsKey(wanted.getLast())
              ? wanted.subList(0, wanted.size() - 1)
              : wanted;
      if (values.keySet().containsAll(named)) {
        waiting.add(
            commit, table.key(named.stream().map(i -> values.getOrDefault(i, "")).toList()));
      } else {
        // The table had another key at that time.
        waiting.forget(commit);
      }
    }
  }

  private void truncate(ByteBuffer tables) {
    while (tables.hasRemaining()) {
      if (leaves.contains(tables.getInt())) {
        waiting.forget(commit);
      }
    }
  }

  private static String name(ByteBuffer message) {
    int length = 0;
    while (message.get(message.position() + length) != 0) {
      length++;
    }
    String name = text(message, length);
    skip(message, length + 1);
    return name;
  }

  private static String text(ByteBuffer message, int length) {
    return new String(message.array(), message.arrayOffset() + message.position(), length, UTF_8);
  }

  private static ByteBuffer skip(ByteBuffer message, int bytes) {
    return message.position(message.position() + bytes);
  }
}
