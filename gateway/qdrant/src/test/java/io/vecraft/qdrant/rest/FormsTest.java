package io.vecraft.qdrant.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The forms that Python's client never sends, and errors. A single quote stands for a double one.
 */
class FormsTest {
  private static final Forms FORMS =
      Forms.of(
          new Bodies(
              new Checks(
                  Limits.defaults()
                      .with(
                          Map.of(
                              Limit.BATCH_ITEMS, 3L,
                              Limit.DIMENSION, 4L,
                              Limit.METADATA_BYTES, 40L,
                              Limit.FILTER_BYTES, 200L)))));

  private static Message.Builder read(String form, String json) {
    return read(form, json, (_, _) -> {});
  }

  private static Message.Builder read(
      String form, String json, BiConsumer<String, String> ignored) {
    Form<? extends Message.Builder> chosen =
        switch (form) {
          case "upsert" -> WriteForms.UPSERT;
          case "delete" -> WriteForms.DELETE;
          case "batch" -> WriteForms.BATCH;
          case "query" -> ReadForms.QUERY;
          case "search" -> ReadForms.SEARCH;
          case "recommend" -> ReadForms.RECOMMEND;
          case "count" -> ReadForms.COUNT;
          case "create" -> CollectionForms.CREATE;
          case "update" -> CollectionForms.UPDATE;
          case "index" -> IndexForms.CREATE;
          default -> throw new IllegalArgumentException(form);
        };
    return FORMS.read(json.replace('\'', '"').getBytes(UTF_8), chosen, ignored);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          query | {'query': [1], 'filter': null, 'of_a_later_release': null} | query {nearest {dense {data: 1}}}
          query | {'query': 18446744073709551615} | query {nearest {id {num: 18446744073709551615}}}
          query | {'query': {'values': [2], 'indices': [4294967295]}} \
            | query {nearest {sparse {values: 2 indices: 4294967295}}}
          query | {'query': {'mmr': {}, 'nearest': [[1]]}} \
            | query {nearest_with_mmr {nearest {multi_dense {vectors {data: 1}}} mmr {}}}
          query | {'query': {'order_by': 'a'}, 'with_vectors': ['v'], 'prefetch': {}} \
            | query {order_by {key: 'a'}} with_vectors {include {names: 'v'}} prefetch {}
          query | {'lookup_from': {'collection': 'c', 'vector': 'v'}, 'params': {'idf': 'global'}} \
            | lookup_from {collection_name: 'c' vector_name: 'v'} params {}
          search | {'vector': [1, 2], 'top': 3} | vector: [1, 2] limit: 3
          search | {'vector': {'vector': {'indices': [7], 'values': [1]}, 'name': 's'}, 'limit': 1} \
            | vector: 1 sparse_indices {data: 7} vector_name: 's' limit: 1
          recommend | {'positive': [1, [2]], 'limit': 1, 'strategy': 'best_score'} \
            | positive {num: 1} positive_vectors {dense {data: 2}} limit: 1 strategy: BestScore
          count | {'filter': {'must': {'is_null': true, 'key': 'a'}, 'should': [{}]}} \
            | filter {must {field {key: 'a' is_null: true}} should {filter {}}}
          count | {'filter': {'must': [{'range': {'lt': '1970-01-02', 'gt': null}, 'key': 'a'}]}} \
            | filter {must {field {key: 'a' datetime_range {lt {seconds: 86400}}}}}
          upsert | {'points': [{'id': 'a', 'vector': {'text': [1]}, 'payload': null}]} \
            | points {id {uuid: 'a'} vectors {vectors {vectors {key: 'text' value {dense {data: 1}}}}}}
          upsert | {'batch': {'payloads': [null], 'vectors': [[1]], 'ids': [1]}} \
            | points {id {num: 1} vectors {vector {dense {data: 1}}}}
          create | {'vectors': {'hnsw_config': {}, 'size': 2, 'distance': 'Dot'}, 'id_tracker': {}} \
            | vectors_config {params {hnsw_config {} size: 2 distance: Dot}}
          update | {'quantization_config': 'Disabled', 'optimizers_config': {'max_optimization_threads': 'auto'}} \
            | quantization_config {disabled {}} optimizers_config {max_optimization_threads {setting: Auto}}
          index | {'field_name': 'a', 'field_schema': {'stopwords': 'german', 'type': 'text'}} \
            | field_name: 'a' field_type: FieldTypeText \
              field_index_params {text_index_params {stopwords {languages: 'german'}}}
          """)
  void reads(String form, String json, String message) throws Exception {
    Message actual = read(form, json).build();
    Message.Builder expected = actual.newBuilderForType();
    TextFormat.merge(message, expected);
    assertThat(actual).isEqualTo(expected.build());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          query | {'limit': 1, 'limit': 2} | limit | duplicate field
          query | {'limit': -1} | limit | from 0 to 2^64 - 1 is required, not the number -1
          query | {'query': [1, 'a']} | query[1] | a number is required, not a string
          query | {'query': [1, 2, 3, 4, 5]} | query | 5 is over the limit of 4
          query | {'query': {'mmr': {}}} | query | one of nearest
          query | {'query': {'nearest': 1, 'fusion': 'rrf'}} | query | only one of
          query | {'query': {'fusion': 'best'}} | query.fusion | known are rrf, dbsf
          query | {'prefetch': [{'query': {'context': 1}}]} | prefetch[0].query.context | does not support
          query | {'query': {'nearest': {'image': 'a', 'model': 'b'}}} | query.nearest.image | does not support
          query | {'params': {'idf': {'corpus': {}}}} | params.idf | does not support
          search | {'vector': [1]} | "" | missing field `limit`
          count | {'filter': {'must': [{'key': 'a', 'macth': {}}]}} | filter.must[0].macth | unknown
          count | {'filter': {'must': [{'has_id': [1], 'key': 'a'}]}} | filter.must[0].key | unknown
          count | {'filter': {'must': [{'key': 'a', 'match': {'value': 1.5}}]}} \
            | filter.must[0].match.value | a whole number is required
          count | {'filter': {'must': [{'key': 'a', 'match': {'any': [1, 'b']}}]}} \
            | filter.must[0].match.any[1] | a whole number is required
          count | {'filter': {'must': [{'key': 'a', 'range': {'lt': 1, 'gt': '2020-01-01'}}]}} \
            | filter.must[0].range | all numbers or all times
          delete | {} | "" | one of points, filter is required
          delete | {'points': [1], 'filter': {}} | "" | only one of points, filter
          delete | {'points': [1, 2, 3, 4, 5]} | points | 5 is over the limit of 3
          upsert | {'points': [{'id': 1, 'vector': {}}, {'id': 2, 'vector': {}}, {'id': 3, 'vector': {}}, \
            {'id': 4, 'vector': {}}, {'id': 5}]} | points | 5 is over the limit of 3
          delete | {'points': [1.5]} | points[0] | not the number 1.5
          upsert | {'points': [{'vector': [1]}]} | points[0] | missing field `id`
          upsert | {'points': [{'id': 1, 'payload': {'a': 1e999}}]} | points[0].payload.a | does not fit
          upsert | {'points': [{'id': 1, 'payload': {'a': [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13]}}]} \
            | points[0].payload | max-metadata-bytes
          upsert | {'batch': {'ids': [1, 2], 'vectors': {'a': [[1]]}}} | "" | vectors.a has 1
          batch | {'operations': [{}]} | operations[0] | one of upsert, delete
          create | {'vectors': {'a': {'size': 2}}} | vectors.a | missing field `distance`
          upsert | {'points': [{'id': 1, 'payload': {}}]} | points[0] | missing field `vector`
          delete | {'filtre': {}} | "" | one of points, filter is required
          query | {'prefetch': {'filter': {'must': {'key': 'a', 'range': {'gd': 1}}}}} \
            | prefetch.filter.must.range.gd | unknown
          index | {'field_name': 'a', 'field_schema': {}} | field_schema | missing field `type`
          """)
  void refusesAndNamesThePlace(String form, String json, String place, String reason) {
    VecraftException e = catchThrowableOfType(VecraftException.class, () -> read(form, json));
    assertThat(e.reason()).contains(reason);
    assertThat(e.field().orElse("")).isEqualTo(place);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          query | {'limt': [{'a': 1}], 'limit': 2} | {'limit': 2} | limt
          query | {'query': {'x': 1, 'indices': [1], 'values': [2]}} \
            | {'query': {'indices': [1], 'values': [2]}} | query.x
          query | {'filter': {}, 'params': {'ef': 1}} | {'filter': {}, 'params': {}} | params.ef
          upsert | {'points': [{'id': 1, 'vector': [1], 'x': 1}, {'x': 'a', 'id': 2, 'vector': [1]}]} \
            | {'points': [{'id': 1, 'vector': [1]}, {'id': 2, 'vector': [1]}]} | points[0].x
          create | {'vectors': {'quantization': {}, 'size': 2, 'distance': 'Dot'}} \
            | {'vectors': {'size': 2, 'distance': 'Dot'}} | vectors.quantization
          index | {'field_name': 'a', 'field_schema': {'type': 'geo', 'lookup': true}} \
            | {'field_name': 'a', 'field_schema': {'type': 'geo'}} | field_schema.lookup
          """)
  void ignoresAnUnknownFieldWithOneWarning(String form, String json, String same, String place) {
    var places = new ArrayList<String>();
    Message actual = read(form, json, (field, _) -> places.add(field)).build();
    assertThat(actual).isEqualTo(read(form, same).build());
    assertThat(places).containsExactly(place);
  }

  @Test
  void refusesMoreValuesThanTheMemoryWouldHold() {
    String rows = "{'query': [" + "[],".repeat(Body.VALUES_MAX) + "[]]}";
    assertThatThrownBy(() -> read("query", rows)).hasMessageContaining("send smaller batches");
  }
}
