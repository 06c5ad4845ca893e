package io.vecraft.edge.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.UnsafeByteOperations;
import io.vecraft.proto.journal.AuditBatch;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;

/** Gives the events of one gateway their numbers and their chain. For one thread. */
final class AuditLines {
  /** More than a line has before and after the fields of its entry. */
  private static final int FRAME_BYTES = 192;

  private final String gateway;
  private final AuditChain hashes = new AuditChain();
  private long number;
  private String chain;
  private long prefixMillis = -1;
  private byte[] prefix = {};

  /**
   * Events that follow those which are {@linkplain #confirm confirmed}.
   *
   * @param id of the append
   * @param heads the lines of those that are also written outside of the journal
   * @param number of the last one
   * @param chain of the last one
   */
  record Batch(
      String id,
      AuditBatch message,
      List<AuditBuffer.Entry> entries,
      List<byte[]> heads,
      long number,
      String chain) {}

  /** A buffer whose bytes are hashed and handed on in place. */
  private static final class Bytes extends ByteArrayOutputStream {
    Bytes(int size) {
      super(size);
    }

    byte[] array() {
      return buf;
    }
  }

  AuditLines(String gateway) {
    this.gateway = gateway;
    this.chain = gateway;
  }

  Batch batch(List<AuditBuffer.Entry> entries) {
    var out = new Bytes(entries.stream().mapToInt(e -> e.fields().length + FRAME_BYTES).sum());
    var requests = new LinkedHashSet<String>();
    var heads = new ArrayList<byte[]>();
    long last = number;
    String link = chain;
    for (AuditBuffer.Entry entry : entries) {
      int from = out.size();
      last += entry.skips() + 1;
      out.writeBytes(prefix(entry.millis()));
      out.writeBytes((last + ",").getBytes(US_ASCII));
      out.write(entry.fields(), 1, entry.fields().length - 2);
      link = hashes.next(link, out.array(), from, out.size());
      out.writeBytes(
          (AuditChain.BEFORE_CHAIN + link + AuditChain.AFTER_CHAIN + "\n").getBytes(US_ASCII));
      if (entry.isHead()) {
        heads.add(Arrays.copyOfRange(out.array(), from, out.size()));
      }
      if (!entry.requestId().isEmpty()) {
        requests.add(entry.requestId());
      }
    }
    AuditBatch message =
        AuditBatch.newBuilder()
            .setEvents(UnsafeByteOperations.unsafeWrap(out.array(), 0, out.size()))
            .addAllRequestIds(requests)
            .build();
    // No request id has a slash, so that of a batch is never the id of one of its events.
    return new Batch(gateway + "/" + (number + 1), message, entries, heads, last, link);
  }

  private byte[] prefix(long millis) {
    if (millis != prefixMillis) {
      prefixMillis = millis;
      String time = AuditChain.time(millis);
      prefix =
          (AuditChain.BEFORE_TIME + time + "\",\"gateway\":\"" + gateway + "\",\"number\":")
              .getBytes(US_ASCII);
    }
    return prefix;
  }

  /** The batch is durable: the next one continues it. */
  void confirm(Batch batch) {
    number = batch.number();
    chain = batch.chain();
  }
}
