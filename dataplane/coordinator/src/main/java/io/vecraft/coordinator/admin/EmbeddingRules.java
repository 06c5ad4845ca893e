package io.vecraft.coordinator.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Longs;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.EmbeddingSwitch;
import io.vecraft.proto.journal.StandbyEmbedding;
import java.util.List;

/** How the embeddings of a collection change. The gateway has completed and tried the settings. */
public final class EmbeddingRules {
  public static final String SERVING = "embedding";
  public static final String STANDBY = "standby_embedding";

  private static final List<String> ADDRESS = List.of("url", "api_key_ref");
  private static final int SWITCHES_KEPT = 100;
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private EmbeddingRules() {}

  /** The settings of an embedding; none for the empty text. */
  public static ObjectNode settings(String json) {
    try {
      return json.isEmpty() ? JSON.createObjectNode() : (ObjectNode) JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw DefinitionRules.invalid(SERVING, "the embedding is not a JSON object");
    }
  }

  public static boolean areEqual(String a, String b) {
    return a.equals(b) || settings(a).equals(settings(b));
  }

  /** Whether two embeddings differ at most in the address and the key of their service. */
  public static boolean haveOneModel(String a, String b) {
    return settings(a).remove(ADDRESS).equals(settings(b).remove(ADDRESS));
  }

  /** Adds what an alteration does to the embeddings to a definition that has its other changes. */
  static CollectionDefinition altered(
      CollectionState before, CollectionDefinition others, CollectionAdmin.Alteration alteration) {
    CollectionDefinition old = before.getDefinition();
    CollectionDefinition values = alteration.values();
    var unchanged = others.toBuilder().setEmbeddingJson(old.getEmbeddingJson()).clearStandby();
    CollectionDefinition present =
        (old.hasStandby() ? unchanged.setStandby(old.getStandby()) : unchanged).build();
    if (!values.getEmbeddingJson().isEmpty()) {
      return serving(present, values.getEmbeddingJson());
    }
    if (alteration.fields().stream()
        .noneMatch(field -> field.getNumber() == CollectionDefinition.STANDBY_FIELD_NUMBER)) {
      return present;
    }
    // Shards tell a removed column from one that an older definition lacks as with named vectors.
    long stamp =
        Longs.max(
            before.getSchemaStamp(),
            present.getVectorDroppedAfter() + 1,
            old.getStandby().getColumn().getSinceStamp());
    if (values.hasStandby()) {
      return standby(present, values.getStandby(), stamp);
    }
    return present.hasStandby()
        ? present.toBuilder().clearStandby().setVectorDroppedAfter(stamp).build()
        : present;
  }

  private static CollectionDefinition serving(CollectionDefinition present, String json) {
    if (areEqual(json, present.getEmbeddingJson())) {
      return present;
    }
    if (present.hasStandby() && areEqual(json, present.getStandby().getJson())) {
      return switched(present);
    }
    if (!haveOneModel(json, present.getEmbeddingJson())) {
      throw DefinitionRules.invalid(
          SERVING,
          "embedding cannot be changed in place, except for url and api_key_ref: prepare another model as standby_embedding, then switch to it as it is described");
    }
    return present.toBuilder().setEmbeddingJson(json).build();
  }

  private static CollectionDefinition switched(CollectionDefinition present) {
    if (!present.getStandby().getReady()) {
      throw conflict(
          present,
          "has not filled its standby embedding yet; its description shows the progress",
          SERVING);
    }
    var changed =
        Standby.exchanged(present).toBuilder()
            .addSwitches(
                EmbeddingSwitch.newBuilder()
                    .setFromColumn(present.getEmbeddingColumn().getNumber()));
    if (changed.getSwitchesCount() > SWITCHES_KEPT) {
      changed.removeSwitches(0).getSwitchesBuilder(0).setFromColumn(Standby.REMOVED);
    }
    return changed.build();
  }

  private static CollectionDefinition standby(
      CollectionDefinition present, StandbyEmbedding given, long since) {
    var changed = present.toBuilder();
    if (given.getReady()) {
      // The standby that was filled may have been replaced meanwhile.
      if (given.getColumn().equals(present.getStandby().getColumn())) {
        changed.getStandbyBuilder().setReady(true);
      }
    } else if (areEqual(given.getJson(), present.getEmbeddingJson())) {
      throw conflict(present, "already serves with this embedding", STANDBY);
    } else if (!present.hasStandby()) {
      int number = Math.max(present.getLastColumn(), present.getEmbeddingColumn().getNumber()) + 1;
      changed
          .setLastColumn(number)
          .setStandby(
              given.toBuilder()
                  .setColumn(given.getColumn().toBuilder().setNumber(number).setSinceStamp(since)));
    } else if (!haveOneModel(given.getJson(), present.getStandby().getJson())) {
      throw conflict(present, "has another standby embedding: drop that one first", STANDBY);
    } else if (!areEqual(given.getJson(), present.getStandby().getJson())) {
      changed.getStandbyBuilder().setJson(given.getJson());
    }
    return changed.build();
  }

  private static VecraftException conflict(CollectionDefinition of, String what, String field) {
    return new VecraftException(
        ErrorCode.CONFLICT, "collection " + of.getName() + " " + what, field);
  }
}
