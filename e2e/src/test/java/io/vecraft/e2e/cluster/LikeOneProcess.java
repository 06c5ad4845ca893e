package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Sends the same requests to a cluster and to a single process, which passes no messages between
 * gateway, query processor and storage node. A part of a request that a message loses changes the
 * answer.
 */
final class LikeOneProcess {
  /** Fields with times, and with what depends on them. */
  private static final List<String> VARYING =
      List.of(
          "version",
          "hlc",
          "as_of",
          "offset",
          "session_token",
          "request_id",
          "consistency_info",
          "search_info",
          "time",
          "operation_id");

  /** Here and below, JSON is written with single quotes. */
  private static final String FILTERS =
      """
      {'items\\\\[].size': 7}
      {'items\\\\[0].size': {'$in': [1, 7]}}
      {'items\\\\[1].size': {'$gt': 4}, 'items\\\\[0].size': {'$exists': true}}
      {'items': {'$elem_match': {'size': 2}}, 'marks': {'$size': 2}}
      {'marks': {'$elem_match': {'$gte': 5, '$lte': 8}}}
      {'title': {'$text': {'words': 'cafe no1', 'ascii_folding': true}}}
      {'title': {'$text_any': {'words': 'No2 red', 'lowercase': false, 'split': 'whitespace'}}}
      {'title': {'$phrase': {'words': 'no1 red', 'stop_words': ['the']}}}
      {'title': {'$text': {'words': 'x ca no1x', 'split': 'prefix', 'min_length': 2, 'max_length': 3}}}
      {'title': {'$like': '%No0%'}, 'tag': {'$except': ['t1']}}
      {'none': {'$null': true}}
      {'day': {'$gt': {'$datetime': '2026-03-11'}}}
      {'at': {'$geo': {'center': {'lat': 51, 'lon': 13}, 'radius_m': 5000}}}
      {'$at_least': {'n': 2, 'of': [{'$ids': [1, 2, 10]}, {'$has_vector': 'image'}, {'tag': 't1'}]}}
      """;

  private static final String QUERIES =
      """
      'query': {'nearest': {'vector': [3, 1]}, 'max_distance': 4}
      'query': {'nearest': {'vector': [0, 0], 'using': 'image'}}
      'query': {'nearest': {'vector': [[1, 2]], 'using': 'tokens', 'exact': true}}
      'query': {'recommend': {'positive': ['1', '8'], 'negative': ['4'], 'strategy': 'best_score'}}
      'query': {'recommend': {'positive': ['1'], 'negative': ['4'], 'strategy': 'sum_scores', 'using': 'terms'}}
      'query': {'fuse': [{'text': 'no1'}, {'nearest': {'id': '3'}}], 'method': 'rrf_scaled', 'weights': [1, 2]}
      'query': {'fuse': [{'text': 'no1'}, {'nearest': {'id': '3'}}], 'method': 'dbsf_sum', 'min_score': 0.5}
      'query': {'rescore': {'from': {'sorted': {'order_by': '-n'}, 'candidates': 5}, 'recommend': {'positive': ['1']}}}
      'query': {'rescore': {'from': {'text': 'red'}, 'overlapping': true, 'nearest': {'using': 'terms', 'id': '1'}}}
      'query': {'mmr': {'from': {'nearest': {'vector': [3, 1]}}, 'raw': true, 'diversity': 0.7}}
      'numeric_ids': true, 'from_id': '8', 'k': 3
      'order_by': {'field': 'marks', 'each_value': true, 'start_from': 2}
      'order_by': '-items\\\\[1].size', 'facets': {'marks': {'discrete': true}, 'items\\\\[0].size': {}}
      'query': {'text': 'red'}, 'group_by': {'field': 'items\\\\[0].size', 'discrete': true, 'size': 2}
      """;

