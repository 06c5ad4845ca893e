package io.vecraft.client;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;

/**
 * Records as JSON, in parts of one request each. What fits into one request stays in one. An id may
 * appear once in all parts, as it may in one request. For use by one thread at a time.
 */
final class RecordParts implements Iterator<RecordParts.Part> {
  /** A cluster takes 16 MiB for one partition, which a few records above this size reach. */
  private static final int LARGE_BYTES = 64 << 10;

  /** Of one request with passages, whose vectors are larger than their texts. */
  private static final int TEXT_BYTES = 1 << 20;

  private final Iterator<? extends Upsert> records;
  private final Limits limits;
  private final Map<String, Integer> indexes = new HashMap<>();
  private final Deque<Encoded> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long largeBytes;
  private boolean isSplit;

  /**
   * The size of requests.
   *
   * @param items the most records that one request may have
   * @param bytes the most bytes
   * @param partItems the records of each request when there are several: none takes long
   * @param partBytes the bytes of each request when there are several
   */
  record Limits(int items, long bytes, int partItems, long partBytes) {
    static final Limits OF_THE_SERVER = new Limits(10_000, (64L << 20) - 1_024, 2_000, 8L << 20);
  }

  /** A record as JSON, and the size of its text. */
  record Encoded(byte[] json, int textBytes) {}

  /** The records of one request, unless they have too much text for passages. */
  record Part(List<Encoded> records) {
    /** Its requests. The collection is looked up only if that makes a difference. */
    CompletableFuture<List<List<byte[]>>> requests(PassageLookup collection) {
      List<List<byte[]>> small = cut(TEXT_BYTES);
      return small.size() == 1
          ? CompletableFuture.completedFuture(small)
          : collection.hasPassages().thenApply(has -> has ? small : cut(Long.MAX_VALUE));
    }

    private List<List<byte[]>> cut(long textMax) {
      List<List<byte[]>> requests = new ArrayList<>();
      long text = 0;
      for (Encoded record : records) {
        if (requests.isEmpty() || (text > 0 && text + record.textBytes() > textMax)) {
          requests.add(new ArrayList<>());
          text = 0;
        }
        requests.get(requests.size() - 1).add(record.json());
        text += record.textBytes();
      }
      return requests;
    }
  }

  RecordParts(Iterable<? extends Upsert> records, Limits limits) {
    this.records = records.iterator();
    this.limits = limits;
  }

  /** The id of a request, counted from 1: the first has that of the whole. */
  static String requestId(String whole, int number) {
    return number == 1 ? whole : Checks.requestId(whole + "-" + number);
  }

  /** A record of a batch; {@code index} is its place, for errors. */
  static byte[] json(Upsert record, long index) {
    String at = "vectors[" + index + "]";
    Checks.recordId(record.id(), at + ".id");
    return Json.write(record.body(), at);
  }

  /** The body of a request. */
  static byte[] body(List<byte[]> records, Map<String, ?> options) {
    long size = records.stream().mapToLong(record -> record.length + 1L).sum();
    ByteArrayOutputStream body = new ByteArrayOutputStream((int) size + 64);
    String separator = "{\"vectors\":[";
    for (byte[] record : records) {
      body.writeBytes(separator.getBytes(StandardCharsets.US_ASCII));
      body.writeBytes(record);
      separator = ",";
    }
    body.write(']');
    options.forEach((name, value) -> {
      body.writeBytes((",\"" + name + "\":").getBytes(StandardCharsets.US_ASCII));
      body.writeBytes(Json.write(value, name));
    });
    body.write('}');
    return body.toByteArray();
  }

  @Override
  public boolean hasNext() {
    return !waiting.isEmpty() || records.hasNext();
  }

  @Override
  public Part next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    while (!isSplit && records.hasNext()) {
      read();
      isSplit =
          waiting.size() > limits.items()
              || waitingBytes > limits.bytes()
              || largeBytes > limits.partBytes();
    }
    List<Encoded> part = new ArrayList<>();
    long size = 0;
    while (hasNext()) {
      if (waiting.isEmpty()) {
        read();
      }
      byte[] record = waiting.element().json();
      size += record.length + 1L;
      if (isSplit
          && !part.isEmpty()
          && (part.size() == limits.partItems() || size > limits.partBytes())) {
        break;
      }
      part.add(waiting.remove());
    }
    return new Part(part);
  }

  private void read() {
    int index = indexes.size();
    Upsert record = records.next();
    byte[] json = json(record, index);
    Integer first = indexes.putIfAbsent(record.id(), index);
    if (first != null) {
      String reason = "id '" + record.id() + "' is also that of vectors[" + first + "]";
      String field = "vectors[" + index + "].id";
      throw new Failure(0, "duplicate_id", reason, field, "", null).exception();
    }
    waiting.add(new Encoded(json, record.textBytes()));
    waitingBytes += json.length + 1L;
    largeBytes += json.length > LARGE_BYTES ? json.length : 0;
  }
}
