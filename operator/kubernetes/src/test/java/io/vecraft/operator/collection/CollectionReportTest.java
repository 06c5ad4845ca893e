package io.vecraft.operator.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.engine.GatewayException;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollectionReportTest {
  private static final String RESOURCE =
      """
      apiVersion: vecraft.io/v1alpha1
      kind: Collection
      metadata: {name: notes, generation: 1}
      spec: {cluster: main, vector: {dimension: 2}}
      """;

  @ParameterizedTest
  @CsvSource({
    "429, WritesRefused, true",
    "400, Refused, true",
    "503, Unreachable, false",
    "0, Unreachable, false"
  })
  void aFailedCallIsReportedWithItsCause(int status, String reason, boolean reachable) {
    Collection resource = new KubernetesSerialization().unmarshal(RESOURCE, Collection.class);
    var report = new CollectionReport(resource, Clock.systemUTC());

    report.failed(new GatewayException(status, "the cause"));

    ConditionState ready = report.status().condition("Ready").orElseThrow();
    assertThat(ready.holds()).isFalse();
    assertThat(ready.reason()).isEqualTo(reason);
    assertThat(ready.message()).endsWith("the cause");
    assertThat(report.status().condition("Reachable").orElseThrow().holds()).isEqualTo(reachable);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"records": 3}                                     | Embedding | 3
          {"records": 3, "error": "no key"}                  | Failing   | 3; no key
          {"records": 3, "error": "no key", "blocked": true} | Blocked   | 3; no key
          """)
  void waitingRecordsHaveACondition(String pending, String reason, String end) throws IOException {
    Collection resource = new KubernetesSerialization().unmarshal(RESOURCE, Collection.class);
    var report = new CollectionReport(resource, Clock.systemUTC());
    String description = "{\"shard_states\": [{\"replicas\": [{}]}], \"vectors_pending\": %s}";

    report.applied(Optional.of(new ObjectMapper().readTree(description.formatted(pending))));

    ConditionState waiting = report.status().condition("VectorsPending").orElseThrow();
    assertThat(waiting.reason()).isEqualTo(reason);
    assertThat(waiting.message()).endsWith(end);
    assertThat(report.status().condition("Ready").orElseThrow().holds()).isTrue();
  }
}
