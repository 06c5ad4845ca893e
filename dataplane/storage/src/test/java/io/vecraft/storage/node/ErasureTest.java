package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.hooks.CrashingFiles;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.ReportErasure;
import io.vecraft.storage.node.config.CompactionSettings;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Erasures on a storage node without a gateway, so hidden records stay until the test deletes them.
 */
@Tag("ci_tier")
class ErasureTest {

  private static final String SECRET = "{\"name\":\"zanzibar\"}";

  @TempDir Path directory;

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private TestJournal journal;
  private StorageNode node;
  private CollectionState collection;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    node = open("node");
    collection = create("docs");
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  private CollectionState create(String name) {
    return journal.create(
        CollectionDefinition.newBuilder()
            .setName(name)
            .setDimension(2)
            .setMetric("l2")
            .setShards(1)
            .putSchema("name", "keyword")
            .setTimeTravelWindowS(1)
            .build());
  }

  private StorageNode open(String name) {
    return open(name, directory.resolve(name));
  }

  private StorageNode open(String name, Path at) {
    return StorageNode.open(
        StorageConfig.of(name, at, journal.partitions, failures::add)
            .withReadMax(Duration.ofMillis(100))
            .withCheckpointInterval(Duration.ofHours(1))
            .withCompaction(new CompactionSettings(Duration.ofHours(1), 0.01, 1, 1)),
        journal.api(),
        journal.clock);
  }

  private long write(Operation operation) {
    return journal.write(collection, operation, OperationEffect.id(operation));
  }

  private Operation upsert(String id, String json, long ifVersion) {
    return journal.upsert(
        collection,
        id,
        json,
        ifVersion == 0
            ? TestJournal.always()
            : Precondition.newBuilder().setIfVersion(ifVersion).build(),
        1,
        2);
  }

  private void system(Operation.Builder operation) {
    journal.append(Partitions.SYSTEM, List.of(operation.build()));
  }

  private void erase(String... ids) {
    system(
        Operation.newBuilder()
            .setErase(
                Erase.newBuilder()
                    .setId("e")
                    .setCollectionId(collection.getId())
                    .addAllIds(List.of(ids))));
  }

  private void beginCleaning() {
    system(
        Operation.newBuilder()
            .setReportErasure(ReportErasure.newBuilder().setId("e").setBeginsCleaning(true)));
  }

  private ShardReader reader(StorageNode on, CollectionState of) {
    return journal.readers(on, of, journal.barrier()).getFirst();
  }

  /** The window is short, so a slow read is repeated. */
  private <T> T now(StorageNode on, CollectionState of, BiFunction<ShardReader, Long, T> read) {
    return await()
        .ignoreException(VecraftException.class)
        .until(
            () -> {
              ShardReader reader = reader(on, of);
              return read.apply(reader, reader.frontier());
            },
            _ -> true);
  }

  private List<String> ids(StorageNode on, CollectionState of) {
    return now(
            on,
            of,
            (reader, at) -> reader.scroll(Optional.empty(), Optional.empty(), 10, at, Include.ALL))
        .stream()
        .map(RecordView::id)
        .toList();
  }

  private List<ErasureFinding> findings() {
    node.awaitCatalog(journal.barrier(), Deadline.afterMillis(60_000));
    return node.inspect(journal.catalog().erasures().all(), Deadline.afterMillis(60_000));
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInSameThread();
  }

