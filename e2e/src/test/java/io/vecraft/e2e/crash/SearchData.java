package io.vecraft.e2e.crash;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.index.text.Analysis;
import io.vecraft.proto.journal.TextField;
import io.vecraft.storage.shard.task.TextShards;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random changes of records with words and named vectors, and the records that they leave. */
final class SearchData {
  /** The shards of each collection. All collections get the same changes. */
  static final Map<String, Integer> SHARDS = new TreeMap<>(Map.of("one", 1, "five", 5));

  static final Map<String, TextField> FIELDS =
      Map.of(
          "text", TextShards.language("english").toBuilder().setRevision(Analysis.REVISION).build(),
          "title",
              TextShards.language("german").toBuilder()
                  .setRevision(Analysis.REVISION)
                  .setWeight(2.3f)
                  .build());

  /** The field {@code n} is below this. */
  static final int NUMBERS = 40;

  private static final int IDS = 500;
  private static final int DIMENSION = 4;
  private static final List<String> ODD_WORDS =
      List.of("the", "die", "getUser", "get_user", "user", "東京都", "京都", "Häuser", "running");

  /** A POST with the status that it must get. */
  record Call(String path, ObjectNode body, int status) {}

  private final Random random;

  /** By id, the {@code metadata} and {@code vectors}. A change replaces the whole value. */
  private final Map<String, JsonNode> records = new TreeMap<>();

  SearchData(Random random) {
    this.random = random;
  }

  static ObjectNode definition(int shards) {
    ObjectNode body = Rest.object().put("shards", shards);
    body.putObject("schema").put("n", "integer");
    ObjectNode texts = body.putObject("text_fields");
    texts.putObject("text");
    texts.putObject("title").put("language", "german").put("weight", 2.3);
    ObjectNode vectors = body.putObject("vectors");
    vectors.putObject("terms").put("kind", "sparse").put("weighting", "idf");
    vectors.putObject("image").put("dimension", DIMENSION).put("metric", "dot");
    return body;
  }

  /** The records after all changes so far; later changes leave the result as it is. */
  Map<String, JsonNode> records() {
    return new TreeMap<>(records);
  }

  /** Makes a change, and returns the requests that make it in all collections. */
  List<Call> change() {
    return switch (records.isEmpty() ? 0 : random.nextInt(8)) {
      case 0, 1, 2 -> {
        ObjectNode body = Rest.object();
        ArrayNode batch = body.putArray("vectors");
        ids(150).forEach(id -> batch.add(upsert(id)));
        yield toEach("/vectors", body);
      }
      case 3 -> toEach("/vectors/patch", patch(existing()));
      case 4 -> {
        ObjectNode body = Rest.object();
        ArrayNode ids = body.putArray("ids");
        ids(60).forEach(id -> ids.add(delete(id).get("id")));
        yield toEach("/vectors/delete", body);
      }
      case 5 -> toEach("/vectors/patch", patchByFilter());
      default -> List.of(transaction());
    };
  }

  private static List<Call> toEach(String route, ObjectNode body) {
    return SHARDS.keySet().stream()
        .map(name -> new Call("/v1/collections/" + name + route, body, 200))
        .toList();
  }

  private ObjectNode upsert(String id) {
    ObjectNode record = Rest.object().put("id", id);
    record.putObject("metadata").put("n", random.nextInt(NUMBERS));
    record.putObject("vectors");
    // Two patches leave most records with each field, and some without.
    for (int i = 0; i < 2; i++) {
      record =
          merged(record, Rest.object().setAll(Map.of("metadata", texts(), "vectors", vectors())));
    }
    records.put(id, record);
    return record;
  }

  private ObjectNode patch(String id) {
    ObjectNode patch = Rest.object().put("id", id);
    patch.set("metadata", texts().put("n", random.nextInt(NUMBERS)));
    ObjectNode vectors = vectors();
    if (!vectors.isEmpty()) {
      patch.set("vectors", vectors);
    }
    records.put(id, merged(records.get(id), patch));
    return patch;
  }

  private ObjectNode patchByFilter() {
    int from = random.nextInt(NUMBERS);
    int to = from + 1 + random.nextInt(4);
    ObjectNode patch = Rest.object().put("filters", "n >= %d AND n < %d".formatted(from, to));
    patch.set("metadata", texts().put("n", random.nextInt(NUMBERS)));
    records.replaceAll((_, record) ->
        number(record) >= from && number(record) < to ? merged(record, patch) : record);
    return patch;
  }

