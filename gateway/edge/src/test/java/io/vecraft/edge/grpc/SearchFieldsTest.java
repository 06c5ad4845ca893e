package io.vecraft.edge.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.JsonFormat;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.SearchBody;
import io.vecraft.edge.body.SearchMessages;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.search.SearchParams;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.RecursiveComparisonAssert;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every field of a search means the same over REST and gRPC, and every option has a field. */
class SearchFieldsTest {
  private static final Checks CHECKS = new Checks(Limits.defaults());

  /** The members of a body and of a message that set one field, as JSON with single quotes. */
  private record Sample(String rest, String grpc) {
    static Sample of(String field, Object value) {
      String member = "'" + field + "': " + value;
      return new Sample(member, member);
    }
  }

  /** A boolean, a number, a choice or a plain text needs no entry: its schema gives a sample. */
  private static final Map<String, Sample> SAMPLES =
      Map.ofEntries(
          Map.entry("vector", Sample.of("vector", "[1, 2]")),
          Map.entry(
              "synonyms",
              new Sample(
                  "'synonyms': [['a', 'b']]", "'synonyms': {'rules': [{'words': ['a', 'b']}]}")),
          Map.entry("rerank", Sample.of("rerank", 7)),
          Map.entry(
              "boost",
              new Sample(
                  "'boost': [{'field': 'a', 'near': {'lat': 0, 'lon': 2}, 'half': '1km'}, {'filters': 'b = 1', 'weight': 0}]",
                  "'boost': [{'field': 'a', 'near': {'place': {'lat': 0, 'lon': 2}}, 'half': {'text': '1km'}},"
                      + " {'filter': 'b = 1', 'weight': 0}]")),
          Map.entry("fields", Sample.of("fields", "['a']")),
          Map.entry("facets", Sample.of("facets", "{'a': {'limit': 3, 'scope': 'filter'}}")),
          Map.entry("order_by", Sample.of("order_by", "[{'field': 'a', 'direction': 'desc'}]")),
          Map.entry("group_by", Sample.of("group_by", "{'field': 'a', 'size': 2}")),
          Map.entry("highlight", Sample.of("highlight", "{'passages': 1}")),
          Map.entry("collection", Sample.of("collection", "'books'")),
          Map.entry("as_of", Sample.of("as_of", "'7'")),
          Map.entry("min_required_offset", Sample.of("min_required_offset", 7)),
          Map.entry(
              "consistency_level",
              new Sample("'consistency_level': 'strong'", "'consistency_level': 'STRONG'")),
          Map.entry("filters", new Sample("'filters': 'year > 1'", "'filter': 'year > 1'")),
          Map.entry(
              "include",
              new Sample("'include': ['metadata', 'vector']", "'include_vector': true")));

  /** The pages of the manual that say what the fields mean. */
  private static final List<String> PAGES = List.of("guides/search.md", "concepts/consistency.md");

  private static JsonNode schemas;

  @BeforeAll
  static void readSchemas() throws IOException {
    try (InputStream in = SearchBody.class.getResourceAsStream("/io/vecraft/edge/openapi.json")) {
      schemas = new ObjectMapper().readTree(in).at("/components/schemas/SearchRequest/properties");
    }
  }

  static List<String> fields() {
    return schemas.properties().stream().map(Map.Entry::getKey).toList();
  }

  static List<String> boundedFields() {
    return fields().stream()
        .filter(field -> schemas.get(field).path("maximum").isIntegralNumber())
        .toList();
  }

  @ParameterizedTest
  @MethodSource("fields")
  void restAndGrpcReadTheFieldAlike(String field) throws IOException {
    Sample sample = sample(field);
    assertParams(rest(sample.rest())).as("SearchBody sets " + field).isNotEqualTo(rest(""));
    assertParams(grpc(sample.grpc()))
        .as("SearchMessages reads " + field)
        .isEqualTo(rest(sample.rest()));
  }

