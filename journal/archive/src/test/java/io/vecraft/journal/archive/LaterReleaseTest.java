package io.vecraft.journal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ApiKey;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.PutKey;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.proto.journal.Upsert;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An archive with operations that only a later release knows stays as it is. */
class LaterReleaseTest {
  /** The last one, so that the others would be written before the operation is found. */
  private static final int DATA = RandomJournal.PARTITIONS.data().getLast();

  private static final UnknownFieldSet FIELD_99 =
      UnknownFieldSet.newBuilder()
          .addField(
              99, UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.EMPTY).build())
          .build();

  private final MemoryStore store = new MemoryStore();

  static Stream<Arguments> unknownOperations() {
    Operation.Builder kind = write().setUnknownFields(FIELD_99);
    Operation.Builder partial = write().setUpsert(upsert().setUnknownFields(FIELD_99));
    Precondition.Builder precondition = Precondition.newBuilder().setUnknownFields(FIELD_99);
    PutKey.Builder key = PutKey.newBuilder().setKey(ApiKey.newBuilder().setUnknownFields(FIELD_99));
    return Stream.of(
        arguments(DATA, "field 99 of Operation", kind),
        arguments(Partitions.TRANSACTION, "field 99 of Operation", kind),
        arguments(Partitions.SYSTEM, "field 99 of Operation", kind),
        arguments(DATA, "field 99 of Upsert", partial),
        arguments(Partitions.TRANSACTION, "field 99 of Upsert", partial),
        arguments(
            DATA,
            "field 99 of Precondition",
            write().setDelete(Delete.newBuilder().setId("r").setPrecondition(precondition))),
        arguments(Partitions.SYSTEM, "field 99 of ApiKey", Operation.newBuilder().setPutKey(key)),
        arguments(
            DATA,
            "an operation of feature level " + (FeatureLevels.SUPPORTED + 1),
            write().setUpsert(upsert().setExpiresAtMs(1))),
        arguments(
            DATA,
            "an operation of feature level " + (FeatureLevels.SUPPORTED + 1),
            Operation.newBuilder()
                .setRaiseFeatureLevel(
                    RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.SUPPORTED + 1))));
  }

  @ParameterizedTest(name = "{1} in partition {0}")
  @MethodSource("unknownOperations")
  void nothingIsWrittenOrDeleted(int partition, String unknown, Operation.Builder operation) {
    try (var journal = new RandomJournal(new Random(3))) {
      write(journal, 50);
      journal.appendUnknown(partition, operation.build());
      int offset = journal.logs.get(partition).size();
      write(journal, 250);
      Map<String, byte[]> before = Map.copyOf(store.objects);

      ArchiveRetention retention = retention(journal);
      String problem = "record %d of partition %d has %s".formatted(offset, partition, unknown);
      assertThatThrownBy(retention::run).hasMessageStartingWith(problem);
      assertThat(retention.outcome().problem().orElse("")).startsWith(problem);
      assertThat(store.objects).containsExactlyInAnyOrderEntriesOf(before);
    }
  }

  @Test
  void aListOfChangesDoesNotOmitAnUnknownOperation() {
    try (var journal = new RandomJournal(new Random(3))) {
      write(journal, 5);
      journal.appendUnknown(DATA, write().setUnknownFields(FIELD_99).build());
      write(journal, 5);
      assertThatThrownBy(() ->
              Changes.find(
                  RecoverablePoint.find(cluster()), ArchiveRetentionTest.ALL_CHANGES, _ -> {}))
          .hasMessageContaining("of partition %d has an operation of an unknown kind", DATA);
    }
  }

  @Test
  void anOperationInTheWindowDoesNotKeepTheLogBeforeIt() {
    try (var journal = new RandomJournal(new Random(3))) {
      write(journal, 300);
      journal.appendUnknown(DATA, write().setUnknownFields(FIELD_99).build());
      write(journal, 0);

      retention(journal).run();
      assertThat(cluster().bases()).hasSize(1);
      ClusterArchive archive = cluster();
      assertThat(archive.read(DATA, archive.log(DATA, 1).getLast()).records())
          .contains(journal.logs.get(DATA).getLast());
    }
  }

  private void write(RandomJournal journal, int records) {
    for (int i = 0; i < records; i++) {
      journal.write();
    }
    journal.archive(List.of(cluster()));
  }

  private ClusterArchive cluster() {
    return Archive.create(store, "test").cluster("c", 1);
  }

  private ArchiveRetention retention(RandomJournal journal) {
    return new ArchiveRetention(
        this::cluster,
        new ArchiveRetention.Rules(Duration.ofHours(5), Duration.ofMinutes(30)),
        () -> true,
        () -> Instant.ofEpochMilli(journal.millis()));
  }

  private static Operation.Builder write() {
    return Operation.newBuilder().setCollectionId(1);
  }

  private static Upsert.Builder upsert() {
    return Upsert.newBuilder().setId("r").setVector(ByteString.copyFrom(new byte[Float.BYTES]));
  }
}
