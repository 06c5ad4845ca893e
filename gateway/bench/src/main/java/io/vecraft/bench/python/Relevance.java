package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.bench.Contest;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Python;
import io.vecraft.bench.Table;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.inference.model.ModelSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** How well a server with default settings ranks a labelled set, and how fast it embeds it. */
public final class Relevance {
  /** A large model takes its time. */
  private static final String TIMEOUT = "--default-timeout-ms=300000";

  private final Harness harness;
  private final Path set;
  private final Python python;

  /** The set is a folder in the form of BEIR. */
  public Relevance(Harness harness, Path set) throws IOException {
    this.harness = harness;
    this.set = set.toAbsolutePath().normalize();
    this.python = new Python(harness, "relevance");
  }

  /** The peers are LanceDB, and ONNX Runtime for Python with the model's files in that folder. */
  public void run(ModelSource model, Path modelFolder, boolean peers) throws IOException {
    var size = (ObjectNode) step("check");
    harness.put("set", size.put("name", "" + set.getFileName())).put("model", model.name());
    String title = "%s, %,d documents and %,d queries, with %s";
    int documents = size.path("documents").asInt();
    int queries = size.path("queries").asInt();
    Table table =
        harness.table("relevance", title, set.getFileName(), documents, queries, model.name());
    String[] flags = {TIMEOUT, "--model=" + model.text()};
    try (var server = MeasuredServer.start(harness, "data", false, flags)) {
      step("rank", server.port(), model.name())
          .forEachEntry((mode, ndcg) -> row(table, Contest.OURS, mode, ndcg));
      if (peers) {
        harness.withPeer("lancedb", () -> rankWithPeer(server.port(), table));
      }
      table.show();
      if (peers) {
        harness.withPeer("onnxruntime", () -> speed(server.port(), modelFolder));
      }
    }
  }

  private JsonNode step(String name, Object... arguments) throws IOException {
    return python.script("relevance_run.py", name, set, List.of(arguments));
  }

  private static void row(Table table, String engine, String mode, JsonNode ndcg) {
    table.row("engine", engine).put("search", mode).put("nDCG@10", ndcg.asDouble());
  }

  private void rankWithPeer(int port, Table table) throws IOException {
    python.installWheel("lancedb");
    JsonNode peer = step("peer", port, harness.scratch("lancedb"));
    row(table, "lancedb " + peer.path("version").asText(), "hybrid", peer.path("hybrid"));
  }

  private void speed(int port, Path modelFolder) throws IOException {
    python.install("onnxruntime", "tokenizers>=1,<2");
    JsonNode speed = step("speed", port, modelFolder);
    String title =
        "Texts a second on all cores: written through REST, and only embedded by onnxruntime %s in"
            + " Python";
    Table table = harness.table("embedding", title, speed.path("version").asText());
    for (JsonNode row : speed.path("rows")) {
      int texts = row.path("texts").asInt();
      table
          .row("kind", row.path("kind"))
          .put("texts", texts)
          .put("vecraft", texts / row.path("vecraft").asDouble())
          .put("python", texts / row.path("python").asDouble())
          .put("its best batch", row.path("batch"))
          .put("vecraft : python", row.path("python").asDouble() / row.path("vecraft").asDouble());
    }
    table.show();
  }
}
