package io.vecraft.bench.large;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.GeneratedEmbeddings;
import io.vecraft.bench.large.ExactNeighbours.Among;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * The bodies of the writes and searches of a large load, and what the server should answer. The id
 * of a record is its row. Thread-safe.
 */
final class LargeRecords {
  static final int QUERIES = 200;
  private static final int LABELS = 100;

  private final GeneratedEmbeddings embeddings;
  private final ExactNeighbours exact;
  private final int loaded;
  private final AtomicLong nextQuery = new AtomicLong(QUERIES);
  private final AtomicInteger smallWrites = new AtomicInteger();
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong inTenth = new AtomicLong();

  /**
   * @param loaded the rows of the load; later ones are small writes, which no filter matches
   */
  LargeRecords(GeneratedEmbeddings embeddings, int loaded) {
    this.embeddings = embeddings;
    this.loaded = loaded;
    this.exact =
        new ExactNeighbours(
            IntStream.range(0, QUERIES).mapToObj(this::query).toArray(float[][]::new));
  }

  int loaded() {
    return loaded;
  }

  int dimension() {
    return embeddings.dimension();
  }

  /** The records that the server should have once all upserts are acknowledged. */
  long expected(Among among) {
    return written.get() - (among == Among.TENTH_DELETED ? inTenth.get() : 0);
  }

  /** The upsert of rows, with vectors in base64 as the importer sends them. Once for each row. */
  byte[] upsert(int first, int count) {
    float[][] vectors = new float[count][];
    int[] labels = new int[count];
    var bytes = ByteBuffer.allocate(dimension() * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    var body = new ByteArrayOutputStream(count * (bytes.capacity() * 4 / 3 + 80));
    for (int i = 0; i < count; i++) {
      int row = first + i;
      vectors[i] = embeddings.vector(row);
      labels[i] = row < loaded ? row % LABELS : LABELS;
      bytes.asFloatBuffer().put(vectors[i]);
      String before = i == 0 ? "{\"vectors\":[" : "\"},";
      String fields = "{\"id\":\"" + row + "\",\"metadata\":{\"label\":" + labels[i] + "}";
      body.writeBytes((before + fields + ",\"vector\":\"").getBytes(US_ASCII));
      body.writeBytes(Base64.getEncoder().encode(bytes.array()));
    }
    body.writeBytes("\"}]}".getBytes(US_ASCII));
    exact.add(first, vectors, labels);
    written.addAndGet(count);
    inTenth.addAndGet(IntStream.of(labels).filter(l -> !Among.TENTH_DELETED.has(l)).count());
    return body.toByteArray();
  }

  /** The upsert of one further record. */
  byte[] smallUpsert() {
    return upsert(loaded + smallWrites.getAndIncrement(), 1);
  }

  private float[] query(long number) {
    return embeddings.vector(-1 - number);
  }

  /** A search for a vector that no earlier one had, so that no cache has its answer. */
  String newSearch(Among among) {
    return search(among, nextQuery.getAndIncrement());
  }

  String search(Among among, long query) {
    String filter = among.filter().isEmpty() ? "" : ",\"filters\":\"" + among.filter() + "\"";
    return "{\"vector\":" + Arrays.toString(query(query)) + ",\"k\":" + DataSet.K + filter + "}";
  }

  /** How many true neighbours of one of the first {@link #QUERIES} queries an answer has. */
  long correct(Among among, int query, JsonNode answer) {
    List<Integer> wanted = exact.of(among, query);
    return answer
        .required("results")
        .valueStream()
        .map(hit -> hit.required("id").asInt())
        .distinct()
        .filter(wanted::contains)
        .count();
  }
}
