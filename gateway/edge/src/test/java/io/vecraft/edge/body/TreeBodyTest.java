package io.vecraft.edge.body;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limits;
import io.vecraft.proto.query.QueryTree;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is refused while a query is read, and where. */
class TreeBodyTest {
  private static final Bodies BODIES = new Bodies(new Checks(Limits.defaults()));

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private static String error(String body) {
    VecraftException e =
        catchThrowableOfType(VecraftException.class, () -> new TreeBody(BODIES).read(json(body)));
    assertThat(e).as("an error for " + body).isNotNull();
    return e.code().code() + " " + e.field().orElse("") + ": " + e.reason();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'query': {}                                        | query: a node needs text, nearest,
          'query': {'txt': 'a'}                              | query.txt: unknown field
          'query': {'text': 'a', 'fuse': [{'text': 'b'}]}    | query.fuse: fuse belongs to a fuse node and text to
          'query': {'text': 'a', 'weights': [1]}             | query.weights: weights belongs to a fuse node
          'query': {'match': 'all'}                          | query.match: match is an option of text
          'query': {'fuse': []}                              | query.fuse: at least one node
          'query': {'fuse': [{'text': 'a'}, {'nearest': {}}]} | query.fuse[1].nearest: vector, text or id is needed
          'query': {'nearest': {'id': 'a', 'text': 'b'}}     | query.nearest.text: vector, text and id exclude
          'query': {'rescore': {'from': {'text': 'a'}}}      | query.rescore.nearest: needed
          'query': {'mmr': {'from': {'text': 1}}}            | query.mmr.from.text: a string is required
          'query': {'recommend': {'positive': [7]}}          | query.recommend.positive[0]: a string is required
          'query': {'text': 'a', 'fields': {'title': 0}}     | query.fields.title: a weight is above 0
          'query': {'text': 'a', 'candidates': 100000}       | query.candidates: 100000 is not in 1..10000
          'facets': ['a', 'a']                               | facets[1]: the facet appears more than once
          'facets': {'a': {'limit': 100000}}                 | facets.a.limit: 100000 is not in 1..10000
          'order_by': [{'direction': 'asc'}]                 | order_by[0].field: needed
          'group_by': 'a..b'                                 | group_by: a field path has an empty key
          'fields': []                                       | fields: at least one field
          'queries': []                                      | queries: at least one query
          'queries': [{}], 'k': 3                            | queries: only the options of the read
          'queries': [{'as_of': '7'}]                        | queries[0].as_of: unknown field
          """)
  void anErrorNamesItsPlaceInTheTree(String fields, String expected) {
    assertThat(error("{" + fields + "}")).contains(" " + expected);
  }

  /** The bodies end too early, so only a reader that stops at the limit gives these errors. */
  @Test
  void limitsAreRefusedWhileTheBodyIsRead() {
    assertThat(error("{'query': {'fuse': [" + "{'text': 'a'},".repeat(160)))
        .isEqualTo("limit_exceeded query.fuse[15]: there are more than 16 nodes in the query");
    assertThat(error("{'query': " + "{'mmr': {'from': ".repeat(40)))
        .startsWith("limit_exceeded query" + ".mmr.from".repeat(8) + ": there are more than 8");
    assertThat(error("{'queries': [" + "{},".repeat(1_000)))
        .isEqualTo("limit_exceeded queries: there are more than 100 queries");
    String facets =
        IntStream.range(0, 320).mapToObj(i -> "'f" + i + "',").collect(Collectors.joining());
    assertThat(error("{'facets': [" + facets)).startsWith("limit_exceeded facets:");
  }

  @Test
  void eachQueryOfAListHasTheWholeLimitOfNodes() {
    String leaves = String.join(",", Collections.nCopies(15, "{'text': 'a'}"));
    String query = "{'query': {'fuse': [" + leaves + "]}}";
    byte[] body = json("{'queries': [" + query + "," + query + "]}");
    assertThatCode(() -> new TreeBody(BODIES).read(body)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'facets': ['a']                   | 'facets': {'a': {'limit': 10, 'scope': 'matches'}}
          'order_by': 'a.b'                 | 'order_by': [{'field': 'a.b', 'direction': 'asc'}]
          'order_by': {'field': 'a'}        | 'order_by': ['a']
          'order_by': ['-a']                | 'order_by': {'field': 'a', 'direction': 'desc'}
          'highlight': ['a']                | 'highlight': {'fields': ['a']}
          'group_by': 'a'                   | 'group_by': {'field': 'a', 'size': 1}
          'highlight': true                 | 'highlight': {}
          'highlight': false, 'offset': 1   | 'offset': 1
          """)
  void aShortFormMeansTheLongOne(String brief, String whole) {
    assertThat(page(brief)).isEqualTo(page(whole)).isNotEqualTo(QueryTree.getDefaultInstance());
  }

  private static QueryTree page(String fields) {
    QueryTree.Builder tree = QueryTree.newBuilder();
    PageFields.read(BODIES, json("{" + fields + "}"), tree);
    return tree.build();
  }
}
