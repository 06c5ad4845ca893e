package io.vecraft.storage.shard.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.shard.format.RowKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The table of ids grows in small steps, while it is read and stored. */
class IdTableTest {
  private static final int NONE = VersionTable.NONE;

  private final VersionTable rows = VersionTable.create();
  private final PayloadLog payloads = PayloadLog.create();
  private final long context = payloads.appendContext("", "");

  /** The newest row of each id. */
  private final List<Integer> newest = new ArrayList<>();

  private IdTable ids = IdTable.create(rows, payloads);

  @TempDir Path directory;

  @AfterEach
  void close() {
    ids.close();
    payloads.close();
    rows.close();
  }

  @Test
  void aPutMovesFewSlotsAndNoChangeIsLost() {
    var random = new Random(1);
    long allMoved = 0;
    while (newest.size() < 10_000) {
      int before = ids.moved();
      if (newest.isEmpty() || random.nextBoolean()) {
        add();
      } else {
        int id = random.nextInt(newest.size());
        newest.set(id, put(id, newest.get(id)));
      }
      int moved = ids.moved() < before ? ids.moved() : ids.moved() - before;
      assertThat(moved).isLessThanOrEqualTo(2 * IdTable.MOVED_PER_PUT);
      allMoved += moved;
    }
    assertThat(allMoved).as("the tables of 256 to 16,384 slots").isEqualTo(32_768 - 256);
    assertAllAreFound();
  }

  @Test
  void anOutgrownTableIsFreedOnceNoCheckpointWritesIt() throws IOException {
    addUpTo(100);
    List<StoredFile> files;
    try (IdTable.Cut cut = ids.cut()) {
      addUpTo(1_000);
      ids.cut().close();
      assertThat(ids.offHeapBytes()).isEqualTo((256 + 2_048) * Long.BYTES);
      files = ids.write(cut, directory, 1, 100);
    }
    assertThat(ids.offHeapBytes()).isEqualTo(2_048 * Long.BYTES);
    try (IdTable stored = IdTable.open(rows, payloads, directory, files, 256, 100)) {
      for (int id = 0; id < 200; id++) {
        assertThat(stored.find(bytes(id))).isEqualTo(id < 100 ? id : NONE);
      }
    }
  }

  @Test
  void restartsDuringTheMoveDoNotFillTheTable() throws IOException {
    addUpTo(256);
    int slots = 0;
    for (int restart = 1; restart <= 20; restart++) {
      addUpTo(newest.size() + 3);
      IdTable opened;
      try (IdTable.Cut cut = ids.cut()) {
        List<StoredFile> files = ids.write(cut, directory, restart, rows.size());
        slots = cut.count();
        opened = IdTable.open(rows, payloads, directory, files, slots, cut.used());
      }
      ids.close();
      ids = opened;
      assertAllAreFound();
    }
    assertThat(slots).isEqualTo(1_024);
  }

  @Test
  void aReaderLeavesATableThatIsFreed() {
    for (int round = 0; round < 10; round++) {
      ids.close();
      ids = IdTable.create(rows, payloads);
      newest.clear();
      add();
      IdTable table = ids;
      int row = newest.getFirst();
      var done = new AtomicBoolean();
      Runnable reading =
          () -> {
            while (!done.get()) {
              assertThat(table.find(bytes(0))).isEqualTo(row);
            }
          };
      var reader = CompletableFuture.runAsync(reading, task -> Thread.ofPlatform().start(task));
      try {
        while (newest.size() < 2_200) {
          add();
          table.cut().close();
        }
      } finally {
        done.set(true);
      }
      reader.join();
    }
  }

  private void assertAllAreFound() {
    for (int id = 0; id < newest.size(); id++) {
      assertThat(ids.find(bytes(id))).isEqualTo(newest.get(id));
    }
    assertThat(ids.find(bytes(newest.size()))).isEqualTo(NONE);
  }

  private void addUpTo(int count) {
    while (newest.size() < count) {
      add();
    }
  }

  private void add() {
    newest.add(put(newest.size(), NONE));
  }

  private int put(int id, int before) {
    long payload = payloads.append(context, bytes(id), PayloadLog.EMPTY);
    RowKind kind = before == NONE ? RowKind.CREATED : RowKind.REPLACED;
    int row = rows.append(1, payload, before, NONE, 0, kind);
    ids.put(bytes(id), before, row);
    return row;
  }

  private static byte[] bytes(int id) {
    return ("r" + id).getBytes(UTF_8);
  }
}