  private static final String BATCH =
      """
      {'operations': [
        {'patch': [{'id': '1', 'at': 'items[]', 'metadata': {'seen': true}}, {'id': '2', 'remove': ['at.lat']}]},
        {'patch': [{'id': '3', 'replace': true, 'metadata': {}}, {'id': '4', 'replace': true, 'metadata': {}}],
         'if_matches': {'items\\\\[0].size': 0}},
        {'patch_matching': {'filters': {'items\\\\[].seen': true}, 'remove': ['title'], 'vectors': {'terms': null}}},
        {'delete_matching': {'title': {'$text': {'words': 'No2', 'lowercase': false}}}}]}
      """;

  private static final String OF_QDRANT =
      """
      PUT /index?wait=true {'field_name': 'tag', 'field_schema': 'keyword'}
      POST /points/payload?wait=true {'payload': {'seen': true}, 'key': 'at', 'filter': {'must': [{'key': 'n', 'range': {'lt': 3}}]}}
      POST /points/batch?wait=true {'operations': [{'clear_payload': {'points': [3]}}, {'delete': {'points': [4]}}]}
      POST /points/query {'query': [3, 1], 'with_payload': true, 'filter': {'must': [{'key': 'items[].size', 'match': {'value': 1}}]}}
      POST /points/query/groups {'query': {'recommend': {'positive': [1], 'strategy': 'best_score'}}, 'group_by': 'tag'}
      POST /points/scroll {'offset': 2, 'limit': 3, 'with_vector': true}
      POST /points/scroll {'order_by': {'key': 'n', 'direction': 'desc'}}
      POST /points/count {'filter': {'must': [{'key': 'title', 'match': {'text': 'No1'}}]}}
      POST /facet {'key': 'tag'}
      """;

  private static final int RECORDS = 12;
  private static final String PATH = "/v1/collections/wire";

  private final Rest cluster;
  private final Rest single;

  private LikeOneProcess(Rest cluster, Rest single) {
    this.cluster = cluster;
    this.single = single;
  }

  /** Compares the native API, {@code /mcp} and Qdrant's API, which the cluster must serve. */
  static void compare(LocalCluster cluster, Path data) throws IOException {
    try (Standalone single =
            Standalone.start(
                StandaloneConfig.builder(data).port(0).qdrantPorts(List.of(0)).build());
        Rest gateway = ClusterCalls.connect(cluster);
        Rest alone = at(single.port());
        Rest qdrantOfGateway = at(cluster.qdrantPorts().getFirst());
        Rest qdrantAlone = at(single.qdrantPorts().getFirst())) {
      var own = new LikeOneProcess(gateway, alone);
      own.write();
      own.read();
      own.callTools();
      new LikeOneProcess(qdrantOfGateway, qdrantAlone).useQdrant();
    }
  }

  private static Rest at(int port) {
    return new Rest(URI.create("http://127.0.0.1:" + port));
  }

  private static String metadata(int i) {
    return String.format(
        Locale.ROOT,
        """
        {'n': %1$d, 'tag': 't%2$d', 'title': 'Café No%2$d the Red', 'marks': [%2$d, %1$d.5], 'none': %3$s,
         'at': {'lat': 5%2$d, 'lon': 13}, 'day': '2026-03-1%2$d', 'items': [{'size': %2$d}, {'size': %1$d}]}
        """,
        i,
        i % 3,
        i % 4 == 0 ? "null" : "1");
  }

  private void write() {
    both(
        "PUT",
        PATH,
        """
        {'dimension': 2, 'metric': 'l1', 'shards': 3, 'allow_zero_vectors': true, 'indexes': {'tag': 'keyword'},
         'text_fields': {'title': {}}, 'vectors': {'image': {'dimension': 2},
         'terms': {'kind': 'sparse', 'weighting': 'idf'}, 'tokens': {'kind': 'multi', 'dimension': 2, 'metric': 'l1'}}}
        """);
    for (int i = 0; i < RECORDS; i++) {
      String record =
          """
          {'vectors': [{'id': '%1$d', 'vector': [%1$d, %2$d], 'metadata': %3$s, 'vectors': {%4$s
            'terms': {'indices': [%2$d], 'values': [%1$d.5]}, 'tokens': [[%1$d, 1], [2, %2$d]]}}], 'ack': 'applied'}
          """;
      String image = i % 2 == 0 ? "'image': [" + i + ", 0]," : "";
      both(
          "POST",
          PATH + "/vectors",
          String.format(Locale.ROOT, record, i, i % 3, metadata(i), image));
    }
  }

