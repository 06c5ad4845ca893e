package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.DeclaredDatabase.edit;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.cluster.VecraftCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A separate cluster grows, becomes compact by a restore, and then proves its stop. */
@Tag("kubernetes")
@Tag("last_tier")
@ExtendWith(OneNode.Given.class)
class CompactRestoreTest {
  private static final String NAMESPACE = "converted";
  private static final String ARCHIVE = "  archive:\n";

  @Test
  void noWriteIsLost(OneNode node) throws Throwable {
    node.installOperator();
    ObjectStorePod.start(node);
    var database = new DeclaredDatabase(node, NAMESPACE);
    database.explaining(() -> convert(database, new DirectDelivery(node, NAMESPACE)));
  }

  private static void convert(DeclaredDatabase database, Delivery delivery) throws Exception {
    delivery.commit(database.manifests());
    delivery.awaitHealthy();
    database.write(0);
    String grown =
        edit(
            database.manifests(),
            "managed: {replicas: 1",
            "managed: {replicas: 3",
            "journal: {replicas: 1",
            "journal: {replicas: 3");
    delivery.commit(edit(grown, ARCHIVE, "  topology: Compact\n" + ARCHIVE));
    delivery.awaitHealthy();
    assertThat(database.await(VecraftCluster.class, "main", "Kept", "CannotShrink"))
        .contains("the roles stay separate");
    assertThat(database.call("GET", "/v1/cluster", "").path("journal_nodes")).hasSize(3);
    database.write(100);
    database.call("POST", "/v1/snapshots", "{\"name\":\"before-loss\"}");

    String compact =
        edit(
            grown,
            ARCHIVE,
            "  topology: Compact\n" + ARCHIVE,
            ", resources: {limits: {memory: 768Mi}}}\n  storage",
            "}\n  storage");
    database.lose();
    delivery.commit(compact);
    delivery.awaitHealthy();
    database.write(200);
    JsonNode records = database.records();
    assertThat(records).hasSize(300);

    delivery.commit(edit(compact, ARCHIVE, "  stopped: true\n" + ARCHIVE));
    database.await(VecraftCluster.class, "main", "Ready", "Stopped");
    database.await(VecraftCluster.class, "main", "ArchiveReady", "Archived");
    delivery.revert();
    delivery.awaitHealthy();
    assertThat(database.records()).isEqualTo(records);
    database.lose();
  }
}
