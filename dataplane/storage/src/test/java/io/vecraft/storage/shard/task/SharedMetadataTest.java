package io.vecraft.storage.shard.task;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.PayloadLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard whose versions share metadata answers as one that may not. */
class SharedMetadataTest {
  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private final FieldShard sharing = new FieldShard(Map.of("n", "integer"));
  private final FieldShard plain = new FieldShard(Map.of("n", "integer"));
  @TempDir Path directory;

  SharedMetadataTest() {
    payloads().allowSharing();
  }

  @AfterEach
  void close() {
    sharing.close();
    plain.close();
  }

  private PayloadLog payloads() {
    return sharing.state().payloads();
  }

  private String text(int length) {
    return random
        .ints(length, 'a', 'z')
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private void upsert(String id, String metadata) {
    List.of(sharing, plain).forEach(shard -> shard.upsert(id, metadata, false));
  }

  private void patch(String id, String metadata) {
    List.of(sharing, plain).forEach(shard -> shard.patch(id, metadata));
  }

  private long bytesOfPatches(int count) {
    long before = payloads().size();
    for (int n = 0; n < count; n++) {
      patch("a", "{\"n\":%d,\"z\":%<d}".formatted(n));
    }
    return (payloads().size() - before) / count;
  }

  private int storedVersion(FieldShard shard) throws IOException {
    Path folder = Files.createTempDirectory(directory, "checkpoint");
    return shard.state().cut().write(folder, 1).require(ShardContents.PAYLOAD, "").version();
  }

  @Test
  void everyVersionStaysWholeThroughRestartsAndCompactions() throws IOException {
    long horizon = 0;
    for (int step = 1; step <= 1_500; step++) {
      String id = "r" + random.nextInt(5);
      String value = random.nextInt(6) == 0 ? "null" : '"' + text(1 << random.nextInt(13)) + '"';
      switch (random.nextInt(20)) {
        case 0 -> upsert(id, "{\"n\":0,\"k0\":\"%s\"}".formatted(text(3_000)));
        case 1, 2, 3, 4, 5 -> patch(id, "{\"k%d\":%s}".formatted(random.nextInt(4), value));
        default -> patch(id, "{\"n\":%d}".formatted(step));
      }
      if (step % 400 == 0) {
        sharing.restart(directory);
      } else if (step % 250 == 0) {
        horizon = random.nextLong(horizon, step);
        sharing.compact(horizon);
        plain.compact(horizon);
      }
    }
    assertThat(sharing.state().size()).isEqualTo(plain.state().size());
    PayloadLog whole = plain.state().payloads();
    for (int row = 0; row < plain.state().size(); row++) {
      long ours = sharing.state().rows().payload(row);
      long theirs = plain.state().rows().payload(row);
      assertThat(new String(payloads().version(ours).metadata(), UTF_8))
          .isEqualTo(new String(whole.metadata(theirs), UTF_8));
      assertThat(payloads().versionBytes(ours)).isEqualTo(whole.versionBytes(theirs));
      assertThat(payloads().request(ours)).isEqualTo(whole.request(theirs));
    }
    assertThat(new ShardReads(sharing.state()).checksum(sharing.now()))
        .isEqualTo(new ShardReads(plain.state()).checksum(plain.now()));
    assertThat(payloads().size()).isLessThan(whole.size() * 2 / 3);
  }

  @Test
  void aSmallPatchTakesLittleAlsoAfterALargeOne() {
    upsert("a", "{\"n\":0,\"body\":\"%s\"}".formatted(text(20_000)));
    assertThat(bytesOfPatches(100)).isLessThan(200);
    patch("a", "{\"summary\":\"%s\"}".formatted(text(3_000)));
    assertThat(bytesOfPatches(100)).isLessThan(1_000);
    assertThat(bytesOfPatches(100)).isLessThan(200);
    assertThat(ShardCompaction.bytesOfCopy(sharing.state(), new Horizon(sharing.now(), 0)))
        .isGreaterThan(23_000);
  }

  @Test
  void theBacklogOfATextIndexCountsWhatIsShared() {
    sharing.define(Map.of(), "body");
    upsert("a", "{\"n\":0,\"body\":\"%s\"}".formatted(text(20_000)));
    bytesOfPatches(400);
    assertThat(sharing.state().text().isOverloaded()).isFalse();
    bytesOfPatches(200);
    assertThat(sharing.state().text().isOverloaded()).isTrue();
  }

  @Test
  void theNewFormatWaitsUntilItIsAllowedAndNeeded() throws IOException {
    upsert("a", "{\"n\":0,\"body\":\"%s\"}".formatted(text(20_000)));
    assertThat(storedVersion(sharing)).isEqualTo(1);
    bytesOfPatches(50);
    assertThat(plain.state().payloads().wantsToShare()).isFalse();
    bytesOfPatches(5);
    assertThat(plain.state().payloads().wantsToShare()).isTrue();
    assertThat(storedVersion(plain)).isEqualTo(1);
    sharing.restart(directory);
    assertThat(storedVersion(sharing)).isEqualTo(ShardContents.PAYLOADS_THAT_SHARE);
  }

  @Test
  void aCompactionLeavesNothingOfABaseThatHasEnded() throws IOException {
    upsert("a", "{\"private\":\"MARKED\",\"body\":\"%s\"}".formatted(text(5_000)));
    patch("a", "{\"private\":null}");
    long horizon = sharing.now();
    bytesOfPatches(3);
    sharing.compact(horizon);
    sharing.state().cut().write(directory, 1);
    var stored = new StringBuilder();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        stored.append(Files.readString(file, ISO_8859_1));
      }
    }
    assertThat(stored.indexOf("\"body\"")).isPositive();
    assertThat(stored.indexOf("MARKED")).isNegative();
  }
}
