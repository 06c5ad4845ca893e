package io.vecraft.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.proto.storage.ReplicaReport;
import io.vecraft.proto.storage.ReportResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageObserverTest {
  @ParameterizedTest
  @CsvSource({
    "false, false, false, true",
    "false, true,  false, false",
    "false, true,  true,  true",
    "true,  true,  false, true"
  })
  void aReplicaWithAnOverloadedGraphReplacesNoneWithout(
      boolean serves, boolean overloaded, boolean otherOverloaded, boolean caughtUp) {
    ReportResponse report = report(serves, overloaded);
    var linked = StorageObserver.linked(List.of(report, report(true, otherOverloaded)));
    assertThat(StorageObserver.replicas(report, 0, Map.of(), linked).values())
        .singleElement()
        .satisfies(replica -> assertThat(replica.caughtUp()).isEqualTo(caughtUp));
  }

  private static ReportResponse report(boolean serves, boolean overloaded) {
    return ReportResponse.newBuilder()
        .addReplicas(ReplicaReport.newBuilder().setServes(serves).setGraphOverloaded(overloaded))
        .build();
  }
}
