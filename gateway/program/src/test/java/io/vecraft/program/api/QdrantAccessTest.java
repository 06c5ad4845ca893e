package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.CollectionsGrpc;
import io.qdrant.client.grpc.PointsGrpc;
import io.qdrant.client.grpc.QdrantGrpc;
import io.qdrant.client.grpc.SnapshotsGrpc;
import io.vecraft.edge.Face;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Scope;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.api.AccessMatrix.Caller;
import io.vecraft.program.api.AccessMatrix.Outcome;
import io.vecraft.program.api.AccessMatrix.Target;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.qdrant.Qdrant;
import io.vecraft.qdrant.grpc.QdrantServices;
import io.vecraft.qdrant.rest.QdrantRest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Keys and grants in every method and route of Qdrant's API. */
class QdrantAccessTest {
  private static final String FIRST = "collection_name: 'first' ";
  private static final String ID = "{points {ids {uuid: 'a'}}}";
  private static final String ALL = "{filter {}}";
  private static final String POINT =
      "points {id {num: 1} vectors {vector {dense {data: [1, 2]}}}}";
  private static final String BY_ID = "'points':['a']";
  private static final String NEAR = "'vector':[1,2],'limit':1";
  private static final String LIKE = "'positive':['a'],'limit':1";
  private static final String GROUPS = ",'group_by':'g','group_size':1";

  /** Valid messages, one for each form, of the methods that need more than the collection. */
  private static final Map<String, List<String>> MESSAGES =
      Map.ofEntries(
          forms("Points/Upsert", POINT, POINT + " update_filter {must {is_null {key: 'k'}}}"),
          forms("Points/Delete", "points " + ID, "points " + ALL),
          forms("Points/SetPayload", "points_selector " + ID, "points_selector " + ALL),
          forms("Points/OverwritePayload", "points_selector " + ID),
          forms("Points/DeletePayload", "keys: 'k' points_selector " + ID),
          forms("Points/ClearPayload", "points " + ID),
          forms("Points/UpdateVectors", POINT),
          forms("Points/DeleteVectors", "vectors {names: ''} points_selector " + ID),
          forms("Points/UpdateBatch", "operations {upsert {" + POINT + "}}"),
          forms("Points/Search", "vector: [1, 2] limit: 1"),
          forms("Points/CreateFieldIndex", "field_name: 'k' field_type: FieldTypeKeyword"),
          forms("Collections/Create", "vectors_config {params {size: 2 distance: Cosine}}"));

  private static final Map<String, List<String>> BODIES =
      Map.ofEntries(
          forms("PUT ", "'vectors':{'size':2,'distance':'Cosine'}"),
          forms("PUT /index", "'field_name':'k','field_schema':'keyword'"),
          forms("PUT /vectors/{name}", "'sparse':{}"),
          forms("PUT /points", "'points':[{'id':1,'vector':[1,2]}]"),
          forms("POST /points", "'ids':['a']"),
          forms("POST /points/delete", BY_ID, "'filter':{}"),
          forms("POST /points/payload", "'payload':{}," + BY_ID, "'payload':{},'filter':{}"),
          forms("PUT /points/payload", "'payload':{}," + BY_ID),
          forms("POST /points/payload/delete", "'keys':['k']," + BY_ID),
          forms("POST /points/payload/clear", BY_ID),
          forms("PUT /points/vectors", "'points':[{'id':1,'vector':[1,2]}]"),
          forms("POST /points/vectors/delete", "'vector':['']," + BY_ID),
          forms(
              "POST /points/batch",
              "'operations':[{'upsert':{'points':[{'id':1,'vector':[1,2]}]}}]"),
          forms("POST /facet", "'key':'k'"),
          forms("POST /points/search", NEAR),
          forms("POST /points/search/batch", "'searches':[{" + NEAR + "}]"),
          forms("POST /points/search/groups", NEAR + GROUPS),
          forms("POST /points/recommend", LIKE),
          forms("POST /points/recommend/batch", "'searches':[{" + LIKE + "}]"),
          forms("POST /points/recommend/groups", LIKE + GROUPS),
          forms("POST /points/query/batch", "'searches':[{}]"),
          forms("POST /points/query/groups", "'group_by':'g'"),
          forms(
              "POST /collections/aliases",
              "'actions':[{'create_alias':{'alias_name':'first','collection_name':'second'}}]"));

  private final Face.Context unserved =
      new Face.Context(
          GatewayConfig.builder().build(),
          AccessMatrix.withoutEngine(),
          Executors.newVirtualThreadPerTaskExecutor(),
          () -> false);

  @TempDir Path directory;

  /** One request, and how it is sent. */
  private record Case(Endpoint endpoint, String name, Caller caller) {}

  private static Map.Entry<String, List<String>> forms(String call, String... forms) {
    return Map.entry(call, List.of(forms));
  }

