package io.vecraft.e2e.everything;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.MarkSearch;
import io.vecraft.e2e.everything.maintenance.Split;
import io.vecraft.e2e.everything.server.Cluster;
import io.vecraft.e2e.everything.server.Server;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes marked contents in every way, erases them under kills, splits, moves and compactions, and
 * searches all files for the marks. It is the last part of a run, because an erasure cuts the
 * journal, from which the model reads its order.
 */
final class Erasing {

  static final String EVIDENCE = "Erasure";

  private static final String MARK = "zanzibarquux";
  private static final float[] VECTOR = {1234.5f, -9876.25f, 4321.125f};
  private static final List<String> NAMES = List.of("marked", "texts", "dropped");
  private static final String GONE = "gone";
  private static final String MIXED = "mixed";

  /** Each is the id of a record that gets its mark in that way. */
  private static final List<String> WAYS =
      List.of(
          "upsert",
          "replaced",
          "deleted",
          "patch",
          "filter",
          "batch",
          "transaction",
          "aborted",
          "refused",
          "again");

  private final Database database;
  private final Server server;
  private final Api api;
  private final Dice dice;

  /** By snapshot, the records that it had without those that are erased. */
  private final Map<String, List<JsonNode>> snapshots = new LinkedHashMap<>();

  Erasing(Database database, Dice dice) {
    this.database = database;
    this.server = database.server();
    this.api = database.api();
    this.dice = dice;
  }

  void run() throws IOException {
    // The journal's clock is then ahead of the gateways' machines.
    database.jump();
    create();
    write(GONE);
    snapshot("first");
    api.ok(
        "PATCH",
        "/collections/texts",
        Api.json("{'standby_embedding':{'provider':'hashing','dimension':16}}"));
    move();
    write(MIXED);
    api.ok("DELETE", "/collections/dropped", "");
    snapshot("second");
    for (byte[] mark : marks()) {
      api.await(
          () -> "the marks in shards, journal and archive: " + marked(List.of(mark)),
          () ->
              Stream.of("/shard-", "/partition-", "/archive/")
                  .allMatch(marked(List.of(mark)).toString()::contains));
    }

    api.ok("PATCH", "/collections/marked", "{\"shards\":4}");
    List<String> erasures = new ArrayList<>(erase());
    assertThat(records(api)).isEqualTo(snapshots.get("second"));
    post(MIXED, "/collections/marked/vectors", "{'vectors':[%s]}", plain("again"));
    List<JsonNode> left = records(api);
    assertThat(left).hasSize(snapshots.get("second").size() + 1);
    erasures.add(disturb(erasures.getFirst()));
    // A node that has lent a checkpoint needs the journal for five minutes of real time.
    api.happensWithin(
        Duration.ofMinutes(5),
        () -> isDoneOrJumps(api.get("/erasures/" + erasures.getFirst()).ok()));
    erasures.forEach(id -> await(id, this::isDoneOrJumps));

    assertThat(marked(marks())).as("files with a mark").isEmpty();
    assertThat(records(api)).isEqualTo(left);
    snapshots.forEach(this::assertRestores);
    // A move or an upload in progress is a finding too.
    await(erasures.getFirst() + "/verify", status -> status.path("state").asText().equals("done"));
  }

  private void create() {
    String vectors =
        "'dimension':3,'metric':'l2','shards':2,'schema':{'tag':'keyword'},'text_fields':{'text':{}},'vectors':{'d':{'dimension':3,'metric':'l2'},'s':{'kind':'sparse'},'m':{'kind':'multi','dimension':3,'metric':'l2'}}";
    String texts =
        "'embedding':{'provider':'hashing','dimension':8,'passages':{'tokens':16}},'text_fields':{'text':{}}";
    for (String name : NAMES) {
      api.ok(
          "PUT",
          "/collections/" + name,
          Api.json(
              "{'tenancy':true,'time_travel_window_s':%d,%s}",
              Clock.WINDOW.toSeconds(), name.equals("texts") ? texts : vectors));
    }
    post(MIXED, "/collections/marked/vectors", "{'vectors':[%s]}", plain("kept"));
    // A shard with one tenant is not split.
    for (int i = 0; i < 8; i++) {
      post("neighbour" + i, "/collections/marked/vectors", "{'vectors':[%s]}", plain("kept"));
    }
  }

