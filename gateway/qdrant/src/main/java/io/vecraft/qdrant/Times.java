package io.vecraft.qdrant;

import com.google.protobuf.Timestamp;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.index.filter.StoredTime;
import java.time.DateTimeException;
import java.time.Instant;

/** The times in conditions and in {@code start_from}. */
public final class Times {
  private Times() {}

  /** Reads a time that may lack its zone, which is UTC then, its seconds or its time of day. */
  public static Timestamp parse(String text, String field) {
    Instant time =
        StoredTime.parse(text)
            .orElseThrow(() ->
                Checks.invalid(
                    "\"%s\" is not a date or time such as 2026-03-01 or 2026-03-01T12:00:00Z"
                        .formatted(JsonIn.shown(text)),
                    field));
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }

  static Instant instant(Timestamp time, String field) {
    try {
      return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    } catch (DateTimeException | ArithmeticException e) {
      throw Checks.invalid("the time is out of range", field);
    }
  }
}