  private void read() {
    for (String filter : FILTERS.lines().toList()) {
      String body = "{'filters': " + filter;
      assertThat(same("POST", PATH + "/vectors/count", body + "}").path("count").asInt())
          .as(filter)
          .isBetween(1, RECORDS - 1);
      same("POST", PATH + "/vectors/scroll", body + "}");
      same("POST", PATH + "/search", body + ", 'vector': [3, 1]}");
      same("POST", PATH + "/query", body + ", 'facets': ['tag']}");
    }
    for (String query : QUERIES.lines().toList()) {
      assertThat(same("POST", PATH + "/query", "{" + query + "}").path("results"))
          .as(query)
          .isNotEmpty();
    }
    assertThat(same("POST", PATH + "/vectors/batch", BATCH).findValuesAsText("changed"))
        .containsExactly("2", "1", "1", "4");
    both("PATCH", PATH, "{'vectors': {'image': null}, 'indexes': {'tag': null, 'n': 'integer'}}");
    same(
        "POST",
        PATH + "/vectors/scroll",
        "{'filters': 'n > 0', 'include': ['metadata', 'vector'], 'consistency_level': 'strong'}");
  }

  private void callTools() throws IOException {
    for (String call :
        List.of(
            "'add_documents', 'arguments': {'collection': 'wire', 'documents': [{'id': 'new', 'metadata': {'title': 'No1'}, 'vector': [1, 1]}]}",
            "'get_records', 'arguments': {'collection': 'wire', 'ids': ['new', '1']}",
            "'search', 'arguments': {'collection': 'wire', 'text': 'no1'}")) {
      String body =
          "{'jsonrpc': '2.0', 'id': 1, 'method': 'tools/call', 'params': {'name': " + call + "}}";
      List<JsonNode> answers = both("POST", "/mcp", body);
      JsonNode text = toolResult(answers.getFirst());
      assertThat(text).as(call).isEqualTo(toolResult(answers.getLast()));
      assertThat(text.toString()).as(call).contains("\"new\"");
    }
  }

  private static JsonNode toolResult(JsonNode answer) throws IOException {
    assertThat(answer.at("/result/isError").asBoolean(true)).as("%s", answer).isFalse();
    return steady(Rest.JSON.readTree(answer.required("result").at("/content/0/text").asText()));
  }

  private void useQdrant() {
    String path = "/collections/points";
    same("PUT", path, "{'vectors': {'size': 2, 'distance': 'Manhattan'}, 'shard_number': 3}");
    for (int i = 0; i < RECORDS; i++) {
      String point = "{'id': " + i + ", 'vector': [" + i + ", 0], 'payload': " + metadata(i) + "}";
      same("PUT", path + "/points?wait=true", "{'points': [" + point + "]}");
    }
    for (String line : OF_QDRANT.lines().toList()) {
      String[] request = line.split(" ", 3);
      assertThat(same(request[0], path + request[1], request[2]).toString())
          .doesNotContain("[]", "\"count\":0");
    }
  }

  private List<JsonNode> both(String method, String path, String body) {
    String json = body.replace('\'', '"');
    return List.of(
        ClusterCalls.send(cluster, method, path, json),
        ClusterCalls.send(single, method, path, json));
  }

  private JsonNode same(String method, String path, String body) {
    List<JsonNode> answers = both(method, path, body);
    assertThat(steady(answers.getFirst()))
        .as("%s %s", path, body)
        .isEqualTo(steady(answers.getLast()));
    return answers.getFirst();
  }

  private static JsonNode steady(JsonNode answer) {
    if (answer instanceof ObjectNode object) {
      object.remove(VARYING);
    }
    answer.forEach(LikeOneProcess::steady);
    return answer;
  }
}
