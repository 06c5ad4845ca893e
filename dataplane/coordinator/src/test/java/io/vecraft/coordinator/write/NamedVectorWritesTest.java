package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.PlainSearches;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.TestSearch;
import io.vecraft.storage.rpc.WireBytes;
import io.vecraft.storage.rpc.WireReads;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records with several vectors or none, through a real journal and real storage nodes. */
class NamedVectorWritesTest {
  private static final float[] NO_VECTOR = {};
  private static final byte[] NO_METADATA = {};

  private static RealCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new RealCluster(directory, 2);
    var definition =
        CollectionDefinition.newBuilder()
            .setShards(2)
            .putVectors("image", VectorDefinition.newBuilder().setDimension(3).build())
            .putVectors("terms", VectorDefinition.newBuilder().setKind("sparse").build())
            .putVectors(
                "tokens", VectorDefinition.newBuilder().setKind("multi").setDimension(2).build());
    cluster.admin.create(request("create-bare"), definition.setName("bare").build());
    cluster.admin.create(request("create"), definition.setName("docs").setDimension(2).build());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static NamedVector dense(String name, float... numbers) {
    return NamedVector.newBuilder().setName(name).setDense(WireBytes.of(numbers)).build();
  }

  private static NamedVector terms(List<Integer> indices, Float... values) {
    var sparse = SparseVector.newBuilder().addAllIndices(indices).addAllValues(List.of(values));
    return NamedVector.newBuilder().setName("terms").setSparse(sparse).build();
  }

  private static NamedVector tokens(float[]... rows) {
    var vector = NamedVector.newBuilder().setName("tokens");
    Arrays.stream(rows).forEach(row -> vector.addMulti(WireBytes.of(row)));
    return vector.build();
  }

  private static WriteItem.Upsert upsert(String id, float[] vector, NamedVector... vectors) {
    return new WriteItem.Upsert(id, vector, NO_METADATA, "", Condition.NONE, List.of(vectors));
  }

  private static WriteItem.Patch patch(String id, NamedVector... vectors) {
    return new WriteItem.Patch(id, NO_METADATA, Condition.NONE, List.of(vectors));
  }

  private static WriteAnswer write(String request, String collection, WriteItem.Upsert... items) {
    return cluster.writes.upsert(request(request), collection, List.of(items), Ack.JOURNAL);
  }

  private static List<RecordView> get(String collection, String id) {
    var spec = new GetRequestSpec(collection, List.of(id), Include.ALL, strong());
    return cluster.query.read(spec).records();
  }

