package io.vecraft.e2e.crash;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Random writes to two collections, and a model of the records that they leave. */
final class LifeData {
  /** The version is part of it, because a full backup must keep versions. */
  record Stored(long version, int x, int n) {}

  private static final List<String> COLLECTIONS = List.of("a", "b");
  private static final int IDS = 40;
  private static final String PADDING = "x".repeat(4_000);

  private final Random random;
  private final Map<String, Stored> records = new TreeMap<>();
  private String sessionToken = "";

  LifeData(Random random) {
    this.random = random;
  }

  /** The records that all acknowledged writes leave, by "collection/id". */
  Map<String, Stored> expected() {
    return new TreeMap<>(records);
  }

  /** The token of the last write. */
  String sessionToken() {
    return sessionToken;
  }

  void create(Rest rest) throws IOException {
    for (String collection : COLLECTIONS) {
      send(rest, "PUT", path(collection), "{\"dimension\":2,\"metric\":\"l2\",\"shards\":2}").ok();
    }
  }

  /** One upsert, patch, delete or transaction; some have a condition that does not hold. */
  void write(Rest rest) throws IOException {
    String collection = COLLECTIONS.get(random.nextInt(COLLECTIONS.size()));
    String id = "r" + random.nextInt(IDS);
    String key = collection + "/" + id;
    String vectors = path(collection) + "/vectors";
    Stored before = records.get(key);
    int n = random.nextInt(1_000);
    int kind = random.nextInt(6);
    if (kind == 0 && before != null) {
      send(rest, "DELETE", vectors + "/" + id, "").ok();
      records.remove(key);
    } else if (kind == 1 && before != null) {
      String patch = "{\"metadata\":{\"n\":%d}}".formatted(n);
      long version = version(send(rest, "PATCH", vectors + "/" + id, patch));
      records.put(key, new Stored(version, before.x(), n));
    } else if (kind == 2) {
      transaction(rest, id, n);
    } else {
      long version = version(send(rest, "POST", vectors, "{\"vectors\":[" + upsert(id, n) + "]}"));
      records.put(key, new Stored(version, n, n));
    }
  }

  /** Writes the id into both collections unless the first one has it. */
  private void transaction(Rest rest, String id, int n) throws IOException {
    ObjectNode body = Rest.object();
    for (String collection : COLLECTIONS) {
      ObjectNode upsert = upsert(id, n);
      if (collection.equals(COLLECTIONS.getFirst())) {
        upsert.put("if_absent", true);
      }
      body.withArray("operations").addObject().put("collection", collection).set("upsert", upsert);
    }
    Rest.Reply reply = send(rest, "POST", "/v1/transactions", body.toString());
    if (records.containsKey(COLLECTIONS.getFirst() + "/" + id)) {
      assertThat(reply.status()).as("%s", reply).isEqualTo(409);
      return;
    }
    long version = version(reply);
    COLLECTIONS.forEach(name -> records.put(name + "/" + id, new Stored(version, n, n)));
  }

  /** All records of a server, read at the default level. */
  static Map<String, Stored> read(Rest rest, String sessionToken) throws IOException {
    var found = new TreeMap<String, Stored>();
    String all = "{\"limit\":%d,\"include\":[\"vector\",\"metadata\"]}".formatted(2 * IDS);
    for (String collection : COLLECTIONS) {
      String scroll = path(collection) + "/vectors/scroll";
      for (JsonNode record : rest.send("POST", scroll, "", sessionToken, all).ok().get("vectors")) {
        found.put(
            collection + "/" + record.get("id").asText(),
            new Stored(
                record.get("version").asLong(),
                record.at("/vector/0").asInt(),
                record.at("/metadata/n").asInt()));
      }
    }
    return found;
  }

  private static ObjectNode upsert(String id, int n) {
    ObjectNode record = Rest.object().put("id", id);
    record.putArray("vector").add(n).add(1);
    record.putObject("metadata").put("n", n).put("padding", PADDING);
    return record;
  }

  private static long version(Rest.Reply reply) {
    return reply.ok().findValue("hlc").asLong();
  }

  private static String path(String collection) {
    return "/v1/collections/" + collection;
  }

  private Rest.Reply send(Rest rest, String method, String path, String body) throws IOException {
    Rest.Reply reply = rest.send(method, path, "", sessionToken, body);
    if (!reply.sessionToken().isEmpty()) {
      sessionToken = reply.sessionToken();
    }
    return reply;
  }
}
