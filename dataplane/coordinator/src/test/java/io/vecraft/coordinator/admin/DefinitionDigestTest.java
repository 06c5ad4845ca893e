package io.vecraft.coordinator.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.coordinator.admin.CollectionAdmin.Alteration;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pinned digests are those of the released versions: a retry may span an upgrade. */
class DefinitionDigestTest {
  private static final CollectionDefinition NOTHING = CollectionDefinition.getDefaultInstance();
  private static final CollectionDefinition SCHEMA =
      NOTHING.toBuilder().putSchema("year", "integer").putSchema("a", "keyword").build();
  private static final CollectionDefinition CHANGEABLE =
      SCHEMA.toBuilder()
          .setTimeTravelWindowS(60)
          .setHnswEfConstruction(50)
          .setReplicas(2)
          .setPool("own")
          .setLayout("fast")
          .build();
  private static final CollectionDefinition EVERYTHING =
      CHANGEABLE.toBuilder()
          .setName("c")
          .setDimension(3)
          .setMetric("l2")
          .setShards(2)
          .setHnswM(8)
          .setQuantization("lvq8")
          .setEmbeddingJson("{\"provider\":\"hashing\"}")
          .setOwner("o")
          .build();

  private static String creation(CollectionDefinition definition) {
    return hex(DefinitionDigest.ofCreation(DefinitionRules.complete(definition)));
  }

  private static String change(Alteration alteration) {
    return hex(DefinitionDigest.ofChange("c", alteration));
  }

  private static String hex(ByteString digest) {
    return HexFormat.of().formatHex(digest.toByteArray());
  }

  @Test
  void releasedCreationsKeepTheirDigests() {
    assertThat(creation(NOTHING.toBuilder().setName("c").setDimension(3).build()))
        .isEqualTo("a3471f2b7efc77f5e5b06d6f8f9fb72378def40c428384d6c97f7ec8446996de");
    assertThat(creation(EVERYTHING))
        .isEqualTo("6498be193fdaf90bd2af379078a54da9c49b3f08b565a0087e50cdcbbd26259f");
  }

  @Test
  void releasedChangesKeepTheirDigests() {
    assertThat(change(Alteration.of(SCHEMA)))
        .isEqualTo("626d510c83c1cad3f518b02ae440209c04b5d9611a01f856063e46eb375961af");
    assertThat(change(Alteration.of(CHANGEABLE)))
        .isEqualTo("2d6120b1aea52ea01352454467d3424e34017a1a0ac3326120477926f5fe37ce");
    Set<FieldDescriptor> toDefaults =
        Stream.of("time_travel_window_s", "hnsw_ef_construction", "pool", "layout")
            .map(CollectionDefinition.getDescriptor()::findFieldByName)
            .collect(Collectors.toSet());
    assertThat(change(new Alteration(NOTHING, toDefaults)))
        .isEqualTo("6c5e1a9343b5547d653873ea2edb6790cba95ec6572ac77dc060ef0030fad5d2");
  }

  @Test
  void everyFieldCountsInAChangeWithItsValue() {
    var digests = new ArrayList<String>();
    digests.add(change(Alteration.of(NOTHING)));
    EVERYTHING
        .getAllFields()
        .forEach((field, value) -> {
          digests.add(change(Alteration.of(NOTHING.toBuilder().setField(field, value).build())));
          if (!field.isMapField()) {
            digests.add(change(new Alteration(NOTHING, Set.of(field))));
          }
        });
    assertThat(digests).hasSize(2 * EVERYTHING.getAllFields().size()).doesNotHaveDuplicates();
  }
}
