package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generated clients send every default of the OpenAPI document. That must change nothing. */
class DeclaredDefaultsTest {
  private static final String REQUESTS =
      """
      PUT ~ {'dimension':2,'index':{},'ttl':{'field':'until'},'text_fields':{'t':{}},'vectors':{'d':{'dimension':2},'s':{'kind':'sparse'},'m':{'kind':'multi','dimension':2}}}
      PUT /v1/collections/default {'embedding':{'provider':'hashing','dimension':8,'passages':{}},'text_fields':{'text':{}}}
      PUT /v1/collections/plain {'dimension':2}
      PUT /v1/collections/words {'text_fields':{'t':{}}}
      PUT /v1/collections/named {'vectors':{'s':{'kind':'sparse'}}}
      POST /v1/vectors {'id':'a','text':'red shoes'}
      POST ~/vectors {'vectors':[{'id':'a','vector':[1,0],'vectors':{'s':{'indices':[1],'values':[1]}},'metadata':{'t':'red shoe','n':1}},{'id':'b','vector':[1,1],'metadata':{'t':'red hat','n':2}}]}
      PATCH ~/vectors/a {'vector':[2,0]}
      POST ~/vectors/patch {'id':'a','remove':['x']}
      POST ~/vectors/patch {'filters':{'n':1},'remove':['x']}
      POST ~/vectors/batch {'operations':[{'patch':[{'id':'a','remove':['x']}]},{'patch_matching':{'filters':{'n':1},'remove':['x']}}]}
      POST ~/vectors/delete {'filters':{'n':9}}
      POST /v1/transactions {'operations':[{'upsert':{'id':'b','text':'a hat'}}],'ack':'applied'}
      POST ~/vectors/get {'ids':['a'],'consistency_level':'strong'}
      POST ~/vectors/get {'id':'a'}
      POST ~/vectors/history {'id':'a'}
      POST ~/vectors/scroll {}
      POST ~/search {'vector':[1,0]}
      POST ~/search {'vector':{'indices':[1],'values':[1]},'using':'s'}
      POST ~/search {'text':'red','highlight':{},'facets':{'n':{}},'group_by':{'field':'n'}}
      POST ~/search {'text':'red','vector':[1,1],'boost':[{'filters':{'n':1}}]}
      POST ~/search {'text':'red','order_by':{'field':'n'}}
      POST /v1/collections/plain/search {'vector':[1,0]}
      POST /v1/vectors/search {'text':'shoes'}
      POST /v1/vectors/search {'text':'shoes','by_passage':true}
      POST /v1/vectors/search {'text':'shoes','mode':'vector'}
      POST ~/search/batch {'vectors':[[1,0]]}
      POST ~/search/batch {'texts':['red']}
      POST ~/query {}
      POST ~/query {'k':0,'facets':{'n':{}}}
      POST ~/query {'order_by':[{'field':'n'}]}
      POST ~/query {'query':{'fuse':[{'text':'hat'},{'nearest':{'vector':[1,0]}}]}}
      POST ~/query {'query':{'fuse':[{'text':'hat'},{'nearest':{'id':'a'}}],'method':'rrf'}}
      POST ~/query {'query':{'mmr':{'from':{'recommend':{'positive':['a']}}}}}
      POST ~/query {'query':{'rescore':{'from':{'sorted':{}},'nearest':{'vector':[1,0]}}}}
      POST ~/query {'query':{'boost':{'from':{'text':'red'},'by':[{'field':'n','near':1,'half':1}]}}}
      POST ~/query {'queries':[{'query':{'text':'red'}},{}]}
      POST ~/evaluate {'queries':[{'text':'red','relevant':['a']}]}
      PATCH ~ {'vectors':{'t':{'kind':'sparse'}},'text_fields':{'u':{}}}
      """;

  private final Set<String> filled = new TreeSet<>();
  private JsonNode document;

  @Test
  void aRequestWithAllDefaultsHasTheSameAnswer(@TempDir Path data) throws IOException {
    var softly = new SoftAssertions();
    try (Standalone server = Standalone.start(StandaloneConfig.builder(data).port(0).build())) {
      var http = new RawHttp(server.port());
      document = ErrorAnswers.json(http.send("GET", "/openapi.json", ""));
      for (String line : REQUESTS.replace("~", "/v1/collections/c").lines().toList()) {
        String[] parts = line.split(" ", 3);
        JsonNode body = new ObjectMapper().readTree(parts[2].replace('\'', '"'));
        RawHttp.Response plain = http.send(parts[0], parts[1], body.toString());
        softly.assertThat(plain.status()).as(line + plain.text()).isLessThan(300);
        String template =
            parts[1]
                .replaceFirst("collections/\\w+", "collections/{collection}")
                .replaceFirst("/a$", "/{id}");
        JsonNode route = document.at("/paths").get(template).get(parts[0].toLowerCase(Locale.ROOT));
        fill(body, route.at("/requestBody/content/application~1json/schema"), "");
        RawHttp.Response full = http.send(parts[0], parts[1], body.toString());
        softly.assertThat(full.status()).as(body + full.text()).isLessThan(300);
        if (plain.text().contains("search_info") && full.status() == 200) {
          softly.assertThat(hits(full)).as(line).isEqualTo(hits(plain));
        }
      }
    }
    softly.assertAll();
    // These have only options that always apply.
    filled.addAll(Set.of("LoginRequest", "RotateKeyRequest", "TokenRequest"));
    for (var schema : document.at("/components/schemas").properties()) {
      if (schema.getValue().path("properties").valueStream().anyMatch(p -> p.has("default"))) {
        assertThat(filled).contains(schema.getKey());
      }
    }
  }

  /** With an option of the page, such as offset, a hit also has the score of its one source. */
  private static List<JsonNode> hits(RawHttp.Response answer) {
    List<JsonNode> hits = ErrorAnswers.json(answer).findValues("results");
    for (JsonNode list : hits) {
      list.forEach(hit -> ((ObjectNode) hit).remove(hit.has("ids") ? "source_scores" : "scores"));
    }
    return hits;
  }

  private void fill(JsonNode value, JsonNode schema, String name) {
    if (schema.has("$ref")) {
      String pointer = schema.get("$ref").asText().substring(1);
      fill(value, document.at(pointer), pointer.replaceFirst(".*/", ""));
      return;
    }
    schema.path("oneOf").forEach(form -> fill(value, form, name));
    schema.path("anyOf").forEach(form -> fill(value, form, name));
    if (value.isArray()) {
      value.forEach(element -> fill(element, schema.path("items"), ""));
    } else if (value instanceof ObjectNode object) {
      filled.add(name);
      object.forEach(member -> fill(member, schema.path("additionalProperties"), ""));
      for (var field : schema.path("properties").properties()) {
        if (object.has(field.getKey())) {
          fill(object.get(field.getKey()), field.getValue(), "");
        } else if (field.getValue().has("default")) {
          object.set(field.getKey(), field.getValue().get("default"));
        }
      }
    }
  }
}
