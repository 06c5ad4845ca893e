package io.vecraft.operator.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.engine.GatewayException;
import java.time.Clock;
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
}
