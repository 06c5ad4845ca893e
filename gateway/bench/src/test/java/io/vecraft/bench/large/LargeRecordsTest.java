package io.vecraft.bench.large;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.GeneratedEmbeddings;
import io.vecraft.bench.large.ExactNeighbours.Among;
import io.vecraft.index.vector.Metric;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class LargeRecordsTest {
  private static final int DIMENSION = 6;

  private record Sent(String id, int label, float[] vector) {}

  @Test
  void knowsTheCountAndTheNeighboursOfWhatItSends() throws IOException {
    var records = new LargeRecords(new GeneratedEmbeddings(DIMENSION, 1), 2_000);
    var sent = new ArrayList<Sent>();
    for (byte[] body :
        List.of(records.upsert(700, 1_300), records.smallUpsert(), records.upsert(0, 700))) {
      Harness.JSON.readTree(body).required("vectors").forEach(record -> sent.add(read(record)));
    }
    assertThat(sent).extracting(Sent::id).hasSize(2_001).doesNotHaveDuplicates();
    assertThat(records.expected(Among.ALL)).isEqualTo(2_001);
    assertThat(records.expected(Among.TENTH_DELETED)).isEqualTo(1_801);

    for (Among among : Among.values()) {
      for (int q = 0; q < 5; q++) {
        JsonNode search = Harness.JSON.readTree(records.search(among, q));
        float[] query = Harness.JSON.treeToValue(search.get("vector"), float[].class);
        List<Sent> nearest =
            sent.stream()
                .filter(one -> among.has(one.label()))
                .sorted(
                    Comparator.comparingDouble(
                        one -> DataSet.distance(Metric.COSINE, query, one.vector())))
                .toList();
        assertThat(records.correct(among, q, answer(nearest.subList(0, 10)))).isEqualTo(10);
        assertThat(records.correct(among, q, answer(nearest.subList(3, 13)))).isEqualTo(7);
      }
    }
  }

  private static Sent read(JsonNode record) {
    float[] vector = new float[DIMENSION];
    ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(record.get("vector").asText()));
    bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(vector);
    return new Sent(record.get("id").asText(), record.at("/metadata/label").asInt(), vector);
  }

  private static JsonNode answer(List<Sent> hits) {
    ObjectNode answer = Harness.JSON.createObjectNode();
    hits.forEach(hit -> answer.withArrayProperty("results").addObject().put("id", hit.id()));
    return answer;
  }
}
