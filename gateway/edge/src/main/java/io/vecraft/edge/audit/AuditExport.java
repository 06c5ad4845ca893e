package io.vecraft.edge.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.common.Deadline;
import io.vecraft.edge.json.JsonOut;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The lines of an export: the events of a scan, then an end line with their number and their hash.
 * A copy without that line is not complete. For one thread.
 */
public final class AuditExport {
  /** How an end line begins; no event does. */
  public static final String END = "{\"kind\":\"end\"";

  private static final long STEP_MS = 30_000;

  private final AuditScan scan;
  private final long millis;
  private final MessageDigest digest = AuditChain.sha256();
  private long events;
  private boolean ended;

  /**
   * An export that has returned no line.
   *
   * @param millis a time before the scan was opened
   */
  public AuditExport(AuditScan scan, long millis) {
    this.scan = scan;
    this.millis = millis;
  }

  public boolean isDone() {
    return ended;
  }

  /** The next lines, without their line feeds; there may be none although it is not done. */
  public List<String> next() {
    var lines = new ArrayList<String>();
    for (AuditScan.Event event : scan.next(Integer.MAX_VALUE, Deadline.afterMillis(STEP_MS))) {
      lines.add(event.line());
      digest.update(event.line().getBytes(UTF_8));
      digest.update((byte) '\n');
      events++;
    }
    if (scan.isDone()) {
      ended = true;
      lines.add(endLine());
    }
    return lines;
  }

  private String endLine() {
    JsonOut out = new JsonOut().object().text("kind", "end").text("time", AuditChain.time(millis));
    scan.query().describeRange(out);
    return out.bool("filtered", scan.query().isFiltered())
        .bool("from_beginning", scan.isFromBeginning())
        .number("events", events)
        .text("sha256", HexFormat.of().formatHex(digest.digest()))
        .endObject()
        .string();
  }
}
