package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Scope;
import io.vecraft.edge.grpc.GrpcInterface;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.LineageServiceGrpc;
import io.vecraft.proto.api.MetaServiceGrpc;
import io.vecraft.proto.api.TailRequest;
import io.vecraft.proto.api.WatchCatalogRequest;
import io.vecraft.proto.api.WatchClusterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Keys and grants in the methods and streams of gRPC. */
class GrpcAccessTest {
  private static final String VECTORS = "/v1/collections/x/vectors";
  private static final String RECORD = "{\"vectors\":[{\"id\":\"%s\",\"vector\":[1,2]}]}";

  private static final String FIRST = "collection: 'first' ";

  /**
   * Valid requests, one for each form, of the methods that need more than the collection in their
   * field {@code collection}.
   */
  private static final Map<String, List<String>> REQUESTS =
      Map.ofEntries(
          requests("Search", FIRST + "vector: [1, 2]"),
          requests("SearchMany", "search {" + FIRST + "} vectors: 'AAAABBBB'"),
          requests("Query", FIRST + "queries {}"),
          requests("Evaluate", FIRST),
          requests("Analyze", FIRST + "text: 'a'"),
          requests("Insert", FIRST + "record {vector: [1, 2]}"),
          requests("Upsert", FIRST + "records {vector: [1, 2]}"),
          requests("Get", FIRST + "ids: 'a'"),
          requests("Patch", FIRST + "id: 'a' metadata_json: '{}'"),
          requests("Delete", FIRST + "id: 'a'"),
          requests("DeleteMany", FIRST + "ids: 'a'", FIRST + "all: true"),
          requests("WriteBatch", FIRST + "operations {patch {id: 'a'}}"),
          requests("History", FIRST + "id: 'a'"),
          requests("Erase", FIRST + "ids: 'erased'"),
          requests("PreviewErasure", FIRST + "ids: 'a'"),
          requests("DeleteTenant", FIRST + "tenant: 'a'"),
          requests(
              "Commit",
              "operations {collection: 'first' delete {id: 'a'}}"
                  + " operations {collection: 'second' delete {id: 'a'}}"),
          requests("CreateCollection", "name: 'first' dimension: 2"),
          requests("AlterCollection", "name: 'first' time_travel_window_s: 60"),
          requests("GetCollection", "name: 'first'"),
          requests("DropCollection", "name: 'first'"),
          requests("CompactCollection", "name: 'first'"),
          requests("PatchMany", FIRST + "all: true metadata_json: '{}'"),
          requests("ChangeAliases", "actions { set: 'first' collection: 'second' }"),
          requests("CheckAccess", FIRST + "operation: 'Search'"),
          requests("SwapCollections", "a: 'first' b: 'second'"),
          requests("GetOperation", "request_id: 'both'"),
          requests("Tail", "from: 1", FIRST + "from: 1"),
          requests("CreateKey", "name: 'k' grants: 'admin'"),
          requests("ApplyAccess", "document {}"),
          requests("GetSnapshot", "name: 'a'"),
          requests("DeleteSnapshot", "name: 'a'"),
          requests("ServerReflectionInfo", "list_services: ''"));

  @TempDir Path directory;

  private static Map.Entry<String, List<String>> requests(String method, String... requests) {
    return Map.entry(method, List.of(requests));
  }

