package io.vecraft.program.cli;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.imports.engine.ImportTarget;
import io.vecraft.program.imports.engine.ImportWriter;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.rest.ScrollPage;
import io.vecraft.program.rest.TenantPages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Copies the records of a collection from one server to another, each with the very digits of its
 * vectors. Neither collection may be written to by others meanwhile. Not for use by several
 * threads.
 */
final class CollectionCopy {
  private static final int BATCH = 500;

  /** With the record that reaches it, a batch stays below the 8 MiB of a local cluster. */
  private static final int BATCH_BYTES = 4 << 20;

  private static final int CONCURRENCY = 4;
  private static final byte[] START = "{\"vectors\":[".getBytes(StandardCharsets.UTF_8);
  private static final byte[] END = "]}".getBytes(StandardCharsets.UTF_8);

  private final RestClient source;
  private final String collection;
  private final String run = "restore-" + UUID.randomUUID() + "-";
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();
  private final List<String> ids = new ArrayList<>();
  private long copied;

  CollectionCopy(RestClient source, String collection) {
    this.source = source;
    this.collection = collection;
  }

  /** Copies all records into an empty collection; returns how many there are. */
  long to(RestClient target, String name) throws IOException {
    var described = new ImportTarget(source, collection);
    try (Progress progress =
        Progress.onStandardError("records", OptionalLong.of(described.count()))) {
      if (described.hasTenancy()) {
        for (Iterator<JsonNode> all = TenantPages.of(source, collection).iterator();
            all.hasNext(); ) {
          Optional<String> tenant = Optional.of(all.next().path("name").asText());
          copy(source.ofTenant(tenant), target.ofTenant(tenant), name, progress);
        }
      } else {
        copy(source, target, name, progress);
      }
    }
    return copied;
  }

  private void copy(RestClient from, RestClient target, String name, Progress progress)
      throws IOException {
    String path = RestClient.path(collection) + "/vectors/";
    ObjectNode page = RestClient.object().put("limit", BATCH);
    page.putArray("include").add("metadata").add("vector");
    try (var writer =
        new ImportWriter(
            target,
            name,
            CONCURRENCY,
            batch -> progress.add(batch.records()),
            (batch, refusal) -> refusal,
            (_, warning) -> {
              // The copy has the vectors of the original, whatever its texts are.
              if (!warning.path("code").asText().equals("vector_mismatch")) {
                target.warn(warning);
              }
            })) {
      Optional<String> cursor;
      do {
        byte[] answer = from.bytes(RestClient.Call.of("POST", path + "scroll").body(page));
        cursor =
            ScrollPage.read(
                answer,
                record -> {
                  add(record, answer);
                  if (ids.size() == BATCH || body.size() >= BATCH_BYTES) {
                    send(writer);
                  }
                });
        cursor.ifPresent(next -> page.put("cursor", next));
      } while (cursor.isPresent());
      send(writer);
      writer.finish();
    }
  }

  /** Adds the record that begins here, without its version: it gets one of the target. */
  private void add(JsonParser json, byte[] page) throws IOException {
    body.writeBytes(ids.isEmpty() ? START : new byte[] {','});
    char separator = '{';
    boolean hasVector = false;
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      json.nextToken();
      int start = (int) json.currentTokenLocation().getByteOffset();
      if (field.equals("id")) {
        ids.add(json.getText());
      }
      hasVector |= field.equals("vector") || field.equals("vectors") || field.equals("embed_later");
      json.skipChildren();
      if (field.equals("version")) {
        continue;
      }
      json.finishToken();
      body.writeBytes((separator + "\"" + field + "\":").getBytes(StandardCharsets.UTF_8));
      body.write(page, start, (int) json.currentLocation().getByteOffset() - start);
      separator = ',';
    }
    body.writeBytes((hasVector ? "}" : ",\"vectors\":{}}").getBytes(StandardCharsets.UTF_8));
  }

  private void send(ImportWriter writer) {
    if (ids.isEmpty()) {
      return;
    }
    body.writeBytes(END);
    writer.send(
        new ImportWriter.Batch(
            run + copied,
            body.toByteArray(),
            ids.size(),
            copied + ids.size(),
            List.copyOf(ids),
            List.of()));
    copied += ids.size();
    ids.clear();
    body.reset();
  }
}