  private List<Path> filesWithSecret() throws IOException {
    var found = new ArrayList<Path>();
    try (Stream<Path> files =
        Files.walk(directory.resolve("node").resolve("collection-" + collection.getId()))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("zanzibar")) {
          found.add(file);
        }
      }
    }
    return found;
  }

  @Test
  void writesBetweenTheErasureAndItsDeletesCarryNothingOver() {
    CollectionState other = create("other");
    var versions = new HashMap<String, Long>();
    for (String id : List.of("a", "b", "c", "d", "again")) {
      versions.put(id, write(upsert(id, SECRET, 0)));
    }
    erase(versions.keySet().toArray(String[]::new));

    write(journal.patch(collection, "a", "{\"n\":1}"));
    // This is how a gateway writes the patch of an embedded text.
    write(upsert("b", SECRET, versions.get("b")));
    journal.transaction(journal.patch(collection, "c", "{\"n\":1}"), upsert("aborted", "{}", 0));
    long across =
        journal.transaction(
            upsert("d", SECRET, versions.get("d")),
            journal.upsert(other, "aborted", "{}", TestJournal.always(), 1, 2));
    node.decide(across, Deadline.afterMillis(60_000));
    write(upsert("again", "{}", 0));

    try (StorageNode rebuilt = open("rebuilt")) {
      for (StorageNode each : List.of(node, rebuilt)) {
        assertThat(ids(each, collection)).containsExactly("again");
        assertThat(ids(each, other)).isEmpty();
        assertThat(reader(each, collection).history("again", Stamp.INFINITY, 10)).hasSize(1);
      }
    }
  }

  @Test
  void aHiddenRecordDecidesConditionsAlsoAfterACompactionAndARestart() {
    CollectionState other = create("other");
    write(upsert("kept", "{}", 0));
    write(upsert("kept", "{}", 0));
    long without = now(node, collection, ShardReader::checksum);
    long version = write(upsert("a", SECRET, 0));
    erase("a");
    await().until(() -> reader(node, collection).safePoint() > version);
    assertThat(ids(node, collection)).containsExactly("kept");
    assertThat(node.compact()).isEqualTo(1);
    node.close();
    node = open("node");

    List<Long> sumAndCount =
        now(
            node,
            collection,
            (reader, at) -> List.of(reader.checksum(at), reader.count(Optional.empty(), at)));
    assertThat(sumAndCount).containsExactly(without, 1L);
    Operation.Builder delete = journal.delete(collection, "a").toBuilder();
    delete.getDeleteBuilder().getPreconditionBuilder().setIfVersion(version);
    long across =
        journal.transaction(
            delete.build(), journal.upsert(other, "committed", "{}", TestJournal.always(), 1, 2));
    node.decide(across, Deadline.afterMillis(60_000));
    assertThat(ids(node, other)).containsExactly("committed");
  }

  @Test
  void anIdleNodeCleansBothCheckpointsAndAbandonedCopiesButNoQuarantine() throws IOException {
    for (String id : List.of("a", "kept")) {
      write(upsert(id, id.equals("a") ? SECRET : "{}", 0));
      reader(node, collection);
      node.checkpoint();
    }
    erase("a");
    write(journal.delete(collection, "a"));
    assertThat(findings()).isNotEmpty();
    Path file = filesWithSecret().getFirst();
    node.close();
    beginCleaning();
    node = open("node");
    await().until(() -> findings().isEmpty());
    assertThat(filesWithSecret()).isEmpty();

    for (String suffix :
        List.of("", ".new", ".new.incoming", ".source", ".child", ".child2", ".damaged")) {
      Path copy = Files.createDirectories(directory.resolve("copy"));
      Path left = Files.writeString(copy.resolve("left"), SECRET);
      Files.move(
          suffix.isEmpty() ? left : copy,
          suffix.isEmpty() ? file.resolveSibling("left") : Path.of(file.getParent() + suffix));
    }
    Path quarantine = Path.of(file.getParent() + ".damaged");
    ErasureFinding last = await().until(this::findings, found -> found.size() == 1).getFirst();
    assertThat(last.getBlocked()).isTrue();
    assertThat(last.getDetail()).endsWith("delete " + quarantine);
    assertThat(filesWithSecret()).containsExactly(quarantine.resolve("left"));
    assertThat(ids(node, collection)).containsExactly("kept");
  }

  @Test
  void noErasedFileReturnsWithALossOfPowerOnceNothingIsFound() throws IOException {
    write(upsert("a", SECRET, 0));
    reader(node, collection);
    node.checkpoint();
    erase("a");
    write(journal.delete(collection, "a"));
    node.close();
    String quarantine = "collection-" + collection.getId() + "/shard-0.damaged";
    Path own = directory.resolve("node");
    Files.writeString(Files.createDirectory(own.resolve(quarantine)).resolve("left"), SECRET);
    var disk = new CrashingFiles(own);
    beginCleaning();
    node = open("node", disk.root());
    await().until(this::findings, found -> found.size() == 1 && found.getFirst().getBlocked());
    Files.delete(disk.root().resolve(quarantine + "/left"));
    Files.delete(disk.root().resolve(quarantine));
    await().until(() -> findings().isEmpty());
    assertThat(disk.synced().files().values())
        .isNotEmpty()
        .noneMatch(
            file -> StandardCharsets.ISO_8859_1.decode(file).toString().contains("zanzibar"));
  }

  @Test
  void childrenOfASplitDuringTheCleaningHideTheRecordsAndAreFindings() {
    write(upsert("a", SECRET, 0));
    erase("a");
    beginCleaning();
    journal.beginSplit(collection, 0, 2);
    await()
        .until(
            this::findings,
            found ->
                found.size() == 2
                    && found.stream().allMatch(one -> one.getDetail().contains("not deleted")));
    await()
        .ignoreException(VecraftException.class)
        .untilAsserted(() -> {
          journal.barrier();
          assertThat(node.replicas())
              .map(replica -> replica.count(Optional.empty(), replica.frontier()))
              .containsExactly(0L, 0L, 0L);
        });
  }
}
