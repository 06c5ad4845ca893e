package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.REQUEST_ID;
import static io.vecraft.edge.response.Formats.STAMP;
import static io.vecraft.edge.response.Formats.TEXT;

import io.vecraft.edge.call.Call;

/**
 * The result of a write, with the fields that end the responses of all writes.
 *
 * @param stamp of the write in the journal
 */
public record Written<T>(T value, Call call, long stamp, String sessionToken) {
  /** The table of a response: the fields of the value, then those of all writes. */
  static <T> ResponseTable<Written<T>> table(String name, ResponseTable<T> value) {
    return table(name, value, STAMP);
  }

  static <T> ResponseTable<Written<T>> table(
      String name, ResponseTable<T> value, Format<Long> stamp) {
    var receipt =
        new ResponseTable<Written<T>>()
            .ifAny("warnings", Found.WARNINGS, w -> w.call.warnings().all())
            .field("hlc", stamp, Written::stamp)
            .field("request_id", REQUEST_ID, w -> w.call.requestId())
            .field("session_token", TEXT.as("SessionToken"), Written::sessionToken);
    return new ResponseTable<Written<T>>(name)
        .include(value, Written::value)
        .include(receipt, w -> w)
        .inMessage("receipt");
  }

  /** The table of a response that names its subject, and says what has become of it. */
  static ResponseTable<Written<String>> outcome(
      String name, String field, Format<String> format, String outcome) {
    var subject = new ResponseTable<String>().field(field, format, text -> text);
    return table(name, subject.constant("outcome", outcome));
  }
}