  private static String plain(String id) {
    return "{'id':'%s','vector':[1,2,3],'metadata':{'tag':'%1$s'}}".formatted(id);
  }

  private static String withMarks(String id) {
    return "{'id':'%s','vector':%s,'vectors':{'d':%2$s,'m':[%2$s],'s':{'indices':[1,2,3],'values':%2$s}},'metadata':{'tag':'%s','text':'the %3$s'}}"
        .formatted(id, Arrays.toString(VECTOR), MARK);
  }

  private void write(String tenant) {
    String path = "/collections/marked/vectors";
    String step = "{'collection':'marked','%s':%s}";
    String absent = withMarks("refused").replace("{'id'", "{'if_version':'1','id'");
    post(
        tenant,
        path,
        "{'vectors':[%s,%s,%s,%s,%s]}",
        withMarks("upsert"),
        withMarks("replaced"),
        withMarks("deleted"),
        withMarks("again"),
        absent);
    post(
        tenant, path, "{'vectors':[%s,%s,%s]}", plain("replaced"), plain("patch"), plain("filter"));
    post(tenant, path + "/delete", "{'ids':['deleted']}");
    post(
        tenant,
        path + "/patch",
        "{'id':'patch','vector':%s,'metadata':{'n':1},'at':'%s'}",
        Arrays.toString(VECTOR),
        MARK);
    post(tenant, path + "/patch", "{'filters':{'tag':'filter'},'metadata':{'text':'%s'}}", MARK);
    post(tenant, path + "/batch", "{'operations':[{'upsert':[%s]}]}", withMarks("batch"));
    // A condition on a record that is erased decides over one that stays.
    post(
        tenant,
        "/transactions",
        "{'operations':[%s,%s,%s]}",
        step.formatted("upsert", withMarks("transaction")),
        step.formatted("patch", "{'id':'upsert','metadata':{'n':2}}"),
        step.formatted("upsert", plain("kept-by-condition")));
    String aborted =
        Api.json(
                "{'operations':[%s,%s]}",
                step.formatted("upsert", withMarks("aborted")), step.formatted("upsert", absent))
            .toString();
    assertThat(api.send("POST", "/transactions", headers(tenant), aborted).code())
        .isEqualTo("conflict");
    post(tenant, "/collections/dropped/vectors", "{'vectors':[%s]}", withMarks("upsert"));
    post(
        tenant,
        "/collections/texts/vectors",
        "{'vectors':[{'id':'kept','text':'plain'},{'id':'patch','text':'%s'}]}",
        (MARK + " and more. ").repeat(12));
    post(
        tenant,
        "/collections/texts/vectors/patch",
        "{'id':'patch','metadata':{'text':'%s','tag':'%1$s'}}",
        MARK);
  }

  private List<String> erase() {
    return Stream.of(
            post(
                MIXED,
                "/erasures",
                "{'collection':'marked','ids':%s}",
                Rest.JSON.<JsonNode>valueToTree(WAYS)),
            post(MIXED, "/erasures", "{'collection':'texts','filters':{'tag':'%s'}}", MARK),
            post(GONE, "/erasures", "{'collection':'marked','scope':'tenant'}"),
            post(GONE, "/erasures", "{'collection':'texts','scope':'tenant'}"),
            api.ok("POST", "/erasures", Api.json("{'collection':'dropped','scope':'collection'}")))
        .map(erasure -> erasure.required("id").asText())
        .toList();
  }

