package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;

/**
 * A collection of long texts that begins without a model, gains its first, and then embeds most
 * texts after their write. It is apart from the others, whose reads the model predicts exactly.
 */
public final class LateVectors implements Feature {
  private static final String PATH = "/collections/late";
  private static final int IDS = 12;
  private static final int MODEL = 2;

  private final Map<String, String> present = new ConcurrentHashMap<>();
  private final Striped<Lock> locks = Striped.lock(IDS);
  private final AtomicBoolean exists = new AtomicBoolean();

  @Override
  public void created(Database database, String name) {
    if (!exists.getAndSet(true)) {
      database
          .api()
          .ok("PUT", PATH, Api.json("{'time_travel_window_s':%d}", Clock.WINDOW.toSeconds()));
      write(database.api(), "r0", new Random(1));
    }
  }

  @Override
  public void use(Client client) {
    String id = "r" + client.dice().nextInt(IDS);
    locks.get(id).lock();
    try {
      write(client.database().api(), id, client.dice());
    } finally {
      locks.get(id).unlock();
    }
    read(client.database().api(), client.dice().one(List.of("eventual", "strong")));
  }

  private void write(Api api, String id, Random random) {
    String text =
        random
            .ints(1 + random.nextInt(120), 100, 300)
            .mapToObj(n -> "this is paragraph " + n)
            .collect(Collectors.joining("\n\n"));
    ObjectNode body = Rest.object().put("id", id);
    switch (present.containsKey(id) ? random.nextInt(6) : 3) {
      case 0 -> {
        api.apart(PATH + "/vectors/delete", body);
        present.remove(id);
      }
      case 1 -> api.apart(PATH + "/vectors/patch", body.set("metadata", Rest.object().put("n", 1)));
      case 2 -> {
        api.apart(PATH + "/vectors/patch", body.set("metadata", Rest.object().put("text", text)));
        present.put(id, text);
      }
      default -> {
        ObjectNode batch = Rest.object();
        batch.putArray("vectors").add(body.put("text", text).put("embed_later", true));
        api.apart(PATH + "/vectors", batch);
        present.put(id, text);
      }
    }
  }

  /** Each record is found by its words, and has no vectors but those of its present text. */
  private static Map<String, String> read(Api api, String level) {
    var texts = new HashMap<String, String>();
    for (JsonNode hit :
        api.apart(
                PATH + "/search",
                Api.json(
                    "{'text':'paragraph 150','mode':'text','k':%d,'consistency_level':'%s','include':['metadata','vector']}",
                    IDS, level))
            .path("results")) {
      String text = hit.at("/metadata/text").asText();
      JsonNode passage = hit.at("/passages/0");
      assertThat(passage.path("text").asText())
          .isEqualTo(text.substring(passage.path("start").asInt(), passage.path("end").asInt()))
          .contains(text.contains("150") ? "150" : "paragraph");
      if (!hit.path("vector").isEmpty()) {
        assertThat(hit.path("vector").valueStream().map(JsonNode::asInt).toList())
            .isEqualTo(EmbeddingService.vector(MODEL, text.lines().findFirst().orElseThrow()));
      }
      texts.put(hit.path("id").asText(), text);
    }
    return texts;
  }

  @Override
  public Set<String> evidence() {
    return Set.of();
  }

  @Override
  public List<Maintenance> maintenance() {
    return List.of(new FirstModel());
  }

  /** It ends with a split and a kill while records wait. */
  private final class FirstModel implements Maintenance {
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
      synchronized (exists) {
        if (!api.get(PATH).ok().has("embedding")) {
          api.ok(
              "PATCH",
              PATH,
              Api.json(
                  "{'standby_embedding':{'provider':'openai','url':'%s','model':'%d','dimension':%d,'passages':{'tokens':8}}}",
                  EmbeddingService.URL, MODEL, EmbeddingService.DIMENSION));
          api.await(
              () -> "the standby of " + api.get(PATH),
              () -> {
                traffic.run();
                return api.get(PATH).ok().at("/standby/ready").asBoolean();
              });
          api.ok(
              "PATCH",
              PATH,
              Api.json("{'embedding':%s}", api.get(PATH).ok().required("standby_embedding")));
        }
        traffic.run();
        api.ok("PATCH", PATH, Api.json("{'shards':2}"));
        traffic.run();
        api.ok("POST", PATH + "/compact", "");
        traffic.run();
        if (database.server().hasProcesses()) {
          database.server().restart(client.dice(), /* kill= */ true);
        }
      }
      return true;
    }
  }

  @Override
  public void restored(Database database) {
    present.clear();
    present.putAll(read(database.api(), "strong"));
    checkAll(database.api());
  }

  @Override
  public void finish(Client client) {
    checkAll(client.database().api());
    client.database().api().ok("DELETE", PATH, "");
  }

  private void checkAll(Api api) {
    if (api.get(PATH).ok().has("embedding")) {
      api.await(
          () -> "all vectors of " + api.get(PATH),
          () ->
              api.apart(
                          PATH + "/vectors/count",
                          Api.json("{'filters':'NOT HAS_VECTOR()','consistency_level':'strong'}"))
                      .required("count")
                      .asInt()
                  == 0);
    }
    assertThat(read(api, "strong")).isEqualTo(present);
    api.await(
        () -> "equal replicas in " + api.get(PATH + "/checksums"),
        () -> api.get(PATH + "/checksums").ok().path("agree").asBoolean());
  }
}
