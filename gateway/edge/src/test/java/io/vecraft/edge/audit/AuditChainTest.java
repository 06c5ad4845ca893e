package io.vecraft.edge.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.vecraft.edge.json.JsonOut;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What gateways write is verified, and nothing else is. */
class AuditChainTest {
  private static final String FIRST = "00000000000000aa";
  private static final String SECOND = "00000000000000bb";

  private final AtomicLong clock = new AtomicLong(1_800_000_000_000L);
  private final List<String> log = new ArrayList<>();
  private final List<String> heads = new ArrayList<>();

  private final class Gateway {
    final AuditBuffer buffer;
    final AuditLines lines;

    Gateway(String id, long bytesMax) {
      buffer = new AuditBuffer(bytesMax, clock::incrementAndGet);
      lines = new AuditLines(id);
    }

    Gateway open() {
      buffer.open(AuditKind.STARTED.event().endObject().bytes());
      return this;
    }

    void read(String id) {
      byte[] fields = AuditKind.READ.event().text("id", id).endObject().bytes();
      var _ = buffer.add(AuditChain.ascii(fields), "request");
    }

    void write() {
      for (var taken = buffer.take(1_000); !taken.isEmpty(); taken = buffer.take(1_000)) {
        AuditLines.Batch batch = lines.batch(taken);
        log.addAll(batch.message().getEvents().toStringUtf8().lines().toList());
        batch.heads().forEach(head -> heads.add(new String(head, UTF_8)));
        lines.confirm(batch);
        buffer.settle(taken, true);
      }
    }

    void stop() {
      buffer.addHead(AuditKind.STOPPED.event().endObject().bytes());
      write();
    }
  }

  private void writeTwoGateways(List<String> ids) {
    var first = new Gateway(FIRST, 1 << 20).open();
    var second = new Gateway(SECOND, 1 << 20).open();
    for (String id : ids) {
      first.read(id);
      first.write();
      second.read("other");
      second.write();
    }
    first.stop();
    second.stop();
  }

  /** With an end line that fits them, as a server exports a log that was changed on its disk. */
  private List<String> exported(List<String> lines) {
    String hash = Hashing.sha256().hashString(String.join("\n", lines) + "\n", UTF_8).toString();
    var all = new ArrayList<>(lines);
    all.add(
        AuditExport.END
            + ",\"time\":\"%s\",\"from_beginning\":true,\"events\":%d,\"sha256\":\"%s\"}"
                .formatted(AuditChain.time(clock.get()), lines.size(), hash));
    return all;
  }

  private static List<String> problems(List<String> copy, List<String> heads) {
    var verifier = new AuditVerifier();
    heads.forEach(head -> assertThat(verifier.expect("gateway-0 | " + head)).isTrue());
    copy.forEach(verifier::add);
    return verifier.finish().problems();
  }

  private static List<String> without(List<String> lines, int index) {
    var copy = new ArrayList<>(lines);
    copy.remove(index);
    return copy;
  }

  @Test
  void everyLineThatIsCutIsFound() {
    writeTwoGateways(List.of("a", "b", "c"));
    List<String> copy = exported(log);
    assertThat(problems(copy, heads)).isEmpty();

    for (int i = 0; i < copy.size(); i++) {
      assertThat(problems(without(copy, i), List.of())).as("line %d of a copy", i).isNotEmpty();
    }
    for (int i = 0; i < log.size(); i++) {
      assertThat(problems(exported(without(log, i)), heads)).as("event %d", i).isNotEmpty();
    }
    assertThat(problems(exported(without(log, 4)), List.of()))
        .singleElement()
        .asString()
        .endsWith("event 3 of gateway " + FIRST + " is missing");
  }

  @Test
  void everyChangedCharacterAndEverySwapIsFound() {
    writeTwoGateways(List.of("a", "b"));
    String line = log.get(1);
    for (int at = 0; at < line.length(); at++) {
      var changed = new ArrayList<>(log);
      changed.set(
          1, line.substring(0, at) + (line.charAt(at) == '1' ? '2' : '1') + line.substring(at + 1));
      assertThat(problems(exported(changed), List.of())).as(changed.get(1)).isNotEmpty();
    }
    var swapped = new ArrayList<>(log);
    Collections.swap(swapped, 1, 4);
    assertThat(problems(exported(swapped), List.of())).anyMatch(p -> p.contains("out of order"));
  }

