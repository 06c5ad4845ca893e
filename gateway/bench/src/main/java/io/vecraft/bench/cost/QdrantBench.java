package io.vecraft.bench.cost;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Floats;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import io.vecraft.bench.Harness;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.Connection;
import io.vecraft.bench.driver.GrpcConnection;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import io.vecraft.bench.driver.Rounds;
import io.vecraft.common.net.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The processor time of a search through Qdrant's API, compared with the same native search. */
public final class QdrantBench {
  private static final String QDRANT = "/collections/" + Requests.NAME;
  private static final String NATIVE_GRPC = "native gRPC";
  private static final int EF = 64;

  private final MeasuredServer server;
  private final int qdrantPort;
  private final Mixture set;
  private final Rounds rounds;
  private List<String> firstHits = List.of();

  private QdrantBench(MeasuredServer server, int qdrantPort, Mixture set, Rounds rounds) {
    this.server = server;
    this.qdrantPort = qdrantPort;
    this.set = set;
    this.rounds = rounds;
  }

  public static void run(Harness harness, Rounds.Plan plan) throws IOException {
    int port = FreePorts.next();
    String[] flags = {MeasuredServer.WITHOUT_CACHE, "--qdrant-port=" + port};
    try (var server = MeasuredServer.start(harness, "data", true, flags)) {
      var rounds = new Rounds(harness, plan, server, Duration.ZERO);
      var bench = new QdrantBench(server, port, plan.generate(), rounds);
      harness.progress("loading %,d vectors", plan.vectors());
      bench.load(plan);
      bench.addRest();
      bench.addGrpc();
      rounds.run();
      rounds.show("qdrant");
    }
  }

  private void load(Rounds.Plan plan) {
    try (var qdrant = new Api(qdrantPort)) {
      String definition = "{\"vectors\":{\"size\":%d,\"distance\":\"Cosine\"}}";
      qdrant.call("PUT", QDRANT, definition.formatted(plan.dimension()));
      for (int from = 0; from < plan.vectors(); from += Api.BATCH) {
        ObjectNode body = Harness.JSON.createObjectNode();
        ArrayNode points = body.putArray("points");
        for (int id = from; id < Math.min(plan.vectors(), from + Api.BATCH); id++) {
          ObjectNode point = points.addObject().put("id", id).putPOJO("vector", set.base()[id]);
          ObjectNode payload = point.putObject("payload").put("title", "Document number " + id);
          payload.put("year", 2000 + id % 25).putArray("tags").add("tag" + id % 7).add("all");
        }
        qdrant.call("PUT", QDRANT + "/points?wait=true", body.toString());
      }
    }
    server.api().awaitGraph();
  }

  private void addRest() {
    String own = "{\"vector\":%%s,\"k\":%d,\"ef\":%d,\"include\":[%s]}";
    String query = "{\"query\":{\"nearest\":%s}";
    String rest = ",\"limit\":%d,\"params\":{\"hnsw_ef\":%d},\"with_payload\":%b}";
    String payloads = rest.formatted(DataSet.K, EF, true);
    String base = "native REST";
    String metadata = own.formatted(DataSet.K, EF, "\"metadata\"");
    rest(base, base, Requests.SEARCH, metadata);
    rest("native REST, again", base, Requests.SEARCH, metadata);
    rest("Qdrant REST query", base, QDRANT + "/points/query", query + payloads);
    rest("Qdrant REST search", base, QDRANT + "/points/search", "{\"vector\":%s" + payloads);
    base = "native REST, ids only";
    rest(base, base, Requests.SEARCH, own.formatted(DataSet.K, EF, ""));
    String ids = query + rest.formatted(DataSet.K, EF, false);
    rest("Qdrant REST query, ids only", base, QDRANT + "/points/query", ids);
  }

  /** Adds a case whose body has %s in place of the vector. */
  private void rest(String name, String base, String path, String body) {
    int port = path.startsWith(QDRANT) ? qdrantPort : server.port();
    List<byte[]> requests =
        Stream.of(set.queries())
            .map(query -> Requests.post(path, body.replace("%s", Requests.vector(query))))
            .toList();
    add(name, base, () -> new RestConnection(port, 0, requests));
  }

  private void addGrpc() {
    add(NATIVE_GRPC, NATIVE_GRPC, GrpcConnection.searches(server.port(), set.queries(), EF));
    var params = Points.SearchParams.newBuilder().setHnswEf(EF);
    var payloads = Points.WithPayloadSelector.newBuilder().setEnable(true);
    var query = Points.QueryPoints.newBuilder().setCollectionName(Requests.NAME);
    query.setLimit(DataSet.K).setParams(params).setWithPayload(payloads);
    grpc(
        PointsGrpc.getQueryMethod(),
        vector -> {
          query.getQueryBuilder().getNearestBuilder().getDenseBuilder().clear().addAllData(vector);
          return query.build();
        },
        answer -> ids(Points.QueryResponse.parseFrom(answer).getResultList()));
    var search = Points.SearchPoints.newBuilder().setCollectionName(Requests.NAME);
    search.setLimit(DataSet.K).setParams(params).setWithPayload(payloads);
    grpc(
        PointsGrpc.getSearchMethod(),
        vector -> search.clearVector().addAllVector(vector).build(),
        answer -> ids(Points.SearchResponse.parseFrom(answer).getResultList()));
  }

  private static List<String> ids(List<Points.ScoredPoint> hits) {
    return hits.stream().map(hit -> Long.toString(hit.getId().getNum())).toList();
  }

  private <R extends Message> void grpc(
      MethodDescriptor<R, ?> method, Function<List<Float>, R> request, GrpcConnection.Ids ids) {
    List<byte[]> requests =
        Stream.of(set.queries()).map(q -> request.apply(Floats.asList(q)).toByteArray()).toList();
    String name = "Qdrant gRPC " + method.getBareMethodName();
    add(name, NATIVE_GRPC, () -> new GrpcConnection(qdrantPort, method, requests, ids));
  }

  /** The figures count only if all cases do the same search. */
  private void add(String name, String base, Supplier<Connection> connect) {
    try (Connection connection = connect.get()) {
      connection.ask(0);
      List<String> hits = connection.lastIds();
      firstHits = firstHits.isEmpty() ? hits : firstHits;
      if (hits.size() != DataSet.K || !hits.equals(firstHits)) {
        throw new IllegalStateException("%s finds %s, not %s".formatted(name, hits, firstHits));
      }
    }
    rounds.add(name, base, connect);
  }
}