  private static void assertRefused(
      ErrorCode code, String field, String message, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> {
              assertThat(e.code()).isEqualTo(code);
              assertThat(e.field()).contains(field);
            });
  }

  @Test
  void aPatchChangesTheVectorsThatItNamesAndAnUpsertReplacesAll() {
    NamedVector tokens = tokens(new float[] {1, 2}, new float[] {3, 4});
    NamedVector image = dense("image", 1, 2, 3);
    write("w1", "docs", upsert("a", NO_VECTOR, tokens, terms(List.of(-1, 5), -2f, 1f), image));
    NamedVector sorted = terms(List.of(5, -1), 1f, -2f);
    RecordView first = get("docs", "a").getFirst();
    assertThat(first.vector()).isEmpty();
    assertThat(first.vectors()).containsExactly(image, sorted, tokens);
    assertThat(WireReads.fromWire(WireReads.toWire(first)).vectors()).isEqualTo(first.vectors());

    cluster.writes.patch(
        request("p1"), "docs", patch("a", dense("image"), dense("", 7, 8)), Ack.JOURNAL);
    assertThat(get("docs", "a").getFirst().vector()).containsExactly(7, 8);
    assertThat(get("docs", "a").getFirst().vectors()).containsExactly(sorted, tokens);

    write("w2", "docs", upsert("a", NO_VECTOR, image, dense("terms")));
    assertThat(get("docs", "a").getFirst().vector()).isEmpty();
    assertThat(get("docs", "a").getFirst().vectors()).containsExactly(image);
  }

  @Test
  void recordsWithoutAnIdKeepTheirVectorsInBatchesAndTransactions() {
    NamedVector image = dense("image", 1, 2, 3);
    String id = write("w3", "bare", upsert("", NO_VECTOR, image)).results().getFirst().id();
    NamedVector empty = terms(List.of());
    WriteAnswer answer =
        cluster.writes.transaction(
            request("t"),
            List.of(
                new TransactionOperation("docs", upsert("", NO_VECTOR, image)),
                new TransactionOperation("bare", patch(id, empty))),
            Ack.JOURNAL);
    assertThat(get("docs", answer.results().getFirst().id()).getFirst().vectors())
        .containsExactly(image);
    assertThat(get("bare", id).getFirst().vectors()).containsExactly(image, empty);
  }

  @Test
  void aRetryIsKnownByItsVectorsInAnyOrder() {
    NamedVector image = dense("image", 1, 2, 3);
    NamedVector terms = terms(List.of(1), 1f);
    long stamp = write("again", "docs", upsert("b", NO_VECTOR, image, terms)).stamp();
    assertThat(write("again", "docs", upsert("b", NO_VECTOR, terms, image)).stamp())
        .isEqualTo(stamp);
    List<ByteString> digests =
        List.<WriteItem>of(
                upsert("b", NO_VECTOR),
                upsert("b", NO_VECTOR, image),
                upsert("b", NO_VECTOR, dense("image", 1, 2, 4)),
                upsert("b", NO_VECTOR, terms),
                upsert("b", NO_VECTOR, terms(List.of(2), 1f)),
                upsert("b", NO_VECTOR, terms(List.of(1), 2f)),
                upsert("b", NO_VECTOR, tokens(new float[] {1, 2})),
                upsert("b", NO_VECTOR, tokens(new float[] {1}, new float[] {2})),
                patch("b"),
                patch("b", dense("terms")),
                patch("b", dense("image")),
                patch("b", terms(List.of())))
            .stream()
            .map(item -> RequestDigest.ofItems("upsert", "docs", List.of(item)))
            .toList();
    assertThat(digests).doesNotHaveDuplicates();
  }

  @Test
  void aBadValueIsRefusedByItsPlaceAndNothingIsWritten() {
    refused(ErrorCode.INVALID_ARGUMENT, ".imag", "[image, terms, tokens]", dense("imag", 1, 2, 3));
    refused(ErrorCode.INVALID_ARGUMENT, ".imag", "no vector named", dense("imag"));
    refused(ErrorCode.INVALID_ARGUMENT, "", "belongs in the field vector", dense("", 1, 2));
    refused(ErrorCode.INVALID_ARGUMENT, ".image", "more than once", dense("image"), dense("image"));
    refused(ErrorCode.DIMENSION_MISMATCH, ".image", "has 2 dimensions", dense("image", 1, 2));
    refused(ErrorCode.INVALID_VECTOR, ".image", "zero vector", dense("image", 0, 0, 0));
    refused(ErrorCode.INVALID_VECTOR, ".image", "not finite", dense("image", 1, Float.NaN, 0));
    refused(ErrorCode.INVALID_VECTOR, ".terms", "indices and values", dense("terms", 1));
    refused(ErrorCode.INVALID_VECTOR, ".tokens", "arrays of numbers", dense("tokens", 1, 2));
    refused(ErrorCode.INVALID_VECTOR, ".terms", "2 indices and 1 values", terms(List.of(1, 2), 1f));
    refused(ErrorCode.INVALID_VECTOR, ".terms.values", "not finite", terms(List.of(1), Float.NaN));
    refused(
        ErrorCode.INVALID_VECTOR,
        ".terms.indices[2]",
        "index 4294967295 appears",
        terms(List.of(-1, 3, -1), 1f, 1f, 1f));
    refused(
        ErrorCode.DIMENSION_MISMATCH,
        ".tokens[1]",
        "has 1 dimensions",
        tokens(new float[] {1, 2}, new float[] {1}));
    refused(
        ErrorCode.LIMIT_EXCEEDED,
        ".terms",
        "at most 65536",
        manyTerms(10 * VectorChecks.SPARSE_ENTRIES_MAX));
    refused(
        ErrorCode.LIMIT_EXCEEDED,
        ".tokens",
        "at most 8192",
        manyTokens(10 * VectorChecks.MULTI_ROWS_MAX));
    assertThat(get("docs", "good")).isEmpty();
  }

  private static void refused(ErrorCode code, String path, String message, NamedVector... bad) {
    assertRefused(
        code,
        "vectors[1].vectors" + path,
        message,
        () -> write("bad", "docs", upsert("good", NO_VECTOR), upsert("bad", NO_VECTOR, bad)));
  }

  private static NamedVector manyTerms(int size) {
    return terms(
        IntStream.range(0, size).boxed().toList(),
        Collections.nCopies(size, 1f).toArray(Float[]::new));
  }

  private static NamedVector manyTokens(int rows) {
    return tokens(Collections.nCopies(rows, new float[] {1, 2}).toArray(float[][]::new));
  }

  @Test
  void valuesAtTheLimitsAreStored() {
    NamedVector terms = manyTerms(VectorChecks.SPARSE_ENTRIES_MAX);
    NamedVector tokens = manyTokens(VectorChecks.MULTI_ROWS_MAX);
    write("large", "docs", upsert("large", NO_VECTOR, terms, tokens));
    assertThat(get("docs", "large").getFirst().vectors()).containsExactly(terms, tokens);
  }

  @Test
  void aCollectionWithoutADefaultVectorRefusesOneInWritesAndSearches() {
    String message = "collection bare has no default vector";
    ErrorCode code = ErrorCode.INVALID_ARGUMENT;
    assertRefused(
        code, "vectors[0].vector", message, () -> write("v", "bare", upsert("v", new float[] {1})));
    assertRefused(
        code,
        "vectors[0].vector",
        message,
        () -> cluster.writes.patch(request("v"), "bare", patch("v", dense("", 1)), Ack.JOURNAL));
    assertRefused(
        code,
        "query.nearest.using",
        message,
        () ->
            cluster.query.read(
                PlainSearches.one("bare", TestSearch.near(1).k(1).build(), strong())));
  }
}