  @ParameterizedTest
  @MethodSource("boundedFields")
  void grpcRefusesANumberAboveTheRangeOfTheTable(String field) {
    Sample above = Sample.of(field, schemas.get(field).get("maximum").asLong() + 1);
    assertThatThrownBy(() -> grpc(above.grpc()))
        .satisfiesAnyOf(
            e ->
                assertThat(e)
                    .isInstanceOfSatisfying(
                        VecraftException.class,
                        refusal -> assertThat(refusal.field()).contains(field)),
            // The type of the message's field may end where the range does.
            e -> assertThat(e).hasMessageContaining(Long.toString(Integer.MAX_VALUE + 1L)));
  }

  @Test
  void everyOptionIsSetByAField() {
    NearestSource plain = rest("").nearest().build();
    var unset = new HashSet<>(NearestSource.getDescriptor().getFields());
    // The gateway sets what is compared with.
    unset.removeIf(option -> option.getRealContainingOneof() != null);
    for (String field : fields()) {
      NearestSource options = rest(sample(field).rest()).nearest().build();
      unset.removeIf(option -> !options.getField(option).equals(plain.getField(option)));
    }
    assertThat(unset).as("options without a row in SearchBody and openapi.json").isEmpty();
  }

  /** An option that is always set would make older processes refuse every search. */
  @Test
  void anOptionStaysUnsetUnlessItIsAskedFor() throws IOException {
    var plain = NearestSource.getDefaultInstance();
    assertThat(rest("").nearest().build()).isEqualTo(plain);
    assertThat(grpc("").nearest().build()).isEqualTo(plain);
  }

  @Test
  void theManualExplainsEveryField() throws IOException {
    var manual = new StringBuilder();
    for (String page : PAGES) {
      manual.append(Files.readString(Path.of("../../docs", page)));
    }
    assertThat(fields())
        .filteredOn(field -> !manual.toString().contains("`" + field + "`"))
        .as("fields that docs/guides/search.md lacks")
        .isEmpty();
  }

  private static Sample sample(String field) {
    if (SAMPLES.containsKey(field)) {
      return SAMPLES.get(field);
    }
    JsonNode schema = schemas.get(field);
    double least = schema.path("minimum").asDouble(0);
    double most = schema.path("maximum").asDouble(Integer.MAX_VALUE);
    JsonNode choices = schema.path("enum");
    return Sample.of(
        field,
        switch (schema.path("type").asText()) {
          case "boolean" -> !schema.path("default").asBoolean();
          case "integer" -> (long) Math.clamp(7, least, most);
          case "number" -> Math.clamp(0.75, least, most);
          case "string" -> choices.isArray() ? choices.get(choices.size() - 1) : "'a'";
          default -> throw new AssertionError("add a value of " + field + " to SAMPLES");
        });
  }

  private static SearchParams rest(String members) {
    return new SearchBody(new Bodies(CHECKS)).read(json(members).getBytes(UTF_8));
  }

  private static SearchParams grpc(String members) throws IOException {
    var request = SearchRequest.newBuilder();
    JsonFormat.parser().merge(json(members), request);
    return SearchMessages.params(request.build(), CHECKS);
  }

  private static Optional<QueryTree> built(QueryTree.Builder page) {
    return Optional.ofNullable(page).map(QueryTree.Builder::build);
  }

  private static String json(String members) {
    return "{" + members.replace('\'', '"') + "}";
  }

  private static RecursiveComparisonAssert<?> assertParams(SearchParams params) {
    return assertThat(params)
        .usingRecursiveComparison()
        // Only REST has a path whose collection the body may contradict.
        .ignoringFields("named")
        .withEqualsForType((a, b) -> built(a).equals(built(b)), QueryTree.Builder.class)
        .withEqualsForType((a, b) -> a.build().equals(b.build()), NearestSource.Builder.class);
  }
}
