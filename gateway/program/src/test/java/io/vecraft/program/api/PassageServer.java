package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.CommandLines;
import io.vecraft.program.model.TinyModel;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.StorageNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server with a local model and an embedding service, and short ways to call it. */
final class PassageServer implements AutoCloseable {
  /** Each {@link #paragraph} is one passage of it. */
  static final String HASHING = "{'provider':'hashing','dimension':64,'passages':{'tokens':16}}";

  final EmbeddingService service = new EmbeddingService();
  private final AllowedModels allowed;
  private final Map<EngineLimit, Long> limits;
  private final Limits requestLimits;
  private Standalone server;
  private RawHttp http;

  PassageServer(Path directory, Map<EngineLimit, Long> limits) throws IOException {
    this(directory, limits, Limits.defaults());
  }

  PassageServer(Path directory, Map<EngineLimit, Long> limits, Limits requestLimits)
      throws IOException {
    this.limits = limits;
    this.requestLimits = requestLimits;
    allowed = new AllowedModels(directory.resolve("data"));
    allowed.add(
        ModelSource.parse(
            "maker/tiny="
                + new TinyModel(1)
                    .pooled("mean_tokens", "Normalize")
                    .writeTo(directory.resolve("tiny"))));
    open();
  }

  private void open() {
    server =
        Standalone.start(
            StandaloneConfig.builder(allowed.dataDirectory())
                .port(0)
                .embeddingUrls(List.of(service.url()))
                .engineLimits(limits)
                .models(new LocalModels(List.of(), Optional.of(allowed), 1, Map.of()))
                .limits(requestLimits.with(Limit.EMBEDDING_TEXTS, 2))
                .build());
    http = new RawHttp(server.port());
  }

  void restart() {
    server.close();
    open();
  }

  boolean isIdle() {
    return server.isIdle();
  }

  void checkpoint() {
    server.nodes().forEach(StorageNode::checkpoint);
  }

  int port() {
    return server.port();
  }

  /** As {@link #HASHING}, by the service. */
  String byService() {
    service.embedded.clear();
    return "{'provider':'openai','model':'m','dimension':2,'url':'%s','passages':{'tokens':16}}"
        .formatted(service.url());
  }

  static String paragraph(String word) {
    return (word + " ").repeat(Math.ceilDiv(40, word.length() + 1)).strip();
  }

  /** A paragraph of each word, as it stands in JSON. */
  static String text(String... words) {
    return Stream.of(words).map(PassageServer::paragraph).collect(Collectors.joining("\\n\\n"));
  }

  /** The body has single quotation marks; a relative path is below the collections. */
  JsonNode send(String method, String path, String body, String... headers) {
    return ErrorAnswers.json(
        http.send(
            method,
            path.startsWith("/") ? path : "/v1/collections/" + path,
            body.replace('\'', '"'),
            headers));
  }

  String metrics() {
    return http.send("GET", "/metrics", "").text();
  }

  /** Runs a command against it, and returns what that has printed. */
  String run(int exit, String... arguments) {
    var printed = new StringWriter();
    var out = new PrintWriter(printed, true);
    String[] line =
        Stream.concat(Stream.of(arguments), Stream.of("--endpoint=http://127.0.0.1:" + port()))
            .toArray(String[]::new);
    assertThat(CommandLines.whole().setOut(out).setErr(out).execute(line))
        .as("%s", printed)
        .isEqualTo(exit);
    return printed.toString();
  }

  JsonNode ok(String method, String path, String body) {
    JsonNode answer =
        send(method, path, body, "X-Consistency-Level: strong", "X-Timeout-Ms: 240000");
    assertThat(answer.has("error")).as("%s", answer).isFalse();
    return answer;
  }

  JsonNode post(String path, String body, Object... values) {
    return ok("POST", path, body.formatted(values));
  }

  JsonNode create(String name, String embedding) {
    return ok("PUT", name, "{'embedding':%s}".formatted(embedding));
  }

  JsonNode write(String name, String id, String text) {
    return upsert(name, "{'id':'%s','text':'%s'}".formatted(id, text));
  }

  JsonNode upsert(String name, Object records) {
    return post(name + "/vectors", "{'vectors':[%s]}", records);
  }

  /** A record as it can be written again. */
  ObjectNode read(String name, String id) {
    return ((ObjectNode) post(name + "/vectors/get", "{'ids':['%s']}", id).at("/vectors/0"))
        .without("version");
  }

  /** The hits by the vector of a word's paragraph; further fields begin with a comma. */
  JsonNode near(String name, String word, String more) {
    return post(name + "/search", "{'text':'%s','mode':'vector'%s}", paragraph(word), more)
        .get("results");
  }

  @Override
  public void close() {
    server.close();
    service.close();
  }
}
