package io.vecraft.operator.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.crd.cluster.StorageSpec;
import io.vecraft.crd.cluster.VolumeSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageGrowthTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          without a maximum nothing is added      | 2 |   | 2 | 90 90    | 2
          without a maximum the set shrinks       | 2 |   | 3 | 90 90 90 | 2
          a new set                               | 2 | 4 | 0 | ?        | 2
          at the bound                            | 2 | 4 | 2 | 70 70    | 2
          above the bound                         | 2 | 4 | 2 | 70 71    | 3
          one full node is relieved by moves      | 2 | 4 | 2 | 90 10    | 2
          the report lacks the newest node        | 2 | 4 | 3 | 90 90    | 3
          a node of an earlier release            | 2 | 4 | 2 | 99 ?     | 2
          at the maximum                          | 2 | 3 | 3 | 90 90 90 | 3
          added nodes stay                        | 2 | 4 | 3 | 1 1 1    | 3
          a lower maximum removes nodes           | 1 | 2 | 3 | 1 1 1    | 2
          """)
  void nodesFollowTheirFill(
      String what, int replicas, Integer max, int there, String percents, int wanted) {
    ObjectNode cluster = new ObjectMapper().createObjectNode();
    var nodes = cluster.putArray("nodes");
    for (String percent : percents.split(" ", -1)) {
      ObjectNode node = nodes.addObject();
      node.put("name", "main-storage-" + (nodes.size() - 1));
      if (!percent.equals("?")) {
        node.put("percent_full", Integer.parseInt(percent));
      }
    }
    nodes.addObject().put("name", "main-storage-docs-0").put("percent_full", 99);
    var spec = new StorageSpec(replicas, VolumeSpec.DEFAULT, null, null, max);

    assertThat(StorageGrowth.of(cluster).wanted(spec, "main-storage", there))
        .as(what)
        .isEqualTo(wanted);
  }
}
