package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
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
    INDEX,
    VECTOR_DROPPED,
    VECTOR_DEFINED,
    WRITE,
    PATCH,
    PART_OF_BATCH,
    DELETE,
    COMMITTED,
    ABORTED
  }

  /**
   * A record with the vector {@code [1, y]} and the metadata {@code {"n": n, "o": {"p": p}}}, which
   * may lack either number.
   *
   * @param named the only number of the vector {@code v}; 0 if it has none
   */
  record Row(long version, int y, int named, int n, int p) {}

  /** The declared fields, indexes and named vectors of a collection, and its records by id. */
  record Contents(Set<String> names, Map<String, Row> rows) {
    Contents() {
      this(new TreeSet<>(), new TreeMap<>());
    }

    Contents copy() {
      return new Contents(new TreeSet<>(names), new TreeMap<>(rows));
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
      for (String part : List.of("schema", "indexes", "vectors")) {
        collection.path(part).fieldNames().forEachRemaining(contents.names()::add);
      }
      String all = "{\"limit\":100,\"include\":[\"metadata\",\"vector\"]}";
      JsonNode page = ok(http.send("POST", COLLECTIONS + name + "/vectors/scroll", all, STRONG));
      for (JsonNode record : page.path("vectors")) {
        var row =
            new Row(
                record.path("version").asLong(),
                record.at("/vector/1").asInt(),
                record.at("/vectors/v/0").asInt(),
                record.at("/metadata/n").asInt(),
                record.at("/metadata/o/p").asInt());
        assertThat(contents.rows().put(record.path("id").asText(), row)).isNull();
      }
      String count = COLLECTIONS + name + "/vectors/count";
      assertThat(
              ok(http.send("POST", count, "{\"filters\":\"n > 0\"}", STRONG))
                  .path("count")
                  .asLong())
          .as("records that the index of n finds, if there is one")
          .isEqualTo(contents.rows().values().stream().filter(row -> row.n() > 0).count());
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
        switch (random.nextInt(24)) {
          case 0, 1, 2 -> exists ? delete(http, name, id) : write(http, name, id);
          case 3, 4, 5, 6, 7 -> transact(http, id);
          case 8 -> declare(http, name);
          case 9 -> {
            changed.accept(drop(http, name));
            yield create(http, name);
          }
          case 10 -> index(http, name);
          case 11, 12 -> dropOrDefineVector(http, name);
          case 13, 14, 15, 16 -> exists ? patch(http, name, id) : write(http, name, id);
          case 17, 18 -> batch(http, name, id, changed);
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
    model.get(name).names().add(field);
    String body = "{\"schema\":{\"%s\":\"keyword\"}}".formatted(field);
    return change(Kind.SCHEMA, define(http, "PATCH", name, body));
  }

  private Change index(RawHttp http, String name) {
    String body = "{\"indexes\":{\"n\":%s}}".formatted(toggle(name, "n") ? "\"integer\"" : "null");
    return change(Kind.INDEX, define(http, "PATCH", name, body));
  }

  private Change dropOrDefineVector(RawHttp http, String name) {
    if (toggle(name, "v")) {
      String body = "{\"vectors\":{\"v\":{\"dimension\":1,\"metric\":\"l1\"}}}";
      return change(Kind.VECTOR_DEFINED, define(http, "PATCH", name, body));
    }
    model.get(name).rows().replaceAll((_, r) -> new Row(r.version(), r.y(), 0, r.n(), r.p()));
    return change(Kind.VECTOR_DROPPED, define(http, "PATCH", name, "{\"vectors\":{\"v\":null}}"));
  }

  /** Adds a name to the definition or removes it, and returns whether it is there now. */
  private boolean toggle(String collection, String name) {
    Set<String> names = model.get(collection).names();
    return !names.remove(name) && names.add(name);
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
    String body = "{\"vectors\":[%s]}".formatted(record(name, id, false));
    long stamp = stamp(http.send("POST", COLLECTIONS + name + "/vectors", body));
    written(name, id, stamp);
    return change(Kind.WRITE, stamp);
  }

  private void written(String name, String id, long stamp) {
    model.get(name).rows().put(id, new Row(stamp, step, hasNamed(name) ? step : 0, step, 0));
  }

  private boolean hasNamed(String name) {
    return model.get(name).names().contains("v");
  }

  /** The fields of a patch, and the numbers of the metadata after it. */
  private record Edit(String fields, int n, int p) {}

  private Edit edit(int n, int p) {
    String atPath = "\"at\":\"o\",\"metadata\":{\"p\":%d}".formatted(step);
    return switch (random.nextInt(4)) {
      case 0 -> new Edit(atPath, n, step);
      case 1 -> new Edit("\"remove\":[\"n\"]," + atPath, 0, step);
      case 2 -> new Edit("\"remove\":[\"o.p\"]", n, 0);
      default -> new Edit("\"replace\":true,\"metadata\":{\"n\":%d}".formatted(step), step, 0);
    };
  }

  private void patched(String name, String id, long stamp, Edit edit) {
    model
        .get(name)
        .rows()
        .computeIfPresent(id, (_, r) -> new Row(stamp, r.y(), r.named(), edit.n(), edit.p()));
  }

  private Change patch(RawHttp http, String name, String id) {
    Row row = model.get(name).rows().get(id);
    Edit edit = edit(row.n(), row.p());
    String path = COLLECTIONS + name + "/vectors/" + id;
    long stamp = stamp(http.send("PATCH", path, "{" + edit.fields() + "}"));
    patched(name, id, stamp, edit);
    return change(Kind.PATCH, stamp);
  }

  /** Writes one record four times in one request; each of its parts is a moment. */
  private Change batch(RawHttp http, String name, String id, Consumer<Change> changed) {
    Edit first = edit(step, 0);
    Edit second = edit(first.n(), first.p());
    String request = "batch-" + step;
    String body =
        """
        {"operations": [{"delete": [{"id": "%1$s"}]}, {"upsert": [%2$s]}, {"patch": [{"id": "%1$s", %3$s}]},
                        {"patch_matching": {"filters": {"$ids": ["%1$s"]}, %4$s}}]}
        """
            .formatted(id, record(name, id, true), first.fields(), second.fields());
    ok(http.send("POST", COLLECTIONS + name + "/vectors/batch", body, "X-Request-Id: " + request));
    long[] stamps =
        ok(http.send("GET", "/v1/operations/" + request, ""))
            .path("operations")
            .valueStream()
            .mapToLong(operation -> operation.required("hlc").asLong())
            .toArray();
    assertThat(stamps).hasSize(4).isSorted();
    model.get(name).rows().remove(id);
    changed.accept(change(Kind.PART_OF_BATCH, stamps[0]));
    written(name, id, stamps[1]);
    changed.accept(change(Kind.PART_OF_BATCH, stamps[1]));
    patched(name, id, stamps[2], first);
    changed.accept(change(Kind.PART_OF_BATCH, stamps[2]));
    patched(name, id, stamps[3], second);
    return change(Kind.PART_OF_BATCH, stamps[3]);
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
            .formatted(record("a", id, absentInA), record("b", id, true));
    RawHttp.Response response =
        http.send("POST", "/v1/transactions", body, "X-Request-Id: " + request);
    if (model.get("b").rows().containsKey(id)
        || (absentInA && model.get("a").rows().containsKey(id))) {
      assertThat(response.status()).as(response.text()).isEqualTo(409);
      return change(Kind.ABORTED, recorded(http, request));
    }
    long stamp = stamp(response);
    model.keySet().forEach(name -> written(name, id, stamp));
    return change(Kind.COMMITTED, stamp);
  }

  private String record(String name, String id, boolean ifAbsent) {
    String named = hasNamed(name) ? "\"v\":[" + step + "]" : "";
    return "{\"id\":\"%s\",\"vector\":[1,%d],\"vectors\":{%s},\"metadata\":{\"n\":%d},\"if_absent\":%b}"
        .formatted(id, step, named, step, ifAbsent);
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
