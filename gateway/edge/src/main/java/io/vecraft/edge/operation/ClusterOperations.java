package io.vecraft.edge.operation;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.DrainBody;
import io.vecraft.edge.body.JournalBody;
import io.vecraft.edge.body.PartitionBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.response.ClusterResponses;
import io.vecraft.edge.response.HealthResponses;
import io.vecraft.edge.response.JournalResponses;
import io.vecraft.journal.catalog.Catalog;
import java.util.List;

/** The cluster, its nodes and the partitions of its journal. */
final class ClusterOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "PUT /v1/journal",
                  Endpoint.GROW_JOURNAL,
                  "growJournal",
                  "Let there be so many data partitions; they never become fewer")
              .takes(() -> JournalBody.Parts.TABLE)
              .returns(
                  200,
                  () -> JournalResponses.GROWN,
                  a -> {
                    long stamp =
                        a.services()
                            .lineage()
                            .journals()
                            .grow(
                                a.call(),
                                a.body((b, json) -> new JournalBody(b).dataPartitions(json)));
                    return a.written(catalog(a), stamp);
                  }),
          new Operation(
                  "GET /v1/journal",
                  Endpoint.LIST_PARTITIONS,
                  "journal",
                  "The partitions of the journal")
              .returns(
                  200,
                  () -> JournalResponses.PARTITIONS,
                  a ->
                      new JournalResponses.Partitions(
                          a.services().lineage().journals().status(a.call()), catalog(a))),
          new Operation(
                  "PUT /v1/journal/{partition}",
                  Endpoint.PLACE_PARTITION,
                  "placePartition",
                  "Let a partition of the journal have its replicas in a pool of journal nodes")
              .takes(() -> PartitionBody.Parts.TABLE)
              .returns(
                  200,
                  () -> JournalResponses.PLACED,
                  a -> {
                    int partition = Checks.partition(a.path(0, "partition"));
                    long stamp =
                        a.services()
                            .lineage()
                            .journals()
                            .move(
                                a.call(),
                                partition,
                                a.body((b, json) -> new PartitionBody(b).params(json)));
                    return a.written(new JournalResponses.Place(partition, catalog(a)), stamp);
                  }),
          new Operation(
                  "GET /v1/cluster",
                  Endpoint.GET_CLUSTER,
                  "cluster",
                  "Nodes, clocks, replicas and lag")
              .returns(
                  200,
                  () -> ClusterResponses.CLUSTER,
                  a ->
                      new ClusterResponses.State(
                          a.services().admin().cluster().describe(a.call()), catalog(a))),
          new Operation(
                  "GET /v1/health",
                  Endpoint.GET_HEALTH,
                  "health",
                  "What is wrong, and whether each node may stop")
              .returns(
                  200,
                  () -> HealthResponses.REPORT,
                  a -> a.services().admin().cluster().health(a.call())),
          new Operation(
                  "PUT /v1/nodes/{node}/drain",
                  Endpoint.DRAIN_NODE,
                  "drainNode",
                  "Let a node leave: what it has is made elsewhere, then taken from it")
              .takes(() -> DrainBody.Parts.TABLE)
              .returns(
                  200,
                  () -> ClusterResponses.DRAIN,
                  a ->
                      a.written(
                          new ClusterResponses.Drain(node(a), /* leaving= */ true),
                          a.services()
                              .admin()
                              .nodes()
                              .leave(
                                  a.call(),
                                  node(a),
                                  a.body((b, json) -> new DrainBody(b).force(json))))),
          new Operation(
                  "DELETE /v1/nodes/{node}/drain",
                  Endpoint.KEEP_NODE,
                  "keepNode",
                  "Let a node stay after all")
              .returns(
                  200,
                  () -> ClusterResponses.DRAIN,
                  a ->
                      a.written(
                          new ClusterResponses.Drain(node(a), /* leaving= */ false),
                          a.services().admin().nodes().stay(a.call(), node(a)))));

  private ClusterOperations() {}

  private static Catalog catalog(Arguments a) {
    return a.services().catalog().get();
  }

  private static String node(Arguments a) {
    return a.path(0, "node");
  }
}
