package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.Place;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.rest.ScrollPage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The records of a collection in the form of those of a file, so that both can be compared. */
final class StoredRecords {
  private static final Place NOWHERE = new Place("record", 0);

  private StoredRecords() {}

  /**
   * Reads at level strong, and passes on the records of the answer.
   *
   * @param call {@code get} or {@code scroll}
   * @return the cursor of the next page, if there is one
   */
  static Optional<String> read(
      RestClient api, String collection, String call, ObjectNode body, Consumer<ImportRecord> each)
      throws IOException {
    body.putArray("include").add("metadata").add("vector");
    byte[] answer =
        api.bytes(
            RestClient.Call.of("POST", RestClient.path(collection) + "/vectors/" + call)
                .body(body)
                .header("X-Consistency-Level", "strong"));
    return ScrollPage.read(answer, json -> each.accept(record(ScrollPage.stored(json))));
  }

  private static ImportRecord record(ScrollPage.Stored stored) throws IOException {
    ObjectNode fields = stored.fields();
    return new ImportRecord(
        NOWHERE,
        fields.path("id").asText(),
        false,
        stored.vector(),
        Optional.empty(),
        RestClient.JSON.writeValueAsBytes(fields.withObjectProperty("metadata")),
        Optional.ofNullable(fields.get("vectors")).map(JsonNode::toString),
        Optional.ofNullable(fields.get("passages")).map(JsonNode::toString),
        List.of());
  }
}
