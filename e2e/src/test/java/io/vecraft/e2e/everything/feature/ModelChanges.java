package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Striped;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Clock;
import io.vecraft.e2e.everything.Database;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Maintenance;
import io.vecraft.e2e.everything.server.EmbeddingService;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A collection whose model changes under upserts, patches, deletes and kills. It is apart from the
 * others, whose records may have a vector without a text. Models have numbers; even ones have
 * passages.
 */
public final class ModelChanges implements Feature {
  private static final String PATH = "/collections/models";

  /** The records below this number are written once, so only the filling gives them vectors. */
  private static final int STILL = 100;

  private static final int IDS = STILL + 20;
  private static final String WHOLE = "'include':['metadata','vector']";

  private record Written(String version, String text) {}

  private final Map<String, Written> present = new ConcurrentHashMap<>();
  private final Set<Written> ever = ConcurrentHashMap.newKeySet();
  private final Striped<Lock> locks = Striped.lock(IDS);
  private final AtomicInteger models = new AtomicInteger();

  private ObjectNode nextModel() {
    int model = models.incrementAndGet();
    return Api.json(
        "{'provider':'openai','url':'%s','model':'%d','dimension':%d,'passages':%s}",
        EmbeddingService.URL,
        model,
        EmbeddingService.DIMENSION,
        model % 2 == 0 ? "{'tokens':8}" : "false");
  }

  private static String text(Random random) {
    return random
        .ints(1 + random.nextInt(3), 0, 1_000)
        .mapToObj(n -> "this is paragraph " + n)
        .collect(Collectors.joining("\n\n"));
  }

  @Override
  public void created(Database database, String name) {
    if (models.get() == 0) {
      database
          .api()
          .ok(
              "PUT",
              PATH,
              Api.json(
                  "{'metric':'dot','time_travel_window_s':%d,'embedding':%s}",
                  Clock.WINDOW.toSeconds(), nextModel()));
      upsert(
          database.api(), IntStream.range(0, IDS).mapToObj(n -> "r" + n).toList(), new Random(1));
      StrippedTexts.create(database.api());
    }
  }

  private void upsert(Api api, List<String> ids, Random random) {
    Map<String, String> texts = Maps.toMap(ids, _ -> text(random));
    ObjectNode body = Rest.object();
    texts.forEach(
        (id, text) -> body.withArray("vectors").addObject().put("id", id).put("text", text));
    JsonNode answer = api.apart(PATH + "/vectors", body);
    texts.forEach((id, text) -> wrote(id, answer, text));
  }

  private void wrote(String id, JsonNode answer, String text) {
    var written = new Written(answer.required("hlc").asText(), text);
    present.put(id, written);
    ever.add(written);
  }

  @Override
  public void use(Client client) {
    String id = "r" + client.dice().nextInt(STILL, IDS);
    locks.get(id).lock();
    try {
      write(client.database().api(), id, client.dice());
    } finally {
      locks.get(id).unlock();
    }
    search(client.database().api(), client.dice().one(List.of("eventual", "strong")), false);
    StrippedTexts.change(client.database().api(), client.dice());
  }

  private void write(Api api, String id, Random random) {
    ObjectNode body = Rest.object().put("id", id);
    Written before = present.get(id);
    int kind = before == null ? 0 : random.nextInt(4);
    if (kind == 0) {
      upsert(api, List.of(id), random);
      return;
    }
    // This fails if the filling has changed the version.
    body.put("if_version", before.version());
    if (kind == 1) {
      api.apart(PATH + "/vectors/delete", body);
      present.remove(id);
      return;
    }
    String text = kind == 2 ? text(random) : before.text();
    body.putObject("metadata").put(kind == 2 ? "text" : "other", text);
    wrote(id, api.apart(PATH + "/vectors/patch", body), text);
  }