  @Test
  void everyMethodAndRouteServesExactlyTheKeysThatItDeclares() throws IOException {
    try (Standalone server =
        Standalone.start(
            StandaloneConfig.builder(directory)
                .port(0)
                .qdrantPorts(List.of(0))
                .requireKeys(true)
                .limits(Limits.defaults().with(AccessMatrix.LIMITS))
                .build())) {
      var matrix =
          new AccessMatrix(server.port(), Files.readString(directory.resolve("admin.key")).strip());
      int port = server.qdrantPorts().getFirst();
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
      try {
        // What is filtered comes first, since other calls drop the collections.
        assertAll(
            Stream.concat(methods(channel).stream(), routes(new RawHttp(port)).stream())
                .sorted(Comparator.comparing(c -> c.endpoint().scope() != Scope.VISIBLE))
                .<Executable>map(c -> () -> verify(matrix, c)));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void verify(AccessMatrix matrix, Case tried) {
    Caller caller = tried.caller();
    if (tried.endpoint() == Endpoint.LIST_ALIASES) {
      // The aliases of one collection show only that one, so both are asked for.
      caller =
          (key, target) -> {
            Outcome first = tried.caller().send(key, target);
            Outcome second = tried.caller().send(key, new Target("second", target.tenant()));
            return new Outcome(first.status(), first.text() + second.text());
          };
    }
    // The matrix knows a write by filter by this word.
    matrix.verify(tried.endpoint(), tried.name().replace("filter", "filters"), caller);
  }

  private List<Case> methods(Channel channel) {
    Map<String, Endpoint> declared =
        QdrantServices.of(new Qdrant(unserved.services()), unserved).endpoints();
    List<MethodDescriptor<?, ?>> published =
        Stream.of(
                QdrantGrpc.getServiceDescriptor(),
                PointsGrpc.getServiceDescriptor(),
                CollectionsGrpc.getServiceDescriptor(),
                SnapshotsGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .toList();
    assertThat(published.stream().map(MethodDescriptor::getFullMethodName))
        .containsExactlyInAnyOrderElementsOf(declared.keySet());
    assertThat(declared.keySet().stream().filter(name -> declared.get(name).isPublic()))
        .containsExactly("qdrant.Qdrant/HealthCheck");
    var cases = new ArrayList<Case>();
    published.forEach(
        method -> add(cases, channel, method, declared.get(method.getFullMethodName())));
    return cases;
  }

  private static <Q> void add(
      List<Case> cases, Channel channel, MethodDescriptor<Q, ?> method, Endpoint endpoint) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
    var prototype = (Message) marshaller.getMessagePrototype();
    String name = method.getFullMethodName().substring("qdrant.".length());
    String base =
        switch (name) {
          case "Collections/UpdateAliases" ->
              "actions {create_alias {alias_name: 'first' collection_name: 'second'}}";
          case "Snapshots/DeleteFull" -> "snapshot_name: 'a'";
          default ->
              prototype.getDescriptorForType().findFieldByName("collection_name") == null
                  ? ""
                  : FIRST;
        };
    for (String form : MESSAGES.getOrDefault(name, List.of(""))) {
      String text = base + form;
      Caller caller =
          (key, target) -> {
            Channel keyed =
                key.map(k -> GrpcAccessTest.with(channel, "api-key", k)).orElse(channel);
            return GrpcAccessTest.firstAnswer(
                target.tenant().map(t -> GrpcAccessTest.with(keyed, "x-tenant", t)).orElse(keyed),
                method,
                marshaller
                    .getMessageClass()
                    .cast(GrpcAccessTest.parse(target.in(text), prototype)));
          };
      cases.add(new Case(endpoint, name + " " + text, caller));
    }
  }

  private List<Case> routes(RawHttp http) {
    Map<String, Endpoint> declared =
        QdrantRest.build(new Qdrant(unserved.services()), unserved, false).endpoints();
    assertThat(declared.keySet().stream().map(QdrantAccessTest::below))
        .containsAll(BODIES.keySet());
    assertThat(declared.keySet().stream().filter(route -> declared.get(route).isPublic()))
        .containsExactlyInAnyOrder(
            "GET /", "GET /healthz", "GET /livez", "GET /readyz", "GET /metrics");
    var cases = new ArrayList<Case>();
    declared.forEach((route, endpoint) -> {
      String method = route.split(" ")[0];
      String path =
          route.split(" ")[1].replace("{collection}", "first").replaceAll("\\{\\w+}", "a");
      for (String form : BODIES.getOrDefault(below(route), List.of(""))) {
        String body = method.startsWith("P") ? "{" + form.replace('\'', '"') + "}" : "";
        Caller caller =
            (key, target) ->
                outcome(
                    http.send(
                        method,
                        target.in(path),
                        target.in(body),
                        key.map("api-key: "::concat).orElse("X-A: b"),
                        target.tenant().map("X-Tenant: "::concat).orElse("X-B: c")));
        cases.add(new Case(endpoint, String.join(" ", method, path, body), caller));
      }
    });
    return cases;
  }

  private static String below(String route) {
    return route.replace("/collections/{collection}", "");
  }

  private static Outcome outcome(RawHttp.Response answer) {
    return new Outcome(
        answer.status(),
        answer.status() == 200
            ? answer.text()
            : ErrorAnswers.json(answer).path("status").path("error").asText());
  }
}
