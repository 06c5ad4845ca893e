package io.vecraft.storage.shard.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.storage.shard.format.RowKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** A row that breaks the order of the table is caught when it is written. */
class VersionTableTest {
  private static final int NONE = VersionTable.NONE;

  private final VersionTable table = VersionTable.create();

  @BeforeEach
  void fill() {
    append(10, NONE, RowKind.CREATED);
    append(20, 0, RowKind.REPLACED);
  }

  @AfterEach
  void close() {
    table.close();
  }

  private int append(long begin, int previous, RowKind kind) {
    return table.append(begin, 0, previous, NONE, 0, kind);
  }

  @Test
  void rowsOfOneRecordBeginTogether() {
    assertThat(append(20, NONE, RowKind.CREATED)).isEqualTo(2);
  }

  @Test
  void runsOfNewRecordsAreVisibleLikeSingleOnes() {
    var expected = RoaringBitmap.bitmapOf(1);
    while (table.size() < 70_000) {
      int row = table.size();
      if (row % (10 * VisibleVersions.RUN + 1) == 0) {
        append(30, row - 300, RowKind.DELETED);
        expected.remove(row - 300);
      } else {
        expected.add(append(30, NONE, RowKind.CREATED));
      }
      if (row == 1_000) {
        assertThat(table.at(30)).isEqualTo(expected);
      }
    }
    assertThat(table.at(30)).isEqualTo(expected);
  }

  @Test
  void noRowBeginsBeforeTheOneAboveIt() {
    assertThatThrownBy(() -> append(19, NONE, RowKind.CREATED))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("row 2 begins at 19");
  }

  @Test
  void aChainLeadsToOlderRowsOnly() {
    assertThatThrownBy(() -> append(30, 2, RowKind.REPLACED)).isInstanceOf(AssertionError.class);
  }

  @Test
  void noMoreRecordsAreDeletedThanExist() {
    append(30, 1, RowKind.DELETED);
    assertThatThrownBy(() -> append(40, 2, RowKind.DELETED))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("fewer than no records");
  }

  @Test
  void aVersionEndsOnceAndNotBeforeItBegins() {
    assertThatThrownBy(() -> table.setEnd(1, 19)).isInstanceOf(AssertionError.class);
    table.setEnd(0, 20);
    assertThatThrownBy(() -> table.setEnd(0, 30))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("ended at 20");
  }
}