  /** Finds all records, each with the vectors and the score of one and the same model. */
  private static Map<String, Written> search(Api api, String level, boolean standby) {
    JsonNode answer =
        api.apart(
            PATH + "/search",
            Api.json(
                "{'text':'query','k':%d,'exact':true,'consistency_level':'%s','standby':%s,'passages':20,%s}",
                IDS, level, standby, WHOLE));
    int model = answer.at("/results/0/vector/0").asInt();
    var found = new HashMap<String, Written>();
    for (JsonNode hit : answer.path("results")) {
      String text = hit.at("/metadata/text").asText();
      assertThat(hit.path("score").asDouble())
          .as("model %d: %s", model, hit)
          .isEqualTo(
              parts(model, text).stream()
                  .mapToDouble(part -> score(model, part))
                  .max()
                  .orElseThrow());
      assertThat(numbers(hit.path("vector")))
          .isEqualTo(EmbeddingService.vector(model, parts(model, text).getFirst()));
      assertThat(hit.path("passages").findValuesAsText("text"))
          .containsExactlyInAnyOrderElementsOf(model % 2 == 0 ? parts(model, text) : List.of());
      hit.path("passages")
          .forEach(one ->
              assertThat(one.path("score").asDouble())
                  .isEqualTo(score(model, one.path("text").asText())));
      found.put(hit.path("id").asText(), new Written(hit.path("version").asText(), text));
    }
    // Only a replica that is still before the first write has nothing.
    if (!found.isEmpty() || level.equals("strong")) {
      assertThat(found.keySet())
          .containsAll(IntStream.range(0, STILL).mapToObj(n -> "r" + n).toList());
    }
    return found;
  }

  private static List<String> parts(int model, String text) {
    return model % 2 == 0 ? List.of(text.split("\n\n")) : List.of(text);
  }

  private static double score(int model, String part) {
    return Ranking.dot(
        Rest.JSON.valueToTree(EmbeddingService.vector(model, "query")),
        Rest.JSON.valueToTree(EmbeddingService.vector(model, part)));
  }

  private static List<Integer> numbers(JsonNode vector) {
    return vector.valueStream().map(JsonNode::asInt).toList();
  }

  @Override
  public Set<String> evidence() {
    return Set.of();
  }

  @Override
  public List<Maintenance> maintenance() {
    return List.of(new ModelChange());
  }

  /** Two changes, of which the second leaves its standby for other maintenance and the restore. */
  private final class ModelChange implements Maintenance {
    @Override
    public boolean run(Database database, Client client) throws IOException {
      Api api = database.api();
      Runnable traffic =
          () ->
              client.at(
                  "",
                  "",
                  () -> {
                    use(client);
                    return true;
                  });
      synchronized (models) {
        for (int round = 0; round < 2; round++) {
          api.ok("PATCH", PATH, Api.json("{'standby_embedding':null}"));
          api.ok(
              "PATCH",
              PATH,
              Api.json(
                  "{'standby_embedding':%s,'shards':%d}", nextModel(), Math.min(3, models.get())));
          traffic.run();
          if (round == 0 && database.server().hasProcesses()) {
            database.server().restart(client.dice(), /* kill= */ true);
          }
          api.await(
              () -> "the standby of " + api.get(PATH),
              () -> {
                traffic.run();
                return api.get(PATH).ok().at("/standby/ready").asBoolean();
              });
          api.ok("POST", PATH + "/compact", "");
          for (int switches = round == 0 ? 3 : 1; switches > 0; switches--) {
            api.ok(
                "PATCH",
                PATH,
                Api.json("{'embedding':%s}", api.get(PATH).ok().required("standby_embedding")));
            traffic.run();
          }
        }
      }
      return true;
    }
  }

  @Override
  public void restored(Database database) {
    present.clear();
    present.putAll(search(database.api(), "strong", false));
    assertThat(ever).containsAll(present.values());
    checkAll(database.api());
  }

  @Override
  public void finish(Client client) {
    checkAll(client.database().api());
    client.database().api().ok("DELETE", PATH, "");
    StrippedTexts.drop(client.database().api());
  }

  private void checkAll(Api api) {
    StrippedTexts.check(api);
    assertThat(search(api, "strong", false)).isEqualTo(present);
    assertThat(search(api, "strong", api.get(PATH).ok().has("standby"))).isEqualTo(present);
    api.await(
        () -> "equal replicas in " + api.get(PATH + "/checksums"),
        () -> api.get(PATH + "/checksums").ok().path("agree").asBoolean());
  }
}
