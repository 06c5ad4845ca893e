package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.FileAccess.OpenFile;
import io.vecraft.proto.journal.AppliedPosition;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file of ten entries that Ratis has written, and what happens to it. */
final class LogRecoveryTest {
  private static final int ENTRIES = 10;
  private static final long NONE = -1;

  @TempDir Path root;
  private FileAccess files = new DiskFiles();
  private Path log;
  private byte[] whole;

  /** Where each entry begins, and where the last one ends. */
  private final List<Integer> starts = new ArrayList<>(List.of(8));

  @BeforeEach
  void write() throws IOException {
    log = Files.createDirectory(root.resolve("current")).resolve("log_inprogress_0");
    var random = new Random(1);
    ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16);
    try (var out =
        new SegmentedRaftLogOutputStream(log.toFile(), false, 1 << 15, 1 << 15, buffer)) {
      for (int index = 0; index < ENTRIES; index++) {
        var data = new byte[1_500];
        random.nextBytes(data);
        LogEntryProto entry =
            LogEntryProto.newBuilder()
                .setIndex(index)
                .setStateMachineLogEntry(
                    StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
        out.write(entry);
        starts.add(starts.getLast() + 2 + entry.getSerializedSize() + 4);
      }
      out.flush();
      whole = Files.readAllBytes(log);
    }
  }

  private void recover(long checkpoint, long marked) throws IOException {
    LogMark.open(new DiskFiles(), root.resolve(LogMark.NAME), marked).close();
    new ConsensusFiles(files, root)
        .recover(AppliedPosition.newBuilder().setIndex(checkpoint).build())
        .close();
  }

  private void zero(int from, int to) throws IOException {
    byte[] bytes = whole.clone();
    Arrays.fill(bytes, from, to, (byte) 0);
    Files.write(log, bytes);
  }

  private void assertHolds(Path file, int entries) {
    assertThat(file).hasBinaryContent(Arrays.copyOf(whole, starts.get(entries)));
  }

  private void assertDamaged(long checkpoint, long marked) throws IOException {
    byte[] before = Files.readAllBytes(log);
    assertRefused(ErrorCode.DATA_DAMAGED, checkpoint, marked);
    assertThat(log).hasBinaryContent(before);
  }

  private void assertRefused(ErrorCode code, long checkpoint, long marked) {
    assertThatThrownBy(() -> recover(checkpoint, marked))
        .isInstanceOfSatisfying(VecraftException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining("current");
  }

  @Test
  void aLostSectorIsCutOffAfterTheMarkAndIsDamageBeforeIt() throws IOException {
    for (int sector = 512; sector < starts.getLast(); sector += 512) {
      int from = sector;
      int hit = (int) starts.stream().filter(start -> start <= from).count() - 1;
      zero(sector, sector + 512);
      assertDamaged(NONE, hit);
      recover(NONE, hit - 1);
      if (hit == 0) {
        assertThat(log).doesNotExist();
      } else {
        assertHolds(log, hit);
      }
    }
  }

  @Test
  void anEntryMayEndAnywhere() throws IOException {
    for (int end = starts.get(7); end <= starts.get(8) - 4; end += 53) {
      zero(end, whole.length);
      assertDamaged(NONE, 7);
      recover(NONE, 6);
      assertHolds(log, 7);
      Files.write(log, Arrays.copyOf(whole, end));
      assertDamaged(NONE, 7);
      recover(NONE, 6);
      assertHolds(log, 7);
    }
  }

  @Test
  void withoutAMarkTheCheckpointAndTheBytesShowDamage() throws IOException {
    zero(starts.get(5) + 600, whole.length);
    assertDamaged(5, NONE);
    zero(0, 512);
    assertDamaged(NONE, NONE);
    whole[starts.get(9) + 100] ^= 1;
    Files.write(log, whole);
    assertDamaged(NONE, NONE);
  }

  @Test
  void aLostFileIsDamageUnlessTheCheckpointHasItsEntries() throws IOException {
    Files.delete(log);
    assertRefused(ErrorCode.DATA_DAMAGED, 8, 9);
    recover(9, 9);
  }

  @Test
  void aMarkThatIsTornProvesNothing() throws IOException {
    Path mark = root.resolve(LogMark.NAME);
    LogMark.open(files, mark, 9).close();
    assertThat(LogMark.read(files, mark)).isEqualTo(9);
    Files.write(mark, new byte[12]);
    assertThat(LogMark.read(files, mark)).isEqualTo(NONE);
  }

  @Test
  void aLogBeforeTheFilesOfAPeerIsRemoved() throws IOException {
    recover(50, 9);
    assertThat(log).doesNotExist();
  }

  @Test
  void aTruncationThatWasInterruptedIsCompleted() throws IOException {
    Files.delete(log);
    Files.write(log.resolveSibling("log_0-9"), Arrays.copyOf(whole, starts.get(6)));
    recover(NONE, 5);
    assertHolds(log.resolveSibling("log_0-5"), 6);
  }

  @Test
  void whatFollowsTheMarkIsWrittenAgainAndSynced() throws IOException {
    var calls = new ArrayList<String>();
    onEachCallOfTheLog((method, arguments) -> {
      switch (method) {
        case "write" -> calls.add(((ByteBuffer) arguments[0]).remaining() + " at " + arguments[1]);
        case "sync" -> calls.add(method);
        default -> {}
      }
    });
    recover(2, 6);
    assertThat(calls)
        .containsExactly(starts.getLast() - starts.get(7) + " at " + starts.get(7), "sync");
    assertHolds(log, ENTRIES);
  }

  @Test
  void aReadErrorIsDamageIfItLasts() throws IOException {
    var failures = new AtomicInteger(1);
    onEachCallOfTheLog((method, _) -> {
      if (method.equals("read") && failures.getAndDecrement() > 0) {
        throw new IOException("Input/output error");
      }
    });
    assertRefused(ErrorCode.UNAVAILABLE, NONE, 9);
    failures.set(Integer.MAX_VALUE);
    assertDamaged(NONE, 9);
  }

  private interface Listener {
    void called(String method, Object[] arguments) throws IOException;
  }

  private void onEachCallOfTheLog(Listener listener) {
    var disk = new DiskFiles();
    files =
        (FileAccess)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {FileAccess.class},
                (_, method, arguments) -> {
                  Object result = method.invoke(disk, arguments);
                  return result instanceof OpenFile file && arguments[0].equals(log)
                      ? listenedTo(file, listener)
                      : result;
                });
  }

  private Object listenedTo(OpenFile file, Listener listener) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {OpenFile.class},
        (_, method, arguments) -> {
          listener.called(method.getName(), arguments);
          try {
            return method.invoke(file, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }
}
