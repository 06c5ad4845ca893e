package io.vecraft.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Floats;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import io.vecraft.common.net.FreePorts;
import io.vecraft.proto.api.ScoredVector;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.SearchResponse;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The processor time of a search through Qdrant's API, compared with the same native search. */
public final class QdrantBench {
  private static final String NAME = "bench";
  private static final String NATIVE = "/v1/collections/" + NAME;
  private static final String QDRANT = "/collections/" + NAME;
  private static final int QUERIES = 500;
  private static final int EF = 64;
  private static final int BATCH = 500;

  private final MeasuredServer server;
  private final int qdrantPort;
  private final Mixture set;
  private final Rounds rounds;
  private List<String> firstHits = List.of();

  /** Reads the ids of an answer of gRPC. */
  @FunctionalInterface
  private interface Hits {
    List<String> of(byte[] answer) throws IOException;
  }

  private QdrantBench(MeasuredServer server, int qdrantPort, Mixture set, Rounds rounds) {
    this.server = server;
    this.qdrantPort = qdrantPort;
    this.set = set;
    this.rounds = rounds;
  }

  /**
   * Measures and shows the result.
   *
   * @param work where the server's data is meanwhile
   */
  public static ObjectNode run(RoundsPlan plan, Path work, ReportOutput screen) throws IOException {
    Report report = new Report(screen);
    report.root().set("machine", Report.JSON.valueToTree(Machine.describe()));
    report.root().set("plan", Report.JSON.valueToTree(plan));
    screen.line("Machine: " + report.root().get("machine"));
    Mixture set = Mixture.of(plan.dimension(), plan.vectors(), QUERIES, plan.seed());
    int port = FreePorts.next();
    var flags = new ArrayList<>(MeasuredServer.WITHOUT_CACHE);
    flags.addAll(List.of("--qdrant-port", Integer.toString(port)));
    Path scratch = Files.createTempDirectory(Files.createDirectories(work), "qdrant-");
    try (MeasuredServer server = MeasuredServer.start(scratch.resolve("data"), true, flags)) {
      MeasuredServer.pinDriver(true);
      var rounds = new Rounds(plan, report);
      var bench = new QdrantBench(server, port, set, rounds);
      screen.working("loading %,d vectors".formatted(plan.vectors()));
      bench.load(plan);
      bench.addRest();
      bench.addGrpc();
      rounds.run();
      rounds.show("qdrant");
    } finally {
      MeasuredServer.pinDriver(false);
      WorkDirectory.delete(scratch);
    }
    report.root().set("load_average_at_end", Report.JSON.valueToTree(Machine.loadAverage()));
    return report.root();
  }

  private void load(RoundsPlan plan) {
    try (var qdrant = new SetupCalls(qdrantPort);
        var own = new SetupCalls(server.port())) {
      qdrant.put(
          QDRANT,
          "{\"vectors\":{\"size\":%d,\"distance\":\"Cosine\"}}".formatted(plan.dimension()));
      for (int from = 0; from < plan.vectors(); from += BATCH) {
        ObjectNode body = Report.JSON.createObjectNode();
        ArrayNode points = body.putArray("points");
        for (int id = from; id < Math.min(plan.vectors(), from + BATCH); id++) {
          ObjectNode point = points.addObject().put("id", id).putPOJO("vector", set.base()[id]);
          ObjectNode payload = point.putObject("payload").put("title", "Document number " + id);
          payload.put("year", 2000 + id % 25).putArray("tags").add("tag" + id % 7).add("all");
        }
        qdrant.put(QDRANT + "/points?wait=true", body.toString());
      }
      Await.until(() -> ServerPart.unlinked(own.get(NATIVE)) == 0, "the graph");
    }
  }

  private void addRest() throws IOException {
    String own = "{\"vector\":%%s,\"k\":%d,\"ef\":%d,\"include\":[%s]}";
    String query = "{\"query\":{\"nearest\":%s}";
    String rest = ",\"limit\":%d,\"params\":{\"hnsw_ef\":%d},\"with_payload\":%b}";
    String payloads = rest.formatted(DataSet.K, EF, true);
    String base = "native REST";
    String metadata = own.formatted(DataSet.K, EF, "\"metadata\"");
    rest(base, base, NATIVE + "/search", metadata);
    rest("native REST, again", base, NATIVE + "/search", metadata);
    rest("Qdrant REST query", base, QDRANT + "/points/query", query + payloads);
    rest("Qdrant REST search", base, QDRANT + "/points/search", "{\"vector\":%s" + payloads);
    base = "native REST, ids only";
    rest(base, base, NATIVE + "/search", own.formatted(DataSet.K, EF, ""));
    String ids = query + rest.formatted(DataSet.K, EF, false);
    rest("Qdrant REST query, ids only", base, QDRANT + "/points/query", ids);
  }

