package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Contest;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * The README's job beside other embedded databases with the same model. The components are the plan
 * in the report.
 *
 * @param questions of each of the two scripts
 * @param pauseSeconds between them
 */
public record FolderBench(int documents, int questions, int pauseSeconds, List<String> peers) {
  private static final String QUANTIZED = "qdrant-edge-py:int8";

  /** All but fastembed, which stores in qdrant-edge-py, embed with ONNX Runtime itself. */
  public static final List<String> PEERS =
      List.of("qdrant-edge-py", QUANTIZED, "fastembed", "lancedb", "chromadb");

  public void run(Harness harness, Lineup lineup, Path set) throws IOException {
    harness.put("plan", this).put("not_compared", List.of());
    var databases = new Databases(harness, "bench folder", peers, lineup);
    databases.python.install("onnxruntime", "tokenizers", "huggingface-hub", "qdrant-edge-py");
    databases.installFileReaders();
    Path work = harness.scratch("");
    JsonNode size =
        databases.python.script(
            "folder_run.py", "prepare", set.toAbsolutePath(), work, documents, questions);
    harness.put("size", size);
    Databases.Results results =
        databases.compare(
            "Folder",
            (name, folder) ->
                databases.python.script("folder_run.py", "run", work, pauseSeconds, name, folder));
    results.show(
        harness.table(
            "folder",
            "From Python with default settings: %s files with %s passages, and two scripts of %s questions",
            size.get("files"),
            size.get("passages"),
            size.get("questions")));
    Table ratios =
        harness.table(
            "folder_ratios",
            "Vecraft beside the best peer with the float model; lingering memory beside its peak");
    results
        .contest()
        .of(Contest.OURS)
        .getFirst()
        .forEachEntry((column, figure) -> {
          if (!figure.isNumber()) {
            return;
          }
          String theirs = column.replace("lingering", "peak");
          Table.Row row = results.row(ratios, column);
          results.contest().engines().stream()
              .filter(name -> !name.equals(Contest.OURS) && !name.equals(QUANTIZED))
              .min(Comparator.comparingDouble(name -> results.median(name, theirs)))
              .ifPresent(peer ->
                  row.put("best peer", peer)
                      .put("peer", results.median(peer, theirs))
                      .put(
                          "vecraft : peer",
                          results.median(Contest.OURS, column) / results.median(peer, theirs)));
        });
    ratios.show();
  }
}