  @Test
  void aLogThatWasWrittenAgainIsFoundByItsHeadsAlone() {
    writeTwoGateways(List.of("a", "secret", "c"));
    List<String> kept = List.copyOf(heads);
    log.clear();
    clock.set(1_800_000_000_000L);
    writeTwoGateways(List.of("a", "harmless", "c"));

    assertThat(problems(exported(log), List.of())).isEmpty();
    assertThat(problems(exported(log), kept))
        .singleElement()
        .asString()
        .contains("of gateway " + FIRST + " differs from its head");
  }

  @Test
  void anEndLineWithAnEarlierTimeDoesNotSetTheHeadsAside() {
    writeTwoGateways(List.of("a"));
    long early = clock.getAndAdd(3_600_000);
    var genuine = new ArrayList<>(log);
    new Gateway("00000000000000cc", 1 << 20).open().stop();
    List<String> kept = List.copyOf(heads);
    log.retainAll(genuine);
    new Gateway("00000000000000dd", 1 << 20).open().stop();
    assertThat(problems(exported(log), kept))
        .anyMatch(p -> p.contains("cc") && p.contains("missing"));

    clock.set(early);
    assertThat(problems(exported(log), kept)).singleElement().asString().contains("said to end at");
    assertThat(problems(exported(genuine), kept)).as("an older export").isEmpty();
    assertThat(problems(exported(genuine), kept.subList(4, 6)))
        .singleElement()
        .asString()
        .contains("all 2 heads");
  }

  @Test
  void textsStayTextAndACopyMayHaveBlankLinesAndAByteOrderMark() {
    String id = "\u001b[2J\u009b\u202e\"\n\u007f😀";
    writeTwoGateways(List.of(id));
    assertThat(log).allMatch(line -> line.matches("[ -~]+"));
    assertThat(AuditQuery.parse(log.get(1)).path("id").asText()).isEqualTo(id);

    List<String> copy = exported(log);
    copy.set(0, "\uFEFF" + copy.getFirst());
    copy.add(2, "");
    assertThat(problems(copy, heads)).isEmpty();
  }

  @Test
  void eventsThatDoNotFitAreCountedAndShowAsAGap() {
    var gateway = new Gateway(FIRST, 2_000).open();
    IntStream.range(0, 100).forEach(i -> gateway.read("r" + i));
    assertThat(gateway.buffer.bytes()).isLessThanOrEqualTo(2_000);
    long lost = gateway.buffer.lost();
    gateway.write();
    gateway.read("later");
    gateway.stop();

    assertThat(log.stream().filter(line -> line.contains("\"kind\":\"read\"")))
        .hasSize(101 - (int) lost);
    assertThat(problems(exported(log), heads))
        .singleElement()
        .asString()
        .contains("lost " + lost + " events");
  }

  @Test
  void aBatchThatIsRefusedForGoodShowsAsAGap() {
    var gateway = new Gateway(FIRST, 1 << 20).open();
    gateway.write();
    gateway.read("a");
    gateway.read("b");
    gateway.buffer.settle(gateway.buffer.take(1_000), false);
    gateway.stop();

    assertThat(problems(exported(log), heads)).singleElement().asString().contains("lost 2 events");
  }

  @Test
  void beforeTheLogBeginsTheNewestEventsOfTheLastDayAreHeld() {
    var gateway = new Gateway(FIRST, 2_000);
    IntStream.range(0, 100).forEach(i -> gateway.read("old"));
    assertThat(gateway.buffer.bytes()).isLessThanOrEqualTo(2_000);
    clock.addAndGet(AuditQuery.LATE.toMillis() + 1);
    gateway.read("new");
    gateway.open().stop();

    assertThat(log).hasSize(3).noneMatch(line -> line.contains("old"));
    assertThat(problems(exported(log), heads)).isEmpty();
  }

  @Test
  void repeatedRefusalsBecomeACountWithinBoundedMemory() {
    var counts = new ArrayList<JsonOut>();
    var repeats = new Repeats(counts::add, clock::get);
    long single =
        IntStream.range(0, 10_000)
            .filter(i -> repeats.admits(AuditKind.DENIED, i % 2 == 0 ? "noisy" : "caller-" + i))
            .count();
    repeats.reportDue();
    assertThat(counts).isEmpty();
    clock.addAndGet(60_000);
    repeats.reportDue();

    assertThat(single).isEqualTo(Repeats.CALLERS_MAX - 1 + 2 * Repeats.SINGLE_MAX);
    assertThat(counts.stream().map(event -> AuditQuery.parse(event.endObject().string())))
        .extracting(event -> event.path("principal").asText() + event.path("repeated"))
        .containsExactlyInAnyOrder("noisy4990", Long.toString(10_000 - 4_990 - single));
    assertThat(repeats.admits(AuditKind.DENIED, "noisy")).isTrue();
  }
}
