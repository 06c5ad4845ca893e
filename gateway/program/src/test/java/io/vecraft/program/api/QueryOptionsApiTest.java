package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.TextFormat;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.Query;
import io.vecraft.client.Search;
import io.vecraft.client.SearchResponse;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.QueryRequest;
import io.vecraft.proto.api.QueryResponse;
import io.vecraft.proto.api.QueryServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pages by id and by each value, thresholds, fusions, recommendations and lookups over three
 * shards. The expected scores are worked out from the formulas of the page on queries.
 */
class QueryOptionsApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;

  @BeforeAll
  static void start() throws IOException {
    server = Standalone.start(StandaloneConfig.builder(directory).port(0).build());
    http = new RawHttp(server.port());
    send(
        "PUT",
        "line",
        """
        {'dimension': 1, 'metric': 'l2', 'shards': 3, 'schema': {'day': 'datetime'},
         'vectors': {'dot': {'dimension': 1, 'metric': 'dot'},
                     'terms': {'kind': 'sparse', 'weighting': 'idf'},
                     'rows': {'kind': 'multi', 'dimension': 1, 'metric': 'dot'}}}
        """);
    write(
        "line",
        """
        {'id': 'a', 'vector': [0], 'metadata': {'n': [5, 1], 'g': 'x', 'o': [{'v': 2}, {'v': 1}]},
         'vectors': {'dot': [1], 'terms': {'indices': [1], 'values': [1]}, 'rows': [[1], [-3]]}},
        {'id': 'b', 'vector': [1], 'metadata': {'n': 2.5, 'g': 7, 'o': [{'v': 2}], 'day': '1970-01-02'},
         'vectors': {'dot': [2], 'terms': {'indices': [1, 2], 'values': [2, 1]}, 'rows': [[2]]}},
        {'id': 'c', 'vector': [2], 'metadata': {'n': 'no', 'g': 0.5, 'day': '1970-01-01T00:00:01Z'},
         'vectors': {'dot': [3]}},
        {'id': 'd', 'vector': [5], 'metadata': {'n': 3}}
        """);
    send(
        "PUT", "people", "{'dimension': 1, 'metric': 'l2', 'vectors': {'wide': {'dimension': 2}}}");
    write("people", "{'id': 'a', 'vector': [4], 'vectors': {'wide': [1, 1]}}");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static JsonNode send(String method, String path, String body, String... headers)
      throws IOException {
    return JSON.readTree(
        http.send(method, "/v1/collections/" + path, body.replace('\'', '"'), headers).body());
  }

  private static void write(String collection, String records, String... headers)
      throws IOException {
    String body = "{'ack': 'applied', 'vectors': [" + records + "]}";
    JsonNode written = send("POST", collection + "/vectors", body, headers);
    assertThat(written.has("error")).as(written.toString()).isFalse();
  }

  private static JsonNode results(String fields) throws IOException {
    JsonNode answer = send("POST", "line/query", "{" + fields + "}");
    assertThat(answer.has("results")).as(answer.toString()).isTrue();
    return answer.get("results");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'nearest':{'vector':[0]},'max_distance':1 | a 1 b 0.5",
        "'rescore':{'from':{'sorted':{}},'nearest':{'vector':[5]}},'max_distance':3 | d 1 c 0.25",
        "'nearest':{'id':'a','lookup':{'collection':'people'}} | d 0.5 c 0.33333 b 0.25 a 0.2",
        "'nearest':{'lookup':{'collection':'line','using':''},'id':'d','using':'dot'} | c 15 b 10 a 5",
        "'recommend':{'positive':['a',[0]],'lookup':{'collection':'people'}},'max_distance':0 | c 1",
        // Ranks 1 and 2 with the weight 1, and with the weight 2.
        "'fuse':[{'nearest':{'vector':[0]}},{'nearest':{'vector':[2]}}],'candidates':2,"
            + "'method':'rrf_scaled','rrf_k':1,'weights':[1,2] | b 0.83333 c 0.66667 a 0.5",
        // The distances 0, 1, 2 have the deviation 1, and the lone d counts a half.
        "'fuse':[{'nearest':{'vector':[0]},'candidates':3},{'nearest':{'vector':[5]},'candidates':1}],"
            + "'method':'dbsf_sum','min_score':0.4 | a 0.66667 b 0.5 d 0.5",
        // After a, a record at x has the value -0.4 x^2 + 0.6 x^2.
        "'mmr':{'from':{'nearest':{'vector':[0]}},'diversity':0.6,'raw':true} | a 1 d 0.16667 c 0.33333 b 0.5",
        "'recommend':{'positive':['a'],'negative':[[6]],'strategy':'best_score'} | b 0.25 c 0.1 d -0.25",
        "'recommend':{'negative':['a'],'strategy':'sum_scores'} | d 25 c 4 b 1",
        "'recommend':{'positive':[[1],[2]],'negative':[[1]],'using':'dot','strategy':'sum_scores'} | c 6 b 4 a 2",
        // Index 1 has the weight ln(1.2), and index 2 ln(2).
        "'recommend':{'positive':[{'indices':[1],'values':[1]}],'negative':[{'indices':[2],'values':[1]}],"
            + "'using':'terms','strategy':'sum_scores'} | a 0.18232 b -0.3285",
        "'rescore':{'from':{'sorted':{'order_by':'-n'},'candidates':3},"
            + "'recommend':{'positive':[[2]],'strategy':'sum_scores'}} | c 0 a -4 d -9",
        "'rescore':{'from':{'sorted':{}},'overlapping':true,"
            + "'nearest':{'vector':{'indices':[0,2],'values':[1,1]},'using':'terms'}} | b 0.69315",
        "'nearest':{'vector':[[1],[-1]],'using':'rows','exact':true} | a 4 b 0",
        "'recommend':{'positive':[[[2]]],'negative':[[[1]]],'using':'rows','exact':true} | a 5 b 2",
        "'recommend':{'positive':['a'],'using':'rows','strategy':'sum_scores'} | b -4",
        "'sorted':{'from':{'nearest':{'vector':[0]},'candidates':2},'order_by':'-day'} | b 1 a 1",
      })
  void aNodeHasTheScoresOfItsFormula(String node, String expected) throws IOException {
    JsonNode hits = results("'query':{" + node + "}");
    String[] words = expected.split(" ", -1);
    assertThat(hits).hasSize(words.length / 2);
    for (int i = 0; i < hits.size(); i++) {
      assertThat(hits.get(i).get("id").asText()).as("%s", hits).isEqualTo(words[2 * i]);
      assertThat(hits.get(i).get("score").asDouble())
          .as("%s", hits)
          .isCloseTo(Double.parseDouble(words[2 * i + 1]), within(1e-4));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'order_by':{'field':'n','each_value':true}                                   | a1 b2.5 d3 a5
          'order_by':{'field':'n','each_value':true,'start_from':2.5,'direction':'desc'} | b2.5 a1
          'order_by':{'field':'day','start_from':'1970-01-01T00:01','each_value':true} | b86400000000
          'order_by':{'field':'o\\\\[].v','each_value':true},'offset':1                | a2 b2
          'order_by':{'field':'n','each_value':true},'query':{'nearest':{'vector':[0]},'candidates':2} | a1 b2.5 a5
          'group_by':{'field':'g','discrete':true},'query':{'nearest':{'vector':[9]}}  | b7 ax
          'group_by':{'field':'o\\\\[].v','size':2,'discrete':true}                    | a2 b2 a1
          """)
  void aPageHasItsOrderValuesAndGroups(String fields, String expected) throws IOException {
    assertThat(results(fields))
        .map(hit ->
            hit.get("id").asText() + hit.path("order_value").asText() + hit.path("group").asText())
        .containsExactly(expected.split(" "));
  }

  @Test
  void facetsLeaveOutFractionsOnRequestAndLookIntoArrays() throws IOException {
    JsonNode facets =
        send("POST", "line/query", "{'k':0,'facets':{'g':{'discrete':true},'o\\\\[].v':{}}}")
            .get("facets");
    assertThat(facets.get("g").findValuesAsText("value")).containsExactly("7", "x");
    assertThat(facets.get("o\\[].v").findValuesAsText("count")).containsExactly("2", "1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'from_id':'a','order_by':'n'                         | from_id
          'numeric_ids':true,'query':{'sorted':{}}             | numeric_ids
          'order_by':{'field':'n','start_from':1}              | order_by[0].start_from
          'order_by':{'field':'n','start_from':'soon'}         | order_by.start_from
          'order_by':['g',{'field':'n','each_value':true}]     | order_by[1].each_value
          'fields':['o\\\\[].v']                               | fields[0]
          'query':{'sorted':{},'max_distance':1}               | query.max_distance
          'query':{'sorted':{},'min_score':1}                  | query.min_score
          'query':{'mmr':{'from':{'sorted':{}},'raw':true}}    | query.mmr.raw
          'query':{'recommend':{'strategy':'best_score'}}      | query.recommend.positive
          'query':{'recommend':{'positive':['a'],'using':'rows'}} | query.recommend.using
          'query':{'recommend':{'positive':['a'],'strategy':'best_score','ef':9}} | query.recommend.ef
          'query':{'rescore':{'nearest':{'id':'a'},'recommend':{}}} | query.rescore.recommend
          'query':{'nearest':{'id':'b','lookup':{'collection':'people'}}} | query.nearest.id
          'query':{'nearest':{'id':'a','lookup':{'collection':'people','using':'no'}}} | query.nearest.id
          'query':{'nearest':{'id':'a','lookup':{'collection':'people','using':'wide'}}} | query.nearest.id
          """)
  void anErrorNamesItsField(String fields, String field) throws IOException {
    JsonNode answer = send("POST", "line/query", "{" + fields + "}");
    assertThat(answer.at("/error/field").asText()).as("%s", answer).isEqualTo(field);
  }

  @ParameterizedTest
  @CsvSource({"numbers, false", "tenants, true"})
  void pagesByNumericIdHaveEachRecordOnce(String name, boolean tenancy) throws IOException {
    send("PUT", name, "{'dimension': 1, 'shards': 3, 'tenancy': " + tenancy + "}");
    List<String> ids = new ArrayList<>(IntStream.range(0, 120).mapToObj(i -> "" + i * i).toList());
    ids.addAll(List.of("18446744073709551615", "-1", "007", "18446744073709551616", "1a", "x/1"));
    String records =
        ids.reversed().stream()
            .map(id -> "{'id': '" + id + "', 'vector': [1]}")
            .collect(Collectors.joining(","));
    String header = tenancy ? "X-Tenant: 1" : "X-A: b";
    write(name, records, header);
    for (int other = 0; tenancy && other < 6; other++) {
      write(
          name,
          "{'id': '2', 'vector': [1]}",
          "X-Tenant: " + List.of("0", "1-", "10", "11", "2", "a").get(other));
    }
    List<String> found = new ArrayList<>();
    String from = "";
    do {
      JsonNode page =
          send("POST", name + "/query", "{'k':7,'numeric_ids':true" + from + "}", header);
      found.addAll(page.get("results").findValuesAsText("id"));
      from = page.has("next_id") ? ",'from_id':" + page.get("next_id") : "";
    } while (!from.isEmpty() && found.size() <= ids.size());
    assertThat(found).isEqualTo(ids);
  }

  @Test
  void theJavaClientReadsNextIdsAndOrderValues() {
    try (VecraftClient client = VecraftClient.connect("localhost:" + server.port())) {
      SearchResponse page = client.query("line", Query.all().fromId("b").k(2));
      assertThat(page.nextId()).contains("d");
      assertThat(client.query("line", Query.all().fromId("d")).nextId()).isEmpty();
      assertThat(client.query("line", Query.all().orderByEachValue("day", false, Instant.EPOCH)))
          .map(hit -> hit.orderValue().orElseThrow().longValueExact())
          .containsExactly(1_000_000L, 86_400_000_000L);
      assertThat(client.search("line", Search.nearest(0f).orderByEachValue("n", true, 3)))
          .map(hit -> hit.id() + hit.orderValue().orElseThrow())
          .containsExactly("d3", "b2.5", "a1");
    }
  }

  @Test
  void grpcHasTheSameOptions() throws IOException {
    QueryRequest request =
        TextFormat.parse(
            """
            collection: 'line'
            queries {k: 1 from_id: 'b' numeric_ids: true}
            queries {k: 1 order_by {field: 'n' each_value: true start_from {number: 2.75}}}
            queries {k: 1 query {rescore {from {sorted {}}
              recommend {negative {id: 'a'} strategy: 'sum_scores' lookup {collection: 'people'}}}}}
            """,
            QueryRequest.class);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      QueryResponse answer = QueryServiceGrpc.newBlockingStub(channel).query(request);
      assertThat(answer.getQueries(0).getNextId()).isEqualTo("c");
      assertThat(answer.getQueries(1).getResults(0).getOrderValue().getInteger()).isEqualTo(3);
      assertThat(answer.getQueries(2).getResults(0).getScore()).isEqualTo(16);
    } finally {
      channel.shutdownNow();
    }
  }
}
