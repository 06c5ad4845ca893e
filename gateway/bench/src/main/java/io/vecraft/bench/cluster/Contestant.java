package io.vecraft.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.data.DataSet;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A running database, which is measured through one port. */
interface Contestant extends AutoCloseable {

  enum Call {
    SEARCH("search"),
    STRONG("strong search"),
    WRITE("write");

    final String text;

    Call(String text) {
      this.text = text;
    }
  }

  int port();

  /** The role of each of its processes, by their ids. */
  Map<Long, String> processes();

  /** Stores the vectors in one shard, with two replicas if it has several nodes. */
  void load(DataSet set) throws IOException;

  /** A request for each vector; none if it lacks that call. */
  List<byte[]> requests(Call call, float[][] vectors);

  /** The rows that a search has found. */
  IntStream rows(JsonNode answer);

  @Override
  void close() throws IOException;
}
