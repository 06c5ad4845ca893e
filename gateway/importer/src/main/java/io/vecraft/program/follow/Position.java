package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * The record {@code position} of the collection {@code NAME-follow}, as this process has last read
 * or written it. Its last writer is the follower. Safe for concurrent use.
 */
final class Position {
  private static final String ID = "position";

  /** Each new version of this record asks for a scan. */
  private static final String RESCAN = "rescan";

  /** Each new version of this record announces {@link ErasureNotices}. */
  private static final String ERASURES = "erasures";

  /** The position changes ten times a second, and its past is not needed. */
  private static final int WINDOW_S = 60;

  /** Another follower has written the record, or Vecraft has been restored. */
  static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Lost() {
      super("the stored position is not the one that this follower wrote");
    }
  }

  final Calls calls;
  private ObjectNode fields = RestClient.object();
  private long version;
  private String rescan = "";
  private String erasures = "";
  private long confirmedAt;

  Position(RestClient api, String collection, Calls.Tries tries) {
    calls = new Calls(api, collection + "-follow", tries);
  }

  /** Creates the collection if it is missing, and refuses one that has another purpose. */
  void prepare() {
    JsonNode existing = calls.describe();
    if (existing.isMissingNode()) {
      calls.define(
          "PUT", RestClient.object().put("shards", 1).put("time_travel_window_s", WINDOW_S));
    } else if (version() == 0 && !wantsScan() && existing.path("records").asLong() > 0) {
      throw new UsageException(
          "the collection "
              + existing.path("name").asText()
              + " has other records, but the follower needs it for its state");
    }
  }

  synchronized void load() {
    JsonNode record = Calls.byId(read()).getOrDefault(ID, MissingNode.getInstance());
    version = record.path("version").asLong();
    fields = record.path("metadata") instanceof ObjectNode stored ? stored : RestClient.object();
  }

  /** Requires that the record is unchanged. Returns the timestamp of that read. */
  synchronized long confirm() {
    long began = System.nanoTime();
    JsonNode answer = read();
    if (Calls.byId(answer).getOrDefault(ID, MissingNode.getInstance()).path("version").asLong()
        != version) {
      throw new Lost();
    }
    confirmedAt = began;
    return answer.at("/consistency_info/as_of").asLong();
  }

  /** The time since the record was known to be ours; beyond {@code most} that is checked again. */
  synchronized Duration age(Duration most) {
    if (System.nanoTime() - confirmedAt > most.toNanos()) {
      confirm();
    }
    return Duration.ofNanos(System.nanoTime() - confirmedAt);
  }

  private JsonNode read() {
    JsonNode answer;
    try {
      answer =
          calls.read(
              null, "get", RestClient.object().putPOJO("ids", List.of(ID, RESCAN, ERASURES)));
    } catch (ApiException e) {
      if (!e.code().equals("collection_not_found")) {
        throw e;
      }
      answer = MissingNode.getInstance();
    }
    rescan =
        Calls.byId(answer).getOrDefault(RESCAN, MissingNode.getInstance()).path("version").asText();
    erasures =
        Calls.byId(answer)
            .getOrDefault(ERASURES, MissingNode.getInstance())
            .path("version")
            .asText();
    return answer;
  }

  synchronized void update(Consumer<ObjectNode> change) {
    long began = System.nanoTime();
    ObjectNode next = fields().put("updated", Instant.now().toString());
    change.accept(next);
    ObjectNode item = item(ID, next);
    JsonNode result =
        calls
            .write(
                null,
                "upsert",
                List.of(
                    version == 0
                        ? item.put("if_absent", true)
                        : item.put("if_version", Long.toString(version))))
            .path(0);
    if (!Records.isApplied(result)) {
      throw new Lost();
    }
    fields = next;
    version = result.path("version").asLong();
    confirmedAt = began;
  }

  static ObjectNode item(String id, ObjectNode metadata) {
    ObjectNode item = RestClient.object().put("id", id);
    item.putObject("vectors");
    return item.set("metadata", metadata);
  }

  /** Drops the collection, or empties it if a resource of Kubernetes owns it. */
  void drop() {
    if (calls.describe().path("owner").asText("").isEmpty()) {
      calls.drop();
    } else {
      calls.clear();
    }
  }

  void requestScan() {
    calls.write(null, "upsert", List.of(item(RESCAN, RestClient.object())));
  }

  /** Changes with every erasure; empty before the first. */
  synchronized String erasures() {
    return erasures;
  }

  synchronized boolean wantsScan() {
    return !rescan.equals(text("rescanned"));
  }

  /** Stores that a scan begins, with further changes. */
  synchronized void beginScan(Consumer<ObjectNode> more) {
    update(next -> {
      next.put("rescanned", rescan).put("state", "scanning").putObject("cursor");
      more.accept(next);
    });
  }

  /** 0 if there is no such record. */
  synchronized long version() {
    return version;
  }

  synchronized ObjectNode fields() {
    return fields.deepCopy();
  }

  synchronized String text(String field) {
    return fields.path(field).asText();
  }
}
