package io.vecraft.bench.large;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Programs;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.IndexVariant;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.data.NpyFile;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.common.net.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The size of a measurement with many vectors, and the steps that such measurements share.
 *
 * @param port of all its servers: the importer resumes only at the same endpoint
 */
public record LargeRun(Harness harness, int vectors, int dimension, long seed, int port) {
  /** The default collection, which an empty server has too. */
  static final String EMPTY_SEARCH = "/v1/vectors/search";

  public LargeRun(Harness harness, int vectors, int dimension, long seed) {
    this(harness.seed(seed), vectors, dimension, seed, FreePorts.next());
  }

  MeasuredServer start(String data, String... flags) throws IOException {
    List<String> all = Programs.words("--port=" + port, List.of(flags));
    return MeasuredServer.start(harness, data, false, all.toArray(String[]::new));
  }

  /** Generates the vectors, and writes the file that {@link #importer} reads. */
  void generate() throws IOException {
    harness.progress("making %,d vectors", vectors);
    Mixture mixture = Mixture.of(dimension, vectors, 0, seed);
    NpyFile.write(harness.scratch("vectors.npy"), mixture.base());
  }

  void define(Api api) {
    String definition =
        "{\"dimension\":%d,\"metric\":\"l2\",\"index\":{\"m\":%d,\"ef_construction\":%d}}";
    api.define(definition, dimension, IndexVariant.M, IndexVariant.EF_CONSTRUCTION);
  }

  /** Starts {@code vecraft import}, which records its progress in the directory {@code state}. */
  private Process importer(String state) throws IOException {
    Path file = harness.scratch("vectors.npy");
    var target = List.of("--collection=" + Requests.NAME, "--endpoint=http://127.0.0.1:" + port);
    var builder = new ProcessBuilder(Programs.vecraft("512m", "import", file, "--no-wait", target));
    builder.environment().put("XDG_STATE_HOME", harness.scratch(state).toString());
    builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  /** Runs the importer to its end. */
  void importAll(String state) throws IOException {
    int code = Programs.exitCode(importer(state));
    if (code != 0) {
      throw new IllegalStateException("the import ended with exit code " + code);
    }
  }

  /** Searches with one more field, and returns the ids. Only an empty server may find fewer. */
  static List<String> search(Api api, String level, String path, float[] query, String field) {
    String body = "{\"vector\":%s,\"k\":%d,\"include\":[]%s}";
    JsonNode answer =
        api.read(level, path, body.formatted(Arrays.toString(query), DataSet.K, field));
    List<String> ids = answer.required("results").findValuesAsText("id");
    if (!path.equals(EMPTY_SEARCH) && ids.size() != DataSet.K) {
      throw new IllegalStateException("a search has %d results".formatted(ids.size()));
    }
    return ids;
  }
}
