package io.vecraft.coordinator.erasure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Erase;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Notifies {@code vecraft follow} of an erasure, through records in its state collection: its key
 * may not read erasures, and it may be stopped. The follower deletes a notice when it has acted on
 * it. A repeated notice does no harm.
 */
final class FollowerNotices {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final int IDS_PER_NOTICE = 100;

  /** The follower reads this record with its position. A new version announces notices. */
  private static final String SIGNAL = "erasures";

  private FollowerNotices() {}

  /** The collections whose names make them the state of a follower of the erased collection. */
  static List<CollectionState> states(Catalog catalog, Erase erase) {
    return Stream.concat(
            Stream.of(erase.getCollection()),
            catalog.collection(erase.getCollectionId()).stream()
                .flatMap(state -> state.getAliasesList().stream()))
        .flatMap(name -> catalog.resolve(name + "-follow").stream())
        .toList();
  }

  /** Whether it has a position for that collection. Nothing is written into a user's collection. */
  static boolean isFollower(
      ClusterAccess cluster, CollectionState state, Erase erase, Deadline deadline) {
    long asOf = ErasureSweeper.barrier(cluster, state, deadline);
    var shard = new ShardId(state.getId(), ShardHash.shardOf(state, "position"));
    return cluster
        .replicas()
        .read(
            shard,
            asOf,
            deadline,
            reader -> reader.get(List.of("position"), asOf, Include.METADATA))
        .stream()
        .map(record -> parse(record.metadata()))
        .anyMatch(position ->
            position.has("slot")
                && position.path("collection_id").asLong() == erase.getCollectionId());
  }

  /** The records to write. The last one is the signal, and must follow all others. */
  static List<WriteItem.Upsert> of(Erase erase) {
    List<String> ids =
        Lists.transform(
            erase.getIdsList(), id -> erase.getTenant().isEmpty() ? id : Tenants.idOf(id));
    var notices = new ArrayList<WriteItem.Upsert>();
    for (List<String> some : ids.isEmpty() ? List.of(ids) : Lists.partition(ids, IDS_PER_NOTICE)) {
      ObjectNode notice =
          MAPPER
              .createObjectNode()
              .put("erasure", erase.getId())
              .put("scope", erase.getScope().name())
              .put("records", erase.getRecords());
      if (!erase.getTenant().isEmpty()) {
        notice.put("tenant", erase.getTenant());
      }
      some.forEach(notice.putArray("ids")::add);
      notices.add(record("erasure-" + erase.getId() + "-" + notices.size(), notice));
    }
    notices.add(record(SIGNAL, MAPPER.createObjectNode()));
    return notices;
  }

  private static WriteItem.Upsert record(String id, ObjectNode metadata) {
    return new WriteItem.Upsert(
        id,
        new float[0],
        MetadataJson.canonical(metadata.toString().getBytes(UTF_8), Integer.MAX_VALUE),
        "",
        Condition.NONE,
        List.of());
  }

  private static JsonNode parse(byte[] metadata) {
    try {
      return MAPPER.readTree(metadata);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
