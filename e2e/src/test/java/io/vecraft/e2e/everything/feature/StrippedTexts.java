package io.vecraft.e2e.everything.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.everything.Api;
import io.vecraft.e2e.everything.Clock;
import io.vecraft.e2e.everything.server.EmbeddingService;
import java.util.Random;

/**
 * Records without passages whose texts are removed and added again. Each has the vector of its last
 * text, which it repeats in the field {@code last}.
 */
final class StrippedTexts {
  private static final String PATH = "/collections/stripped";
  private static final int MODEL = 1;
  private static final int IDS = 4;

  private StrippedTexts() {}

  static void create(Api api) {
    api.ok(
        "PUT",
        PATH,
        Api.json(
            "{'metric':'dot','time_travel_window_s':%d,'embedding':{'provider':'openai','url':'%s','model':'%d','dimension':%d,'passages':false}}",
            Clock.WINDOW.toSeconds(), EmbeddingService.URL, MODEL, EmbeddingService.DIMENSION));
    for (int id = 0; id < IDS; id++) {
      api.apart(
          PATH + "/vectors",
          Api.json("{'vectors':[{'id':'%d','text':'first','metadata':{'last':'first'}}]}", id));
    }
  }

  static void change(Api api, Random random) {
    String metadata =
        random.nextBoolean()
            ? "{'text':null}"
            : "{'text':'text %1$d','last':'text %1$d'}".formatted(random.nextInt(1_000));
    api.apart(
        PATH + "/vectors/patch",
        Api.json("{'id':'%d','metadata':%s}", random.nextInt(IDS), metadata));
    check(api);
  }

  static void check(Api api) {
    JsonNode records =
        api.apart(
                PATH + "/vectors/scroll",
                Api.json("{'consistency_level':'strong','include':['metadata','vector']}"))
            .required("vectors");
    assertThat(records).hasSize(IDS);
    for (JsonNode record : records) {
      assertThat(record.path("vector").valueStream().map(JsonNode::asInt).toList())
          .as("%s", record)
          .isEqualTo(EmbeddingService.vector(MODEL, record.at("/metadata/last").asText()));
    }
  }

  static void drop(Api api) {
    api.ok("DELETE", PATH, "");
  }
}
