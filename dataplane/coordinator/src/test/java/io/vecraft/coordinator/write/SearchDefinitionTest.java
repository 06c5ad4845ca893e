package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.admin.CollectionAdmin.Alteration;
import io.vecraft.coordinator.admin.Creation;
import io.vecraft.coordinator.admin.DefinitionDigest;
import io.vecraft.coordinator.admin.DefinitionRules;
import io.vecraft.coordinator.append.LevelGate;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Batch;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.coordinator.write.LossyJournal.Fate;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.index.metadata.MetadataPath;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.TextFields;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.Patch;
import io.vecraft.storage.replay.ReplayGate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Definitions with text fields, named vectors and expiry, and the feature level that they need. */
class SearchDefinitionTest {
  private static final String OLD_NODE = "storage node s2 supports level 1";
  private static final String TITLE = "text_fields {key: 'title' value {}} ";

  private volatile Predicate<AppendBatchRequest> refused = request -> false;

  private static CollectionDefinition parsed(String text) {
    try {
      return TextFormat.parse(text, CollectionDefinition.class);
    } catch (TextFormat.ParseException e) {
      throw new AssertionError(e);
    }
  }

  private static Set<FieldDescriptor> named(String field) {
    return Set.of(CollectionDefinition.getDescriptor().findFieldByName(field));
  }

  private static Creation creation(String text) {
    return Creation.of(parsed("name: 'c' " + text), Set.of());
  }

  private static CollectionDefinition altered(CollectionDefinition old, String change) {
    return DefinitionRules.altered(old, Alteration.of(parsed(change)));
  }

