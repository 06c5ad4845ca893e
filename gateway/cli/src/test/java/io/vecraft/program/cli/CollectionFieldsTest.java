package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.CollectionDescription;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.CollectionServiceGrpc.CollectionServiceBlockingStub;
import io.vecraft.proto.api.CreateCollectionRequest;
import io.vecraft.proto.api.GetCollectionRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every field of a collection gets from each interface into the catalog and back. The fields and
 * their samples come from {@code openapi.json}, so a new field is tested without an edit here.
 */
class CollectionFieldsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String HOME = System.getProperty("user.home");

  /** Samples of the fields whose schema does not suggest one. */
  private static final Map<String, String> SAMPLES =
      Map.ofEntries(
          Map.entry(
              "reranker", "{\"provider\":\"tei\",\"url\":\"http://reranker.invalid/rerank\"}"),
          Map.entry("schema", "{\"year\":\"integer\"}"),
          Map.entry("text_fields", "{\"title\":{\"weight\":2,\"language\":\"german\"}}"),
          Map.entry("text_revision", "1"),
          Map.entry("synonyms", "[[\"nyc\",\"new york\"]]"),
          Map.entry(
              "tenant_quotas", "{\"*\":{\"records\":5,\"bytes\":600,\"requests_per_second\":700}}"),
          Map.entry(
              "vectors", "{\"image\":{\"kind\":\"multi\",\"dimension\":2,\"metric\":\"dot\"}}"),
          Map.entry("indexes", "{\"city\":\"keyword\"}"),
          Map.entry("annotations", "{\"team\":\"a=b, c\"}"),
          Map.entry("ttl", "{\"field\":\"end\",\"default_s\":60,\"paused\":true}"),
          Map.entry("embedding", "{\"provider\":\"hashing\",\"dimension\":3}"));

  @TempDir static Path directory;
  private static Standalone server;
  private static ManagedChannel channel;
  private static HttpClient http;

  /** The ways to define a collection. */
  enum Way {
    REST,
    GRPC,
    COMMAND
  }

  /**
   * A field with a value that is not its default.
   *
   * @param byDefault missing if it has none
   */
  record Sample(String path, JsonNode value, JsonNode byDefault, boolean changeable) {
    String name() {
      return path.substring(path.indexOf('.') + 1);
    }

    Sample with(JsonNode other) {
      return new Sample(path, other, byDefault, changeable);
    }

    /** The least definition that can have the field. */
    ObjectNode base() {
      return path.equals("tenant_quotas") ? plain().put("tenancy", true) : plain();
    }

    ObjectNode addTo(ObjectNode body) {
      ObjectNode parent = path.equals(name()) ? body : body.withObjectProperty(group());
      parent.set(name(), value);
      return body;
    }

    String group() {
      return path.substring(0, path.indexOf('.'));
    }

    JsonNode in(JsonNode description) {
      return description.at("/" + path.replace('.', '/'));
    }

    @Override
    public String toString() {
      return path + "=" + value;
    }
  }

  @BeforeAll
  static void start() {
    // Imports keep their state below it.
    System.setProperty("user.home", directory.toString());
    server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve("data"))
                .port(0)
                .embeddingUrls(List.of(URI.create("http://reranker.invalid")))
                .build());
    channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  @AfterAll
  static void stop() {
    http.close();
    channel.shutdownNow();
    server.close();
    System.setProperty("user.home", HOME);
  }

  @ParameterizedTest
  @MethodSource("fields")
  void aFieldIsSetInEachWayAndDescribed(Sample sample) throws Exception {
    for (Way way : Way.values()) {
      String name = newName();
      create(way, name, sample);
      assertDescribed(way, name, sample);
    }
  }

  @ParameterizedTest
  @MethodSource("changeableFields")
  void aFieldIsChangedInEachWayAndBackToItsDefault(Sample sample) throws Exception {
    for (Way way : Way.values()) {
      String name = newName();
      ok(send("PUT", name, sample.base(), newName()));
      if (sample.path().equals("embedding")) {
        // Only a collection that has one can change it; ModelChangeTest has the cases.
        assertThatThrownBy(() -> change(way, name, sample))
            .hasMessageContaining("was created without an embedding");
        continue;
      }
      change(way, name, sample);
      assertDescribed(way, name, sample);
      if (sample.path().equals("shards")) {
        assertThatThrownBy(() -> change(Way.REST, name, sample.with(sample.byDefault())))
            .hasMessageContaining("can only grow");
      } else if (!sample.byDefault().isMissingNode()) {
        ObjectNode byDefault = sample.with(sample.byDefault()).addTo(plain());
        assertThat(send("PUT", name, byDefault, newName()).statusCode()).isEqualTo(409);
        change(way, name, sample.with(sample.byDefault()));
        // A creation succeeds again only if the fields that it names are the same.
        assertThat(send("PUT", name, byDefault, newName()).statusCode())
            .as("%s back to its default by %s", sample.path(), way)
            .isEqualTo(200);
      }
    }
  }

  @Test
  void aDefaultIsTheSameWrittenOutAndLeftOut() throws Exception {
    String name = plainCollection();
    for (Sample sample : fields().filter(s -> !s.byDefault().isMissingNode()).toList()) {
      ObjectNode body = sample.with(sample.byDefault()).addTo(plain());
      assertThat(send("PUT", name, body, newName()).statusCode()).as("%s", body).isEqualTo(200);
    }
  }

  @Test
  void aFixedFieldIsRefusedInAChange() throws Exception {
    String name = plainCollection();
    for (Sample sample : fields().filter(s -> !s.changeable()).toList()) {
      assertThatThrownBy(() -> change(Way.REST, name, sample))
          .hasMessageContainingAll("cannot be changed", sample.path());
    }
  }

  @Test
  void aRequestWithOneMoreFieldIsNoRetry() throws Exception {
    String name = newName();
    ObjectNode change = JSON.createObjectNode();
    change.putObject("schema").put("first", "bool");
    ok(send("PUT", name, plain(), "create-" + name));
    ok(send("PATCH", name, change, "change-" + name));
    String ofTenants = newName();
    ok(send("PUT", ofTenants, plain().put("tenancy", true), newName()));
    ok(send("PATCH", ofTenants, change, "change-" + ofTenants));
    for (Sample sample : fields().toList()) {
      assertThat(send("PUT", name, sample.addTo(sample.base()), "create-" + name).body())
          .as("creation with %s", sample)
          .contains("request_id_reused");
      if (sample.changeable() && !sample.path().equals("embedding")) {
        String changed = sample.base().has("tenancy") ? ofTenants : name;
        assertThat(
                send("PATCH", changed, sample.addTo(change.deepCopy()), "change-" + changed).body())
            .as("change with %s", sample)
            .contains("request_id_reused");
      }
    }
  }

  /** {@code collection restore} takes the definition as {@code export} does. */
  @ParameterizedTest
  @MethodSource("fields")
  void aFieldSurvivesExportAndImportUnlessItBelongsToTheCluster(Sample sample) throws Exception {
    String name = newName();
    create(Way.REST, name, sample);
    String file = directory.resolve(name + ".jsonl").toString();
    List<String> tenant =
        sample.addTo(sample.base()).has("tenancy") ? List.of("--tenant=a") : List.of();
    run(Stream.concat(Stream.of("export", name, file), tenant.stream()).toList());
    run(
        Stream.concat(Stream.of("import", file, "--collection", name + "-copy"), tenant.stream())
            .toList());
    JsonNode copied = sample.in(describe(name + "-copy"));
    if (DefinitionFile.OF_THE_CLUSTER.contains(sample.path())) {
      assertThat(copied.isMissingNode()).isTrue();
    } else {
      assertThat((Object) copied).isEqualTo(sample.value());
    }
  }

  @ParameterizedTest
  @EnumSource
  void theLayoutAutoIsTheDefaultAndSurvivesExportAndImport(Way way) throws Exception {
    var auto = new Sample("index.layout", JSON.valueToTree("auto"), JSON.valueToTree("auto"), true);
    String name = newName();
    create(way, name, new Sample("shards", JSON.valueToTree(1), JSON.valueToTree(1), false));
    assertAuto(name, true);
    change(way, name, auto.with(JSON.valueToTree("compact")));
    assertAuto(name, false);
    change(way, name, auto);
    assertAuto(name, true);
  }

  /** Also checks a copy, and that the index is described as released clients know it. */
  private static void assertAuto(String name, boolean expected) throws Exception {
    String copy = newName();
    String file = directory.resolve(copy + ".jsonl").toString();
    run(List.of("export", name, file));
    run(List.of("import", file, "--collection", copy));
    for (String one : List.of(name, copy)) {
      JsonNode described = describe(one);
      assertThat(described.get("auto_layout").booleanValue()).isEqualTo(expected);
      assertThat(described.get("index").toString())
          .isEqualTo("{\"m\":16,\"ef_construction\":100,\"quantization\":\"none\"}");
      CollectionDescription message =
          grpc().getCollection(GetCollectionRequest.newBuilder().setName(one).build());
      assertThat(message.getAutoLayout()).isEqualTo(expected);
      assertThat(message.getIndex().getLayout()).isEmpty();
    }
  }

  @Test
  void theMetricL1SurvivesExportAndImport() throws Exception {
    String name = newName();
    String file = directory.resolve(name + ".jsonl").toString();
    run(List.of("collection", "create", name, "--dimension=2", "--metric=l1"));
    run(List.of("export", name, file));
    run(List.of("import", file, "--collection", name + "-copy"));
    run(List.of("import", file, "--collection", name + "-copy", "--metric=l1"));

    assertThat(describe(name + "-copy").path("actual_metric").asText()).isEqualTo("l1");
  }

  /** A single server has no second pool, so the refusal shows that the name has arrived. */
  @ParameterizedTest
  @EnumSource
  void aPoolIsAskedForInEachWay(Way way) throws Exception {
    var pool = new Sample("pool", JSON.valueToTree("own"), JSON.valueToTree("shared"), true);
    String refusal = "no storage node is in the pool own";
    assertThatThrownBy(() -> create(way, newName(), pool)).hasMessageContaining(refusal);
    String name = plainCollection();
    assertThatThrownBy(() -> change(way, name, pool)).hasMessageContaining(refusal);
    change(way, name, pool.with(pool.byDefault()));
    assertThat(describe(name).has("pool")).isFalse();
  }

  @Test
  void aChangeOfNothingNamesWhatCanChange() throws Exception {
    assertThat(send("PATCH", plainCollection(), JSON.createObjectNode(), newName()).body())
        .contains("schema additions, ", " is needed")
        .contains(changeableFields().map(Sample::path).toList());
    assertThatThrownBy(() -> run(List.of("collection", "alter", "c")))
        .hasMessageContaining("nothing to change: give --schema, --indexes, --time-travel, ");
  }

  @ParameterizedTest
  @MethodSource("fields")
  void theManualHasARowForAField(Sample sample) throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../../docs/reference/collections.md")).stream()
            .filter(line -> line.matches("\\|[^|]*`" + sample.path() + "`.*"))
            .toList();
    assertThat(rows).as("rows of %s in docs/reference/collections.md", sample.path()).hasSize(1);
    assertThat(rows.getFirst().endsWith("| no |"))
        .as("whether this row says that the field is fixed: %s", rows.getFirst())
        .isEqualTo(!sample.changeable());
  }

  static Stream<Sample> fields() throws IOException {
    JsonNode document;
    try (var in = CollectionFieldsTest.class.getResourceAsStream("/io/vecraft/edge/openapi.json")) {
      document = JSON.readTree(in);
    }
    JsonNode schemas = document.at("/components/schemas");
    var samples = new ArrayList<Sample>();
    collect(
        document, "", schemas.get("CollectionRequest"), schemas.get("CollectionChange"), samples);
    return samples.stream().filter(sample -> !sample.path().equals("pool"));
  }

  static Stream<Sample> changeableFields() throws IOException {
    return fields().filter(Sample::changeable);
  }

  private static void collect(
      JsonNode document, String prefix, JsonNode created, JsonNode changed, List<Sample> samples)
      throws IOException {
    for (Map.Entry<String, JsonNode> property : created.path("properties").properties()) {
      String path = prefix + property.getKey();
      JsonNode schema = resolved(document, property.getValue());
      JsonNode change = resolved(document, changed.path("properties").path(property.getKey()));
      if (schema.has("properties") && !SAMPLES.containsKey(path)) {
        collect(document, path + ".", schema, change, samples);
      } else {
        JsonNode value = JSON.readTree(sample(path, schema));
        samples.add(new Sample(path, value, schema.path("default"), change.isObject()));
      }
    }
  }

  private static JsonNode resolved(JsonNode document, JsonNode schema) {
    return schema.has("$ref") ? document.at(schema.get("$ref").asText().substring(1)) : schema;
  }

  private static String sample(String path, JsonNode schema) {
    if (SAMPLES.containsKey(path)) {
      return SAMPLES.get(path);
    }
    JsonNode byDefault = schema.path("default");
    for (JsonNode choice : schema.path("enum")) {
      if (!choice.equals(byDefault)) {
        return choice.toString();
      }
    }
    return switch (schema.path("type").asText()) {
      case "integer" -> {
        long least = schema.path("minimum").asLong();
        long base = byDefault.asLong(least);
        if (least <= 0 && byDefault.asLong() != 0) {
          // Protobuf takes 0 for no value unless the field is optional.
          yield "0";
        }
        boolean largest = base == schema.path("maximum").asLong(Long.MAX_VALUE);
        yield Long.toString(largest ? base - 1 : base + 1);
      }
      case "number" -> "0.625";
      case "boolean" -> Boolean.toString(!byDefault.asBoolean());
      case "string" -> "\"sample\"";
      default -> throw new AssertionError("add a value of " + path + " to SAMPLES");
    };
  }

  private static void create(Way way, String name, Sample sample) throws Exception {
    ObjectNode body = sample.addTo(sample.base());
    switch (way) {
      case REST -> ok(send("PUT", name, body, newName()));
      case GRPC ->
          grpc()
              .createCollection(
                  merged(body, CreateCollectionRequest.newBuilder().setName(name)).build());
      case COMMAND -> {
        var line = new ArrayList<>(List.of("collection", "create", name, option(sample)));
        if (!sample.path().equals("dimension")) {
          line.add("--dimension=" + body.get("dimension"));
        }
        if (sample.base().has("tenancy")) {
          line.add("--tenancy");
        }
        run(line);
      }
    }
  }

  private static void change(Way way, String name, Sample sample) throws Exception {
    switch (way) {
      case REST -> ok(send("PATCH", name, sample.addTo(JSON.createObjectNode()), newName()));
      case GRPC -> {
        JsonNode flat = JSON.createObjectNode().set(sample.name(), sample.value());
        grpc()
            .alterCollection(
                merged(flat, AlterCollectionRequest.newBuilder().setName(name)).build());
      }
      case COMMAND -> run(List.of("collection", "alter", name, option(sample)));
    }
  }

  private static String option(Sample sample) {
    String value = sample.value().isTextual() ? sample.value().asText() : sample.value().toString();
    return switch (sample.path()) {
      case "schema" -> "--schema=year=integer";
      case "time_travel_window_s" -> "--time-travel=" + value;
      case String path when path.contains(".") ->
          "--%s=%s=%s".formatted(sample.group(), sample.name(), value);
      default -> "--%s=%s".formatted(sample.path().replace('_', '-'), value);
    };
  }

  private static void assertDescribed(Way way, String name, Sample sample) throws Exception {
    assertThat((Object) sample.in(describe(name)))
        .as("%s, set by %s and described by REST", sample.path(), way)
        .isEqualTo(sample.value());
    Message described =
        grpc().getCollection(GetCollectionRequest.newBuilder().setName(name).build());
    Message expected =
        merged(sample.addTo(JSON.createObjectNode()), CollectionDescription.newBuilder()).build();
    assertThat(valueAt(described, sample.path()))
        .as("%s, set by %s and described by gRPC", sample.path(), way)
        .isEqualTo(valueAt(expected, sample.path()));
  }

  private static Object valueAt(Message message, String path) {
    Object value = message;
    for (String name : path.split("\\.", -1)) {
      Message parent = (Message) value;
      FieldDescriptor field = parent.getDescriptorForType().findFieldByName(name);
      value = parent.getField(field);
    }
    return value;
  }

  private static <B extends Message.Builder> B merged(JsonNode json, B builder) throws IOException {
    ObjectNode message = json.deepCopy();
    if (json.has("synonyms")) {
      var rules = message.putObject("synonyms").putArray("rules");
      json.get("synonyms").forEach(words -> rules.addObject().set("words", words));
    }
    JsonFormat.parser().merge(message.toString(), builder);
    return builder;
  }

  private static CollectionServiceBlockingStub grpc() {
    return CollectionServiceGrpc.newBlockingStub(channel);
  }

  private static ObjectNode plain() {
    return JSON.createObjectNode().put("dimension", 3);
  }

  private static String plainCollection() throws Exception {
    String name = newName();
    ok(send("PUT", name, plain(), newName()));
    return name;
  }

  private static String newName() {
    return UUID.randomUUID().toString();
  }

  private static JsonNode describe(String name) throws Exception {
    return ok(http.send(request(name).build(), HttpResponse.BodyHandlers.ofString()));
  }

  private static HttpResponse<String> send(String method, String name, JsonNode body, String id)
      throws Exception {
    return http.send(
        request(name)
            .header("Content-Type", "application/json")
            .header("X-Request-Id", id)
            .method(method, HttpRequest.BodyPublishers.ofString(body.toString()))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(String name) {
    return HttpRequest.newBuilder(URI.create(endpoint() + "/v1/collections/" + name));
  }

  private static String endpoint() {
    return "http://127.0.0.1:" + server.port();
  }

  private static JsonNode ok(HttpResponse<String> response) throws IOException {
    assertThat(response.statusCode()).as("%s", response.body()).isIn(200, 201);
    return JSON.readTree(response.body());
  }

  private static void run(List<String> arguments) {
    var printed = new StringWriter();
    var out = new PrintWriter(printed, true);
    String[] line =
        Stream.concat(arguments.stream(), Stream.of("--endpoint=" + endpoint()))
            .toArray(String[]::new);
    int exit = Vecraft.commandLineFor(line).setOut(out).setErr(out).execute(line);
    assertThat(exit).as("%s: %s", arguments, printed).isZero();
  }
}