  /**
   * Adds a case of REST.
   *
   * @param body with %s for the vector
   */
  private void rest(String name, String base, String path, String body) throws IOException {
    int port = path.startsWith(NATIVE) ? server.port() : qdrantPort;
    byte[][] requests =
        requests(query ->
            RestConnection.post(
                path, body.replace("%s", JsonVectors.varied(query)).getBytes(ISO_8859_1)));
    try (var connection = new RestConnection(port, 0, requests)) {
      connection.send(requests[0]);
      checkHits(name, Report.JSON.readTree(connection.lastBody()).findValuesAsText("id"));
    }
    add(name, base, () -> new RestConnection(port, 0, requests));
  }

  private void addGrpc() throws IOException {
    String base = "native gRPC";
    var params = Points.SearchParams.newBuilder().setHnswEf(EF);
    var payloads = Points.WithPayloadSelector.newBuilder().setEnable(true);
    grpc(
        base,
        VectorSearchServiceGrpc.getSearchMethod(),
        vector ->
            SearchRequest.newBuilder()
                .setCollection(NAME)
                .addAllVector(vector)
                .setK(DataSet.K)
                .setEf(EF)
                .build(),
        answer ->
            SearchResponse.parseFrom(answer).getResultsList().stream()
                .map(ScoredVector::getId)
                .toList());
    grpc(
        "Qdrant gRPC Query",
        PointsGrpc.getQueryMethod(),
        vector -> {
          var query = Points.QueryPoints.newBuilder().setCollectionName(NAME).setLimit(DataSet.K);
          query.getQueryBuilder().getNearestBuilder().getDenseBuilder().addAllData(vector);
          return query.setParams(params).setWithPayload(payloads).build();
        },
        answer -> ids(Points.QueryResponse.parseFrom(answer).getResultList()));
    grpc(
        "Qdrant gRPC Search",
        PointsGrpc.getSearchMethod(),
        vector ->
            Points.SearchPoints.newBuilder()
                .setCollectionName(NAME)
                .addAllVector(vector)
                .setLimit(DataSet.K)
                .setParams(params)
                .setWithPayload(payloads)
                .build(),
        answer -> ids(Points.SearchResponse.parseFrom(answer).getResultList()));
  }

  private static List<String> ids(List<Points.ScoredPoint> hits) {
    return hits.stream().map(hit -> Long.toString(hit.getId().getNum())).toList();
  }

  private <R extends Message> void grpc(
      String name, MethodDescriptor<R, ?> method, Function<List<Float>, R> request, Hits hits)
      throws IOException {
    int port = PointsGrpc.SERVICE_NAME.equals(method.getServiceName()) ? qdrantPort : server.port();
    byte[][] requests = requests(query -> request.apply(Floats.asList(query)).toByteArray());
    try (var connection = new GrpcConnection(port, method, requests)) {
      connection.ask(0);
      checkHits(name, hits.of(connection.lastBytes()));
    }
    add(name, "native gRPC", () -> new GrpcConnection(port, method, requests));
  }

  private byte[][] requests(Function<float[], byte[]> request) {
    return Arrays.stream(set.queries()).map(request).toArray(byte[][]::new);
  }

  /** The figures count only if all cases do the same search. */
  private void checkHits(String name, List<String> hits) {
    if (firstHits.isEmpty()) {
      firstHits = hits;
    }
    if (hits.size() != DataSet.K || !hits.equals(firstHits)) {
      throw new IllegalStateException("%s finds %s, not %s".formatted(name, hits, firstHits));
    }
  }

  private void add(String name, String base, Supplier<ClosedLoop.Connection> connections) {
    rounds.add(
        name,
        base,
        () -> {
          try (ClosedLoop.Connection connection = connections.get()) {
            search(connection, Rounds.FIRST_SEARCHES);
            ProcessorClock.Time before = ProcessorClock.read(server);
            search(connection, Rounds.SEARCHES);
            return ProcessorClock.read(server).since(before);
          }
        });
  }

  private static void search(ClosedLoop.Connection connection, int count) {
    try {
      for (int i = 0; i < count; i++) {
        connection.ask(i % QUERIES);
      }
    } catch (Exception e) {
      throw new IllegalStateException("a search of the measurement failed", e);
    }
  }
}
