package io.vecraft.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.index.filter.FilterParser;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardCut;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestTest {
  private static final ShardId SHARD = new ShardId(1, 0);
  private static final CollectionDefinition DEFINITION =
      CollectionDefinition.newBuilder()
          .setName("docs")
          .setDimension(3)
          .setMetric("l2")
          .putSchema("n", "integer")
          .build();

  /**
   * A checkpoint of a server that wrote format 2: a, b, c and d were inserted, b patched, d deleted
   * and a replaced.
   */
  @Test
  void aCheckpointOfFormat2OpensWholeAndIsWrittenAsFormat3(@TempDir Path directory)
      throws Exception {
    ShardDirectory shard = copyOfFormat2(directory);
    Manifest manifest = shard.load().orElseThrow();
    shard.verify(manifest);
    same(shard, manifest);

    shard.commit(manifest, Optional.empty());
    assertThat(shard.path().resolve(Manifest.NAME))
        .content()
        .startsWith("vecraft shard checkpoint 3\n");
    assertThat(shard.load()).contains(manifest);
    same(shard, manifest);
  }

  private static ShardDirectory copyOfFormat2(Path directory)
      throws IOException, URISyntaxException {
    Path stored = Path.of(ManifestTest.class.getResource("format-2").toURI());
    ShardDirectory shard = new ShardDirectory(directory, SHARD);
    shard.create();
    try (Stream<Path> files = Files.list(stored)) {
      for (Path file : files.toList()) {
        Files.copy(file, shard.path().resolve(file.getFileName()));
      }
    }
    return shard;
  }

  private static void same(ShardDirectory shard, Manifest manifest) throws IOException {
    try (ShardState state =
        ShardCut.open(
            SHARD,
            ShardShape.of(DEFINITION),
            shard.path(),
            manifest.contents(),
            manifest.stamp())) {
      ShardReads reads = new ShardReads(state);
      long now = manifest.stamp();
      List<RecordView> records =
          reads.scroll(Optional.empty(), Optional.empty(), 10, now, new Include(true, true));
      assertThat(records).extracting(RecordView::id).containsExactly("a", "b", "c");
      assertThat(records)
          .extracting(record -> new String(record.metadata(), StandardCharsets.UTF_8))
          .containsExactly("{\"n\":10}", "{\"n\":20}", "{\"n\":3}");
      assertThat(records)
          .extracting(RecordView::vector)
          .containsExactly(new float[] {2, 0, 0}, new float[] {0, 1, 0}, new float[] {0, 0, 1});
      assertThat(reads.history("a", Long.MAX_VALUE, now, 10)).hasSize(2);
      assertThat(reads.count(Optional.of(FilterParser.fromSql("n > 5")), now)).isEqualTo(2);
      assertThat(state.indexed()).isTrue();
      assertThat(state.vectors().unlinked()).isZero();
    }
  }

  @Test
  void anOptionalPartOfUnknownKindIsKeptAndIgnored() throws IOException {
    Part text = new Part("text", "", 1, true, Map.of("terms", 5L), files("terms.1", "terms.2"));
    Part title = new Part("graph", "title & body=1", 3, true, Map.of(), files("g"));
    Manifest manifest = with(text, title);
    Manifest read = Manifest.decode(manifest.encode());
    assertThat(read).isEqualTo(manifest);
    assertThat(read.contents().all()).containsAll(text.files()).containsAll(title.files());
    assertThat(read.contents().rows()).isEqualTo(7);
  }

  /** The index of metadata is rebuilt when a newer program has changed its format. */
  @Test
  void anOptionalPartOfANewerVersionIsIgnored() throws IOException {
    Manifest manifest = with(new Part("metadata", "", 2, true, Map.of(), files("m")));
    assertThat(Manifest.decode(manifest.encode()).contents().indexed()).isFalse();
  }

  @Test
  void aRequiredPartThatIsUnknownIsRefusedByName() {
    Map<Part, String> unknown =
        Map.of(
            new Part("blobs", "", 1, false, Map.of(), List.of()), "part blobs, version 1",
            new Part("vectors", "title", 3, false, Map.of(), List.of()),
                "part vectors of vector title, version 3");
    unknown.forEach((part, name) ->
        assertThatThrownBy(() -> Manifest.decode(with(part).encode()))
            .isInstanceOf(UnsupportedFormatException.class)
            .hasMessageContaining(name)
            .hasMessageContaining("newer version of Vecraft"));
  }

  private static List<StoredFile> files(String... names) {
    return Stream.of(names).map(name -> new StoredFile(name, name.length(), -5)).toList();
  }

  private static Manifest with(Part... more) {
    List<Part> parts =
        new ArrayList<>(
            ShardContents.of(
                    Compacted.NOTHING,
                    7,
                    100,
                    256,
                    5,
                    6,
                    Map.of("rows", files("rows.1"), "vectors", files("vectors.1", "links.1")))
                .parts());
    parts.addAll(List.of(more));
    return new Manifest(
        "",
        1,
        SHARD,
        3,
        900,
        800,
        700,
        4,
        new PartitionMerge.Offsets(6, 2, 2),
        new ShardContents(Compacted.NOTHING, parts));
  }
}