  private static void assertRefused(ErrorCode code, String message, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(VecraftException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
  }

  @Test
  void onlyDefinitionsThatNoReleaseCanSendGetTheDefaultTextField() {
    String embedding = "dimension: 8 embedding_json: '{\"provider\": \"%s\"}'";
    assertThat(creation("").complete().getTextFieldsMap()).containsOnlyKeys("text");
    assertThat(creation(embedding.formatted("onnx")).complete().getTextFieldsMap())
        .containsOnlyKeys("text");
    assertThat(creation(TITLE).complete().getTextFieldsMap()).containsOnlyKeys("title");
    assertThat(creation("dimension: 8").complete().getTextFieldsMap()).isEmpty();
    assertThat(creation(embedding.formatted("hashing")).complete().getTextFieldsMap()).isEmpty();
    assertThat(Creation.of(parsed("name: 'c'"), named("text_fields")).complete().getTextFieldsMap())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          metric: 'l2'                                                 | dimension
          text_fields {key: 'a..b' value {}}                           | text_fields.a..b
          text_fields {key: 'a' value {weight: -1}}                    | text_fields.a.weight
          text_fields {key: 'a' value {weight: nan}}                   | text_fields.a.weight
          text_fields {key: 'a' value {language: 'klingon'}}           | text_fields.a.language
          text_fields {key: 'a' value {}} schema {key: 'a' value: 'bool'} | text_fields.a
          vectors {key: '' value {dimension: 2}}                       | vectors
          vectors {key: 'v' value {}}                                  | vectors.v.dimension
          vectors {key: 'v' value {kind: 'binary' dimension: 2}}       | vectors.v.kind
          vectors {key: 'v' value {dimension: 2 metric: 'l3'}}         | vectors.v.metric
          vectors {key: 'v' value {dimension: 2 weighting: 'idf'}}     | vectors.v.weighting
          vectors {key: 'v' value {kind: 'sparse' dimension: 2}}       | vectors.v.dimension
          vectors {key: 'v' value {kind: 'dropped'}}                   | vectors.v
          dimension: 2 metric: 'l1' quantization: 'lvq8'               | index
          indexes {key: 'a' value: 'bool'} schema {key: 'a' value: 'integer'} | indexes.a
          annotations {key: '' value: 'a'}                             | annotations
          ttl {default_s: 5}                                           | ttl.field
          ttl {field: 'a'} schema {key: 'a' value: 'integer'}          | ttl.field
          """)
  void aBadSettingIsRefusedByItsPath(String definition, String path) {
    assertThatThrownBy(() -> creation(definition))
        .isInstanceOfSatisfying(VecraftException.class, e -> assertThat(e.field()).contains(path));
  }

  @Test
  void tooManyTextFieldsAreRefused() {
    String fields =
        IntStream.range(0, 320)
            .mapToObj(i -> "text_fields {key: 'f" + i + "' value {}}")
            .collect(Collectors.joining(" "));
    assertRefused(ErrorCode.LIMIT_EXCEEDED, "320 entries, allowed are 32", () -> creation(fields));
  }

  @Test
  void whatARepeatedCreationOmitsMatches() {
    CollectionDefinition present =
        creation(
                """
                text_fields {key: 'title' value {weight: 2 language: 'german'}}
                text_fields {key: 'body' value {}}
                vectors {key: 'v' value {dimension: 2 metric: 'dot'}} ttl {field: 'end' default_s: 5}
                """)
            .complete();
    assertThat(present.getSchemaMap()).containsEntry("end", "datetime");
    for (String same :
        List.of(
            "",
            TITLE,
            "text_fields {key: 'body' value {weight: 1 language: 'english'}}",
            "vectors {key: 'v' value {kind: 'dense' dimension: 2}} ttl {field: 'end'}")) {
      assertThat(creation(same).differences(present)).as(same).isEmpty();
    }
    assertThat(
            creation(
                    "text_fields {key: 'title' value {weight: 1}} ttl {field: 'end' default_s: 6}"
                        + " vectors {key: 'v' value {dimension: 2 metric: 'cosine'}}")
                .differences(present))
        .containsExactly("text_fields", "vectors", "ttl");
  }

  @Test
  void aChangeKeepsWhatItDoesNotName() {
    CollectionDefinition old =
        creation(
                "text_fields {key: 'title' value {language: 'german' revision: 77}}"
                    + " vectors {key: 'v' value {dimension: 2 metric: 'dot'}} ttl {field: 'end'}")
            .complete();
    assertThat(altered(old, TITLE + "vectors {key: 'v' value {dimension: 2}}")).isEqualTo(old);

    var weighted = altered(old, "text_fields {key: 'title' value {weight: 3}}");
    assertThat(weighted.getTextFieldsOrThrow("title"))
        .isEqualTo(old.getTextFieldsOrThrow("title").toBuilder().setWeight(3).build());
    var reset =
        altered(weighted, "text_fields {key: 'title' value {weight: 1 language: 'english'}}");
    assertThat(reset.getTextFieldsMap())
        .isEqualTo(creation(TITLE + "text_revision: 77").complete().getTextFieldsMap());

    assertThat(altered(old, "vectors {key: 'w' value {kind: 'sparse'}}").getVectorsMap())
        .containsOnlyKeys("v", "w");
    assertRefused(
        ErrorCode.CONFLICT,
        "cannot change",
        () -> altered(old, "vectors {key: 'v' value {dimension: 3}}"));
    var paused = altered(old, "ttl {paused: true default_s: 5}");
    assertThat(paused.getTtl())
        .isEqualTo(parsed("ttl {field: 'end' paused: true default_s: 5}").getTtl());
    assertThat(creation("ttl {field: 'end' paused: false}").differences(paused)).isEmpty();
    assertThat(altered(paused, "ttl {paused: false default_s: 0}")).isEqualTo(old);
    var withoutTtl = new Alteration(CollectionDefinition.getDefaultInstance(), named("ttl"));
    assertThat(DefinitionRules.altered(old, withoutTtl))
        .isEqualTo(old.toBuilder().clearTtl().build());
  }

  @Test
  void digestsIgnoreTheOrderOfFieldsAndTheRevision() {
    String body = "text_fields {key: 'body' value {}} ";
    var digest = DefinitionDigest.ofCreation(creation(TITLE + body).complete());
    assertThat(
            DefinitionDigest.ofCreation(
                creation(body + TITLE.replace("{}", "{revision: 9}")).complete()))
        .isEqualTo(digest);
    assertThat(DefinitionDigest.ofCreation(creation(body).complete())).isNotEqualTo(digest);
    assertThat(DefinitionDigest.ofChange("c", Alteration.of(parsed(TITLE + body))))
        .isEqualTo(DefinitionDigest.ofChange("c", Alteration.of(parsed(body + TITLE))))
        .isNotEqualTo(DefinitionDigest.ofChange("c", Alteration.of(parsed(body))));
  }

  private RealCluster cluster(Path directory) {
    return new RealCluster(
        directory,
        1,
        node -> ReplayGate.OPEN,
        journal -> new LossyJournal(journal, r -> refused.test(r) ? Fate.REFUSED : Fate.ARRIVES));
  }

  private static List<Integer> levels(RealCluster cluster) {
    return cluster.journal.status().getPartitionsList().stream()
        .map(PartitionStatus::getFeatureLevel)
        .toList();
  }

  @Test
  void aClusterWithAnOldNodeRefusesEachFeatureAndAcceptsItAfterTheUpgrade(@TempDir Path directory) {
    try (RealCluster cluster = cluster(directory)) {
      cluster.levels = (level, catalog) -> List.of(OLD_NODE);
      cluster.admin.create(request("old"), parsed("name: 'old' dimension: 2"));
      cluster.admin.create(request("other"), parsed("name: 'other' dimension: 2"));
      cluster.admin.swap(request("swap"), "old", "other");
      List<ThrowingCallable> uses =
          List.of(
              () ->
                  cluster.admin.alter(
                      request("1"), Optional.empty(), "old", Alteration.of(parsed(TITLE))),
              // A field text that is no keyword keeps the default text field away.
              () ->
                  cluster.admin.create(
                      request("model"),
                      parsed(
                          "name: 'm' dimension: 2 schema {key: 'text' value: 'integer'}"
                              + " embedding_json: '{\"provider\": \"onnx\"}'")),
              () -> cluster.admin.create(request("2"), parsed("name: 'notes'")),
              () -> cluster.admin.create(request("3"), parsed("name: 'My Notes' dimension: 2")),
              () ->
                  cluster.admin.create(
                      request("4"), parsed("name: 't' dimension: 2 ttl {field: 'end'}")));
      uses.forEach(use -> assertRefused(ErrorCode.CONFLICT, OLD_NODE, use));
      assertThat(levels(cluster)).containsOnly(1);

      cluster.levels = (level, _) -> level > FeatureLevels.SEARCH ? List.of(OLD_NODE) : List.of();
      uses.forEach(use -> assertThatCode(use).doesNotThrowAnyException());
      assertThat(levels(cluster)).containsOnly(3);
    }
  }

  @Test
  void whatOtherClientsNeedWaitsForTheFifthLevel(@TempDir Path directory) {
    try (RealCluster cluster = cluster(directory)) {
      cluster.admin.create(
          request("c"), parsed("name: 'c' dimension: 2 vectors {key: 'v' value {dimension: 2}}"));
      String older = "storage node s2 supports level 4";
      cluster.levels =
          (level, catalog) -> level > FeatureLevels.ACCESS ? List.of(older) : List.of();
      var uses = new ArrayList<ThrowingCallable>();
      for (String change :
          List.of(
              "indexes {key: 'a' value: 'bool'}",
              "annotations {key: 'a' value: 'b'}",
              "allow_zero_vectors: true",
              "vectors {key: 'w' value {dimension: 2 metric: 'l1'}}",
              "vectors {key: 'v' value {kind: 'dropped'}}")) {
        WriteContext context = request("change-" + uses.size());
        uses.add(() ->
            cluster.admin.alter(context, Optional.empty(), "c", Alteration.of(parsed(change))));
      }
      uses.add(
          () -> cluster.admin.create(request("l1"), parsed("name: 'm' dimension: 2 metric: 'l1'")));
      var record = WritesFixture.record("a", "{}");
      cluster.writes.upsert(request("record"), "c", List.of(record), Ack.APPLIED);
      MetadataPath path = MetadataPath.parse("o");
      for (MetadataEdit edit :
          List.of(
              MetadataEdit.REPLACE,
              MetadataEdit.mergeAt(path),
              MetadataEdit.removing(List.of(path)))) {
        uses.addAll(patches(cluster, edit, "patch-" + uses.size()));
      }

      uses.forEach(use -> assertRefused(ErrorCode.CONFLICT, older, use));
      assertThat(levels(cluster)).containsOnly(3);

      cluster.levels = NodeLevels.ONE_PROCESS;
      uses.forEach(use -> assertThatCode(use).doesNotThrowAnyException());
      assertThat(levels(cluster)).containsOnly(5);
    }
  }

  /** Every way to patch the record a. */
  private static List<ThrowingCallable> patches(RealCluster cluster, MetadataEdit edit, String id) {
    var patch = new WriteItem.Patch("a", new byte[0], Condition.NONE, List.of(), edit);
    FilterPatch.Texts texts = (_, patches) -> List.copyOf(patches);
    // A batch whose first operation was written would end with an unknown outcome.
    var first =
        new Batch.Operation(
            Batch.Kind.UPSERT, List.of(WritesFixture.record("b", "{}")), Optional.empty());
    var byId = new Batch.Operation(Batch.Kind.PATCH, List.of(patch), Optional.empty());
    var matching =
        new Batch.Operation(Batch.Kind.PATCH_MATCHING, List.of(patch), Optional.of(Filter.ALL));
    WritePath writes = cluster.writes;
    return List.of(
        () -> writes.patch(request(id), "c", patch, Ack.JOURNAL),
        () ->
            writes.transaction(
                request(id + "t"), List.of(new TransactionOperation("c", patch)), Ack.JOURNAL),
        () ->
            writes.patchByFilter(
                request(id + "f"), "c", new FilterPatch(Filter.ALL, patch, texts), Ack.JOURNAL),
        () ->
            writes.batch(
                request(id + "b"), "c", new Batch(List.of(first, byId), texts, Ack.JOURNAL, false)),
        () ->
            writes.batch(
                request(id + "m"),
                "c",
                new Batch(List.of(first, matching), texts, Ack.JOURNAL, false)));
  }

  @Test
  void tenantsAuditAndAccessWaitForTheFourthLevel(@TempDir Path directory) {
    try (RealCluster cluster = cluster(directory)) {
      cluster.admin.create(request("c"), parsed("name: 'c' text_revision: 1"));
      String older = "query node q1 supports level 3";
      cluster.levels =
          (level, catalog) -> level > FeatureLevels.SEARCH ? List.of(older) : List.of();
      var uses = new ArrayList<ThrowingCallable>();
      uses.add(() ->
          cluster.admin.create(request("t"), parsed("name: 't' tenancy: true text_revision: 1")));
      uses.add(() ->
          cluster.admin.create(
              request("a"), parsed("name: 'a' audit: 'results' text_revision: 1")));
      uses.add(() ->
          cluster.admin.alter(
              request("r"), Optional.empty(), "c", Alteration.of(parsed("audit: 'reads'"))));
      for (FieldDescriptor kind :
          Operation.getDescriptor().getRealOneofs().getFirst().getFields()) {
        // The kinds between these numbers belong to access or to the audit log.
        if (kind.getNumber() >= Operation.PUT_ROLE_FIELD_NUMBER
            && kind.getNumber() < Operation.BEGIN_SPLIT_FIELD_NUMBER) {
          Object empty = Operation.getDefaultInstance().getField(kind);
          Append append =
              Append.newBuilder()
                  .addOperations(Operation.newBuilder().setField(kind, empty))
                  .build();
          uses.add(
              () -> cluster.admin.levels().admit(Partitions.SYSTEM, append, RealCluster.soon()));
        }
      }

      uses.forEach(use -> assertRefused(ErrorCode.CONFLICT, older, use));
      assertThat(levels(cluster)).containsOnly(3);
      cluster.levels = NodeLevels.ONE_PROCESS;
      uses.forEach(use -> assertThatCode(use).doesNotThrowAnyException());
      assertThat(levels(cluster)).containsOnly(4);
    }
  }

  @Test
  void splitsWaitForTheSixthLevel(@TempDir Path directory) {
    try (RealCluster cluster = cluster(directory)) {
      cluster.admin.create(request("c"), parsed("name: 'c' text_revision: 1"));
      String older = "query node q1 supports level 5";
      cluster.levels = (level, _) -> level > FeatureLevels.CLIENTS ? List.of(older) : List.of();
      ThrowingCallable use =
          () ->
              cluster.admin.alter(
                  request("s"), Optional.empty(), "c", Alteration.of(parsed("shards: 8")));

      assertRefused(ErrorCode.CONFLICT, older, use);
      cluster.levels = NodeLevels.ONE_PROCESS;
      assertThatCode(use).doesNotThrowAnyException();
      assertThat(levels(cluster)).containsOnly(6);
    }
  }

  @Test
  void theSecondRevisionIsADefaultThatWaitsForTheSeventhLevel(@TempDir Path directory) {
    try (RealCluster cluster = cluster(directory)) {
      String older = "query node q1 supports level 6";
      NodeLevels mixed = (level, _) -> level > FeatureLevels.SPLITS ? List.of(older) : List.of();
      assertThat(create(cluster, "1", "name: 'vectors' dimension: 2")).isEqualTo(2);
      assertThat(create(cluster, "2", "name: 'more' dimension: 2")).isEqualTo(2);
      assertThat(levels(cluster)).containsOnly(2);

      cluster.levels = mixed;
      assertThat(create(cluster, "3", "name: 'old'")).isEqualTo(1);
      assertThat(create(cluster, "4", "name: 'plain' dimension: 2")).isEqualTo(1);
      assertThat(alter(cluster, "5", "vectors", TITLE)).isEqualTo(1);
      for (String name : List.of("old", "plain")) {
        assertRefused(
            ErrorCode.CONFLICT, older, () -> alter(cluster, "6", name, "text_revision: 2"));
      }
      assertRefused(
          ErrorCode.CONFLICT, older, () -> create(cluster, "7", "name: 'new' text_revision: 2"));

      cluster.levels = (level, _) -> level > FeatureLevels.SPELLINGS ? List.of(older) : List.of();
      assertThat(create(cluster, "3", "name: 'old'")).as("a retry").isEqualTo(1);
      assertThat(create(cluster, "8", "name: 'old' text_revision: 1")).isEqualTo(1);
      String german = "text_fields {key: 'text' value {language: 'german'}}";
      assertThat(alter(cluster, "9", "old", TITLE + german)).isEqualTo(1);
      assertThat(alter(cluster, "10", "plain", TITLE)).isEqualTo(1);
      assertRefused(
          ErrorCode.COLLECTION_EXISTS,
          "text_revision",
          () -> create(cluster, "11", "name: 'old' text_revision: 2"));
      assertThat(levels(cluster)).containsOnly(3);

      assertThat(alter(cluster, "12", "more", TITLE)).isEqualTo(2);
      assertThat(levels(cluster)).containsOnly(7);
      assertThat(alter(cluster, "13", "old", "text_revision: 2")).isEqualTo(2);
      assertThat(create(cluster, "3", "name: 'old'")).as("a retry").isEqualTo(2);
      assertThat(create(cluster, "14", "name: 'new'")).isEqualTo(2);
    }
  }

  @Test
  void spellingsAreADefaultOfNewFieldsThatWaitsForAllProcesses(@TempDir Path directory) {
    try (RealCluster cluster = cluster(directory)) {
      String older = "query node q1 supports level 8";
      cluster.levels = (level, _) -> level > FeatureLevels.GROWTH ? List.of(older) : List.of();
      create(cluster, "1", "name: 'old'");
      String spelt = "text_fields {key: 'text' value {spellings: true}}";
      for (String change : List.of(spelt, "synonyms {rules {words: ['a', 'b']}}")) {
        assertRefused(ErrorCode.CONFLICT, older, () -> alter(cluster, "2", "old", change));
      }
      alter(cluster, "3", "old", spelt.replace("true", "false"));

      cluster.levels = NodeLevels.ONE_PROCESS;
      alter(cluster, "4", "old", "text_fields {key: 'text' value {weight: 2}}");
      assertThat(levels(cluster)).containsOnly(7);
      alter(cluster, "5", "old", TITLE);

      var stored =
          cluster.admin.create(request("6"), parsed("name: 'old'")).state().getDefinition();
      assertThat(stored.getTextFieldsOrThrow("text").hasSpellings()).isFalse();
      assertThat(stored.getTextFieldsOrThrow("title").getSpellings()).isTrue();
      assertThat(levels(cluster)).containsOnly(FeatureLevels.DOCUMENTS);
    }
  }

  private static int create(RealCluster cluster, String id, String definition) {
    return revision(cluster.admin.create(request(id), parsed(definition)).state());
  }

  private static int alter(RealCluster cluster, String id, String name, String change) {
    Alteration alteration = Alteration.of(parsed(change));
    return revision(cluster.admin.alter(request(id), Optional.empty(), name, alteration).state());
  }

  /** Also checks that each text field has it. */
  private static int revision(CollectionState collection) {
    int revision = TextFields.revision(collection.getDefinition());
    assertThat(collection.getDefinition().getTextFieldsMap().values())
        .allMatch(field -> field.getRevision() == revision);
    return revision;
  }

  private static Append patch(Patch.Builder patch) {
    return Append.newBuilder().addOperations(Operation.newBuilder().setPatch(patch)).build();
  }

  @Test
  void aNewDefaultIsLeftOutWhereARequestedFeatureIsRefused(@TempDir Path directory) {
    Append plain = patch(Patch.newBuilder().setId("a"));
    Append byDefault = patch(Patch.newBuilder().setId("a").setMetadataBytesMax(1 << 20));
    Append requested = patch(Patch.newBuilder().addVectors(NamedVector.newBuilder().setName("v")));
    int data = Partitions.FIRST_DATA;
    Deadline deadline = Deadline.afterMillis(60_000);
    try (RealCluster cluster = cluster(directory)) {
      LevelGate gate = cluster.admin.levels();
      cluster.levels = (level, catalog) -> List.of(OLD_NODE);
      assertThat(gate.admit(data, byDefault, deadline)).isEqualTo(plain);
      assertRefused(ErrorCode.CONFLICT, OLD_NODE, () -> gate.admit(data, requested, deadline));

      cluster.levels = NodeLevels.ONE_PROCESS;
      refused = request -> request.getPartition() == data;
      assertRefused(
          ErrorCode.UNAVAILABLE, "partition " + data, () -> gate.admit(data, requested, deadline));
      assertThat(gate.admit(data, byDefault, deadline)).isEqualTo(plain);
      assertThat(gate.admit(Partitions.TRANSACTION, byDefault, deadline)).isEqualTo(byDefault);

      refused = request -> false;
      assertThat(gate.admit(data, requested, deadline)).isEqualTo(requested);
      assertThat(gate.admit(data, byDefault, deadline)).isEqualTo(byDefault);
      assertThat(levels(cluster)).containsOnly(3);
    }
  }
}