  @Test
  void everyMethodServesExactlyTheKeysThatItDeclares() throws IOException {
    var methods = new TreeMap<String, MethodDescriptor<?, ?>>();
    GrpcInterface.build(AccessMatrix.withoutEngine(), Runnable::run, () -> false)
        .service()
        .methods()
        .forEach((name, method) -> methods.put(name, method.getMethodDescriptor()));
    assertThat(Stream.of(Endpoint.values()).flatMap(row -> row.grpcMethods().stream()))
        .as("the methods that Endpoint declares")
        .containsExactlyInAnyOrderElementsOf(methods.keySet());
    try (Standalone server =
        Standalone.start(
            StandaloneConfig.builder(directory)
                .port(0)
                .requireKeys(true)
                .limits(Limits.defaults().with(AccessMatrix.LIMITS))
                .build())) {
      var matrix =
          new AccessMatrix(server.port(), Files.readString(directory.resolve("admin.key")).strip());
      ManagedChannel channel = channel(server);
      try {
        // What is filtered comes first, since other calls drop and swap the collections.
        assertAll(
            methods.values().stream()
                .sorted(Comparator.comparing(method -> endpoint(method).scope() != Scope.VISIBLE))
                .<Executable>map(method -> () -> verify(matrix, channel, method)));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static Endpoint endpoint(MethodDescriptor<?, ?> method) {
    return Endpoint.ofGrpcMethod(method.getFullMethodName()).orElseThrow();
  }

  private static <Q> void verify(
      AccessMatrix matrix, Channel channel, MethodDescriptor<Q, ?> method) {
    Endpoint endpoint = endpoint(method);
    assertThat(endpoint.isPublic())
        .isEqualTo(method.getFullMethodName().startsWith("grpc.") || endpoint == Endpoint.LOGIN);
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
    var prototype = (Message) marshaller.getMessagePrototype();
    boolean names = prototype.getDescriptorForType().findFieldByName("collection") != null;
    for (String text :
        REQUESTS.getOrDefault(method.getBareMethodName(), List.of(names ? FIRST : ""))) {
      matrix.verify(
          endpoint,
          method.getFullMethodName() + " " + text,
          (key, target) -> {
            Channel keyed = key.map(k -> withKey(channel, k)).orElse(channel);
            return firstAnswer(
                target.tenant().map(name -> with(keyed, "x-tenant", name)).orElse(keyed),
                method,
                marshaller.getMessageClass().cast(parse(target.in(text), prototype)));
          });
    }
  }

  static Message parse(String text, Message prototype) {
    try {
      return TextFormat.parse(text, prototype.getClass());
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  static <Q, A> AccessMatrix.Outcome firstAnswer(
      Channel channel, MethodDescriptor<Q, A> method, Q request) {
    ClientCall<Q, A> call =
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS));
    try {
      return new AccessMatrix.Outcome(
          200, ClientCalls.blockingServerStreamingCall(call, request).next().toString());
    } catch (StatusRuntimeException e) {
      int status =
          switch (e.getStatus().getCode()) {
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            default -> 0;
          };
      return new AccessMatrix.Outcome(status, String.valueOf(e.getStatus().getDescription()));
    } finally {
      call.cancel("one answer is enough", null);
    }
  }

  @Test
  void openStreamsEndWhenTheirKeyIsRevoked() throws IOException {
    try (Standalone server =
        Standalone.start(StandaloneConfig.builder(directory).port(0).requireKeys(true).build())) {
      var http = new RawHttp(server.port());
      String admin = "X-Api-Key: " + Files.readString(directory.resolve("admin.key")).strip();
      http.send("PUT", "/v1/collections/x", "{\"dimension\":2}", admin);
      long written =
          json(http.send("POST", VECTORS, RECORD.formatted("a"), admin)).findPath("hlc").asLong();
      String key =
          json(http.send("POST", "/v1/keys", "{\"name\":\"k\",\"grants\":[\"admin\"]}", admin))
              .path("key")
              .asText();
      ManagedChannel channel = channel(server);
      try {
        List<Iterator<?>> streams = streams(withKey(channel, key), written);
        streams.forEach(stream -> assertThat(stream.next()).isNotNull());

        http.send("DELETE", "/v1/keys/" + key.substring(3, 19), "", admin);
        http.send("POST", VECTORS, RECORD.formatted("secret"), admin);
        http.send("PUT", "/v1/collections/secret", "{\"dimension\":2}", admin);

        for (Iterator<?> stream : streams) {
          var received = new StringBuilder();
          assertThatThrownBy(() -> stream.forEachRemaining(received::append))
              .extracting(failure -> Status.fromThrowable(failure).getCode())
              .isEqualTo(Status.Code.UNAUTHENTICATED);
          assertThat(received).doesNotContain("secret");
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  static ManagedChannel channel(Standalone server) {
    return ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
  }

  static Channel withKey(Channel channel, String key) {
    return with(channel, "x-api-key", key);
  }

  static Channel with(Channel channel, String header, String value) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static List<Iterator<?>> streams(Channel channel, long from) {
    var meta = MetaServiceGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.MINUTES);
    return List.of(
        meta.watchCatalog(WatchCatalogRequest.getDefaultInstance()),
        meta.watchCluster(WatchClusterRequest.getDefaultInstance()),
        LineageServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(5, TimeUnit.MINUTES)
            .tail(TailRequest.newBuilder().setCollection("x").setFrom(from).build()));
  }
}
