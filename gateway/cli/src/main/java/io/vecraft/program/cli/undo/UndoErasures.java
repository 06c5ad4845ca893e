package io.vecraft.program.cli.undo;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.coordinator.erasure.Eraser;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.program.cli.undo.UndoRequest.Write;
import io.vecraft.program.rest.RestClient;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import io.vecraft.proto.journal.PendingErasure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/**
 * All erasures of a database. No read shows an erased version, so without them an undo would take a
 * write of one for a write without effect. They are read from SYSTEM, which an undo may read
 * anyway.
 *
 * @param requests the ids of the requests that began them
 */
record UndoErasures(Erasures all, Set<String> requests) {

  static UndoErasures read(RestClient api) {
    var all = new ArrayList<PendingErasure>();
    var requests = new HashSet<String>();
    long from = 1;
    JsonNode page;
    do {
      page =
          api.get("/v1/journal/" + Partitions.SYSTEM + "/records?limit=1000&from=" + from)
              .path("records");
      for (JsonNode record : page) {
        from = record.path("offset").asLong() + 1;
        for (JsonNode operation : record.path("operations")) {
          if (operation.path("kind").asText().equals("erase")) {
            all.add(Erasures.begun(erase(operation), record.path("hlc").asLong()));
            requests.add(record.path("request_id").asText());
          }
        }
      }
    } while (!page.isEmpty());
    return new UndoErasures(Erasures.of(all), requests);
  }

  private static Erase erase(JsonNode operation) {
    return Erase.newBuilder()
        .setCollectionId(operation.path("collection_id").asLong())
        .setScope(
            EraseScope.valueOf(
                "ERASE_" + operation.path("scope").asText().toUpperCase(Locale.ROOT)))
        .setTenant(operation.path("tenant").asText())
        .setUpTo(operation.path("up_to").asLong())
        .addAllIds(operation.path("ids").valueStream().map(JsonNode::asText).toList())
        .build();
  }

  /** Whether what the record was before the write is erased. */
  boolean cover(Write write) {
    return write.stamp() <= all.upTo(write.collection(), write.record())
        || write.principal().equals(Eraser.PRINCIPAL);
  }
}