  private ObjectNode delete(String id) {
    records.remove(id);
    return Rest.object().put("id", id);
  }

  /** One transaction over all collections; every fourth has a condition that aborts it. */
  private Call transaction() {
    Map<String, JsonNode> before = records();
    boolean aborts = random.nextInt(4) == 0;
    String taken = existing();
    ObjectNode body = Rest.object();
    ArrayNode operations = body.putArray("operations");
    for (String id : ids(30).stream().filter(id -> !id.equals(taken)).toList()) {
      switch (random.nextInt(records.containsKey(id) ? 3 : 2)) {
        case 0 -> add(operations, "upsert", upsert(id));
        case 1 -> add(operations, "delete", delete(id));
        default -> add(operations, "patch", patch(id));
      }
    }
    ObjectNode last = upsert(taken);
    add(operations, "upsert", aborts ? last.deepCopy().put("if_absent", true) : last);
    if (aborts) {
      records.clear();
      records.putAll(before);
    }
    return new Call("/v1/transactions", body, aborts ? 409 : 200);
  }

  private static void add(ArrayNode operations, String kind, ObjectNode operation) {
    SHARDS
        .keySet()
        .forEach(name -> operations.addObject().put("collection", name).set(kind, operation));
  }

  private static ObjectNode merged(JsonNode record, JsonNode patch) {
    ObjectNode result = record.deepCopy();
    for (String part : List.of("metadata", "vectors")) {
      ObjectNode values = result.withObjectProperty(part);
      for (Map.Entry<String, JsonNode> value : patch.path(part).properties()) {
        if (value.getValue().isNull()) {
          values.remove(value.getKey());
        } else {
          values.set(value.getKey(), value.getValue());
        }
      }
    }
    return result;
  }

  static int number(JsonNode record) {
    return record.required("metadata").required("n").asInt();
  }

  private List<String> ids(int most) {
    return random.ints(1 + random.nextInt(most), 0, IDS).distinct().mapToObj(i -> "r" + i).toList();
  }

  private String existing() {
    return List.copyOf(records.keySet()).get(random.nextInt(records.size()));
  }

  /** A patch that sets, removes or keeps each text field. */
  private ObjectNode texts() {
    ObjectNode texts = Rest.object();
    maybe(texts, "title", texts.textNode(words(3)));
    JsonNode text =
        random.nextBoolean()
            ? texts.textNode(words(60))
            : texts.arrayNode().add(words(3)).add(words(20));
    maybe(texts, "text", text);
    return texts;
  }

  /** The same for the named vectors. */
  private ObjectNode vectors() {
    ObjectNode vectors = Rest.object();
    maybe(vectors, "terms", sparse());
    maybe(vectors, "image", dense());
    return vectors;
  }

  private void maybe(ObjectNode patch, String name, JsonNode value) {
    switch (random.nextInt(8)) {
      case 0 -> patch.putNull(name);
      case 1, 2, 3 -> {}
      default -> patch.set(name, value);
    }
  }

  String words(int most) {
    return Stream.generate(() ->
            random.nextInt(8) == 0
                ? ODD_WORDS.get(random.nextInt(ODD_WORDS.size()))
                : Integer.toString(skewed()))
        .limit(1 + random.nextInt(most))
        .collect(joining(" "));
  }

  /** A sparse vector whose indices ascend. */
  ObjectNode sparse() {
    ObjectNode vector = Rest.object();
    ArrayNode indices = vector.putArray("indices");
    ArrayNode values = vector.putArray("values");
    IntStream.generate(this::skewed)
        .limit(1 + random.nextInt(8))
        .distinct()
        .sorted()
        .forEach(indices::add);
    indices.forEach(_ -> values.add((1 + random.nextInt(40)) / 8f));
    return vector;
  }

  /** Small whole numbers, whose dot products are exact in any order of summation. */
  ArrayNode dense() {
    ArrayNode vector = Rest.JSON.createArrayNode();
    random.ints(DIMENSION, 1, 100).forEach(vector::add);
    return vector;
  }

  /** Low numbers are frequent and high ones rare, as words are. */
  private int skewed() {
    return (int) Math.pow(300, random.nextDouble());
  }
}
