package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.archive.ArchiveHealth;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Whether the server is well, and what it holds. */
@Command(
    name = "status",
    description = {
      "Show the health of the server, its archive and its collections.",
      "Ends with 5 if the server is not ready, and with 1 if its archive has a problem."
    })
final class StatusCommand extends ClientCommand {
  /** A journal that removes old segments stays below this share of its limit. */
  private static final int FILLING_PERCENT = 70;

  private static final int ERROR_CHARS_MAX = 1_000;

  @Option(
      names = "--ignore-archive",
      description = "Do not examine the archive, as for a probe of the server alone.")
  boolean ignoreArchive;

  @Override
  protected int run(RestClient api, Output out) throws Exception {
    JsonNode cluster = api.get("/v1/cluster");
    int ready = api.probe("/readyz");
    JsonNode collections = api.get("/v1/collections").path("collections");
    Optional<ArchiveHealth> archive =
        ignoreArchive ? Optional.empty() : Optional.of(ArchiveHealth.of(api, cluster));
    boolean unsafe = archive.filter(ArchiveHealth::hasProblem).isPresent();
    if (connection.json) {
      ObjectNode all = RestClient.object();
      all.put("ready", ready == 200);
      all.set("cluster", cluster);
      all.set("collections", collections);
      archive.ifPresent(health -> all.set("archive", health.json()));
      out.json(all);
    } else {
      String state = unsafe ? "running, but its archive has a problem" : "ready";
      out.line("%s is %s", api.endpoint(), ready == 200 ? state : "not ready");
      archive.ifPresent(health -> health.print(out));
      collections.forEach(collection -> waiting(collection, out));
      out.line(
          "Version %s (commit %s)",
          cluster.path("version").asText(), cluster.path("commit").asText("unknown"));
      disks(cluster, out);
      nodes(cluster, out);
      collections(collections, out);
    }
    if (ready != 200) {
      return ExitCodes.UNAVAILABLE;
    }
    return unsafe ? ExitCodes.FAILURE : ExitCodes.OK;
  }

  private static void waiting(JsonNode collection, Output out) {
    String name = collection.path("name").asText();
    JsonNode late = collection.path("vectors_pending");
    if (late.has("records")) {
      out.line(
          "Records of %s that wait for their vectors: %,d%s",
          name, late.path("records").asLong(), cause(late));
    }
    JsonNode standby = collection.path("standby");
    if (standby.has("missing") && !standby.path("ready").asBoolean()) {
      out.line(
          "Records of %s that wait for the standby embedding: %,d%s",
          name, standby.path("missing").asLong(), cause(standby));
    }
  }

  private static String cause(JsonNode progress) {
    String state =
        progress.path("blocked").asBoolean() ? "They are blocked" : "The last attempt failed";
    return progress.has("error")
        ? ". %s: %s".formatted(state, Output.brief(progress.get("error").asText(), ERROR_CHARS_MAX))
        : "";
  }

  private static void disks(JsonNode cluster, Output out) {
    for (JsonNode node : cluster.path("journal_nodes")) {
      long percent =
          100
              * node.path("disk_used_bytes").asLong()
              / Math.max(1, node.path("disk_limit_bytes").asLong());
      if (percent >= FILLING_PERCENT) {
        out.line(
            "The journal takes %d%% of the space at which writes are refused. Enlarge its disk, or start a single server with --journal-keep-bytes auto.",
            Math.min(100, percent));
        return;
      }
    }
  }

  private static void nodes(JsonNode cluster, Output out) {
    List<List<String>> rows = new ArrayList<>();
    for (JsonNode node : cluster.path("nodes")) {
      long lagMs = 0;
      for (JsonNode replica : node.path("replicas")) {
        lagMs = Math.max(lagMs, replica.path("lag_ms").asLong());
      }
      rows.add(
          List.of(
              node.path("name").asText(),
              Integer.toString(node.path("replicas").size()),
              lagMs + " ms",
              node.path("version").asText()));
    }
    if (!rows.isEmpty()) {
      out.line("");
      out.table(List.of("NODE", "REPLICAS", "LAG", "VERSION"), rows);
    }
  }

  private static void collections(JsonNode collections, Output out) {
    out.line("");
    if (collections.isEmpty()) {
      out.line("No collections yet. Create one with: vecraft import FILE --collection NAME");
      return;
    }
    CollectionCommand.table(collections, out);
  }
}