  /**
   * Ends a process before the shards are cleaned, and another while journal and archive are.
   * Returns a further erasure, which has missed the first pass.
   */
  private String disturb(String erasure) throws IOException {
    server.restart(dice, server.hasProcesses());
    api.await(() -> "the split", () -> Split.isFinished(api.get("/collections/marked").ok()));
    api.ok("POST", "/collections/marked/compact", "");
    await(erasure, status -> status.at("/places/1").has("until"));
    String late =
        post(GONE, "/erasures", "{'collection':'texts','scope':'tenant'}").required("id").asText();
    if (server instanceof Cluster cluster) {
      // Nothing is damaged: the node is only absent.
      server.damage(
          dice,
          node ->
              await(
                  erasure,
                  status ->
                      status.path("state").asText().equals("blocked")
                          && status.toString().contains(node.getFileName() + " does not answer")));
      api.ok("PUT", "/nodes/" + cluster.anyStorageNode(dice) + "/drain", "{\"force\":true}");
    }
    database.jump();
    database.jump();
    await(erasure, status -> status.at("/places/1/state").asText().equals("clean"));
    server.restart(dice, server.hasProcesses());
    return late;
  }

  /** Leaves marks in the former partitions of the shards. */
  private void move() {
    if (server instanceof Cluster) {
      for (JsonNode shard : api.get("/collections/marked").ok().get("shard_states")) {
        api.ok(
            "PUT",
            "/collections/marked/shards/" + shard.get("shard"),
            Api.json("{'partition':%d}", shard.get("partition").asInt() == 3 ? 4 : 3));
      }
    }
  }

  /** The journal keeps its records for as long as their requests may be repeated. */
  private boolean isDoneOrJumps(JsonNode status) {
    status.findValuesAsText("until").forEach(until -> database.clock().pass(Instant.parse(until)));
    return status.path("state").asText().equals("done");
  }

  private void await(String erasure, Predicate<JsonNode> condition) {
    var last = new AtomicReference<JsonNode>();
    api.await(
        () -> "progress of " + last,
        () -> condition.test(last.updateAndGet(_ -> api.get("/erasures/" + erasure).ok())));
  }

  private void snapshot(String name) {
    api.ok("POST", "/snapshots", Api.json("{'name':'%s'}", name));
    snapshots.put(
        name,
        records(api, MIXED).filter(record -> !WAYS.contains(record.get("id").asText())).toList());
  }

  private void assertRestores(String snapshot, List<JsonNode> expected) {
    var archive =
        new ArchiveSettings(server.archive().toString(), Duration.ofSeconds(1), Optional.empty());
    var past =
        new Past(
            archive,
            snapshot,
            Optional.of(api.get("/cluster").ok().required("cluster_id").asText()));
    StandaloneConfig config =
        StandaloneConfig.builder(server.directory().resolve(snapshot))
            .port(0)
            .warmUp(Duration.ZERO)
            .past(Optional.of(past))
            .build();
    try (Standalone restored = Standalone.start(config);
        var calls = new Api(() -> URI.create("http://127.0.0.1:" + restored.port()))) {
      assertThat(records(calls)).as(snapshot).isNotEmpty().isEqualTo(expected);
    }
  }

  private List<JsonNode> records(Api of) {
    return Stream.of(GONE, MIXED).flatMap(tenant -> records(of, tenant)).toList();
  }

  private Stream<JsonNode> records(Api of, String tenant) {
    String all =
        Api.json("{'consistency_level':'strong','include':['metadata','vector']}").toString();
    return Stream.of("marked", "texts")
        .flatMap(name ->
            of.send("POST", "/collections/" + name + "/vectors/scroll", headers(tenant), all)
                .ok()
                .required("vectors")
                .valueStream());
  }

  private JsonNode post(String tenant, String path, String body, Object... values) {
    return api.send("POST", path, headers(tenant), Api.json(body, values).toString()).ok();
  }

  private Map<String, String> headers(String tenant) {
    return Map.of("X-Tenant", tenant, "X-Request-Id", api.newRequestId());
  }

  private static List<byte[]> marks() {
    return List.of(MarkSearch.of(MARK), MarkSearch.of(VECTOR));
  }

  private List<Path> marked(List<byte[]> marks) {
    return MarkSearch.find(List.of(server.directory()), marks);
  }
}
