package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Random changes of the collections a and b, one at a time, and a model of their results. The model
 * takes only timestamps from the server.
 */
final class ModelledWorkload {
  private static final String COLLECTIONS = "/v1/collections/";
  private static final String STRONG = "X-Consistency-Level: strong";
  private static final int IDS = 12;

  enum Kind {
    CREATE,
    DROP,
    SCHEMA,
    WRITE,
    DELETE,
    COMMITTED,
    ABORTED
  }

  /** A record with the vector {@code [1, y]} and the metadata {@code {"n": n}}. */
  record Row(long version, int y, int n) {}

  /** The declared fields of a collection, and its records by id. */
  record Contents(Set<String> fields, Map<String, Row> rows) {
    Contents() {
      this(new TreeSet<>(), new TreeMap<>());
    }

    Contents copy() {
      return new Contents(new TreeSet<>(fields), new TreeMap<>(rows));
    }
  }

  /** A change, and the collections after it. */
  record Change(Kind kind, long stamp, Map<String, Contents> collections) {}

  private final Random random;
  private final Map<String, Contents> model = new TreeMap<>();
  private int step;

  ModelledWorkload(Random random) {
    this.random = random;
  }

  /** What a server has now. */
  static Map<String, Contents> read(RawHttp http) {
    var found = new TreeMap<String, Contents>();
    for (JsonNode collection : ok(http.send("GET", "/v1/collections", "")).path("collections")) {
      String name = collection.path("name").asText();
      var contents = new Contents();
      collection.path("schema").fieldNames().forEachRemaining(contents.fields()::add);
      String all = "{\"limit\":100,\"include\":[\"metadata\",\"vector\"]}";
      JsonNode page = ok(http.send("POST", COLLECTIONS + name + "/vectors/scroll", all, STRONG));
      for (JsonNode record : page.path("vectors")) {
        var row =
            new Row(
                record.path("version").asLong(),
                record.at("/vector/1").asInt(),
                record.at("/metadata/n").asInt());
        assertThat(contents.rows().put(record.path("id").asText(), row)).isNull();
      }
      found.put(name, contents);
    }
    return found;
  }

  /** Takes a random step, and reports each change before it makes the next. */
  void step(RawHttp http, Consumer<Change> changed) {
    step++;
    String name = random.nextBoolean() ? "a" : "b";
    String id = "r" + random.nextInt(IDS);
    boolean exists = model.get(name).rows().containsKey(id);
    changed.accept(
        switch (random.nextInt(16)) {
          case 0, 1, 2 -> exists ? delete(http, name, id) : write(http, name, id);
          case 3, 4, 5, 6, 7 -> transact(http, id);
          case 8 -> declare(http, name);
          case 9 -> {
            changed.accept(drop(http, name));
            yield create(http, name);
          }
          default -> write(http, name, id);
        });
  }

  Change create(RawHttp http, String name) {
    return create(http, name, 3_600);
  }

  Change create(RawHttp http, String name, int windowS) {
    String definition =
        "{\"dimension\":2,\"metric\":\"l2\",\"shards\":2,\"time_travel_window_s\":%d}";
    long stamp = define(http, "PUT", name, definition.formatted(windowS));
    model.put(name, new Contents());
    return change(Kind.CREATE, stamp);
  }

  private Change drop(RawHttp http, String name) {
    model.remove(name);
    return change(Kind.DROP, define(http, "DELETE", name, ""));
  }

  private Change declare(RawHttp http, String name) {
    String field = "f" + step;
    model.get(name).fields().add(field);
    String body = "{\"schema\":{\"%s\":\"keyword\"}}".formatted(field);
    return change(Kind.SCHEMA, define(http, "PATCH", name, body));
  }

  /** Changes the catalog. The response may have a later timestamp: it includes the shards. */
  private long define(RawHttp http, String method, String name, String body) {
    String request = "%s-%s-%d".formatted(method, name, step);
    ok(http.send(method, COLLECTIONS + name, body, "X-Request-Id: " + request));
    return recorded(http, request);
  }

  /** The timestamp of a request in the journal. */
  private static long recorded(RawHttp http, String request) {
    return stamp(http.send("GET", "/v1/operations/" + request, ""));
  }

  Change write(RawHttp http, String name, String id) {
    String body = "{\"vectors\":[%s]}".formatted(record(id, false));
    long stamp = stamp(http.send("POST", COLLECTIONS + name + "/vectors", body));
    model.get(name).rows().put(id, new Row(stamp, step, step));
    return change(Kind.WRITE, stamp);
  }

  private Change delete(RawHttp http, String name, String id) {
    model.get(name).rows().remove(id);
    return change(
        Kind.DELETE, stamp(http.send("DELETE", COLLECTIONS + name + "/vectors/" + id, "")));
  }

  /** A transaction that needs an outcome record: it has a condition and two collections. */
  private Change transact(RawHttp http, String id) {
    boolean absentInA = random.nextBoolean();
    String request = "transaction-" + step;
    String body =
        "{\"operations\":[{\"collection\":\"a\",\"upsert\":%s},{\"collection\":\"b\",\"upsert\":%s}]}"
            .formatted(record(id, absentInA), record(id, true));
    RawHttp.Response response =
        http.send("POST", "/v1/transactions", body, "X-Request-Id: " + request);
    if (model.get("b").rows().containsKey(id)
        || (absentInA && model.get("a").rows().containsKey(id))) {
      assertThat(response.status()).as(response.text()).isEqualTo(409);
      return change(Kind.ABORTED, recorded(http, request));
    }
    long stamp = stamp(response);
    model.values().forEach(contents -> contents.rows().put(id, new Row(stamp, step, step)));
    return change(Kind.COMMITTED, stamp);
  }

  private String record(String id, boolean ifAbsent) {
    return "{\"id\":\"%s\",\"vector\":[1,%d],\"metadata\":{\"n\":%d},\"if_absent\":%b}"
        .formatted(id, step, step, ifAbsent);
  }

  private Change change(Kind kind, long stamp) {
    var copy = new TreeMap<>(model);
    copy.replaceAll((name, contents) -> contents.copy());
    return new Change(kind, stamp, copy);
  }

  private static long stamp(RawHttp.Response response) {
    return ok(response).required("hlc").asLong();
  }

  private static JsonNode ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isIn(200, 201);
    return json(response);
  }
}
