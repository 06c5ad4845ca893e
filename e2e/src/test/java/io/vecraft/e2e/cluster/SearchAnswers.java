package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.ClusterCalls.send;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.history.AgreeingReplicas;
import io.vecraft.e2e.http.Rest;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Searches by words and by named vectors in a collection that a test moves or damages. Their
 * answers must stay the same, also for the past, while patches by filter change the records.
 */
final class SearchAnswers {
  /** The fields that the collection's definition needs. */
  static final String DEFINITION =
      json(
          """
          'text_fields':{'words':{}},
          'vectors':{'image':{'dimension':2},'terms':{'kind':'sparse','weighting':'idf'},
                     'tokens':{'kind':'multi','dimension':2}}\
          """);

  private static final int RECORDS = 60;
  private static final String QUERIES =
      """
      'queries':[
       {'query':{'text':'red shoe'},'k':60,'facets':['round'],'highlight':true},
       {'query':{'nearest':{'using':'image','vector':[1,2],'exact':true}},'k':60},
       {'query':{'nearest':{'using':'terms','vector':{'indices':[1,9],'values':[1,2]}}},'k':60},
       {'query':{'rescore':{'from':{'text':'hat'},'nearest':{'using':'tokens','vector':[[1,3]]}}}}]\
      """;

  private final Rest rest;
  private final String collection;
  private JsonNode expected;
  private int round;

  /** Writes the records, whose ids begin with {@code search-}. */
  SearchAnswers(Rest rest, String collection) {
    this.rest = rest;
    this.collection = collection;
    post(
        "vectors",
        IntStream.range(0, RECORDS)
            .mapToObj(SearchAnswers::record)
            .collect(Collectors.joining(",", "{'vectors':[", "]}")));
    expected = present();
  }

  private static String record(int n) {
    return """
    {'id':'search-%d','metadata':{'words':'%s','part':%d},'vectors':{'image':[%1$d,7],
     'terms':{'indices':[%d,9],'values':[%1$d.5,1]},'tokens':[[1,%1$d],[2,1]]}}\
    """
        .formatted(n, "red ".repeat(n % 4) + "hat" + " shoes".repeat(n % 7), n % 6, n % 5);
  }

  /**
   * Compares the answers with those before the fault, and the replicas with each other. Then it
   * patches a sixth of the records, so that the next fault meets a patch too.
   */
  void check(int replicas) {
    assertThat(present().path("queries")).isEqualTo(expected.path("queries"));
    AgreeingReplicas.check(rest, collection, replicas);
    round++;
    String words = "shoe" + " red".repeat(round + 3);
    JsonNode patched =
        post(
            "vectors/patch",
            "{'filters':{'part':%d},'metadata':{'words':'%s','round':%d}}"
                .formatted(round % 6, words, round));
    assertThat(patched.path("updated").asInt()).isEqualTo(RECORDS / 6);
    String before = expected.at("/consistency_info/as_of").asText();
    assertThat(post("query", "{%s,'as_of':'%s'}".formatted(QUERIES, before)).path("queries"))
        .isEqualTo(expected.path("queries"));
    JsonNode after = present();
    assertThat(after.at("/queries/0")).isNotEqualTo(expected.at("/queries/0"));
    expected = after;
  }

  private JsonNode present() {
    JsonNode answer = post("query", "{" + QUERIES + ",'consistency_level':'strong'}");
    assertThat(answer.path("queries")).hasSize(4).noneMatch(page -> page.path("results").isEmpty());
    return answer;
  }

  private JsonNode post(String call, String body) {
    return send(rest, "POST", "/v1/collections/" + collection + "/" + call, json(body));
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }
}
