package io.vecraft.journal.api;

/** The ids under which the parts of one request are in the journal, such as {@code abc~2}. */
public final class RequestParts {
  /** Between a request id and the number of a part; not allowed in request ids. */
  private static final char MARK = '~';

  private RequestParts() {}

  /** The id of a part. */
  public static String id(String requestId, int number) {
    return requestId + MARK + number;
  }

  /** The id of the request that a record of the journal belongs to. */
  public static String request(String idOfRecord) {
    int mark = idOfRecord.indexOf(MARK);
    return mark < 0 ? idOfRecord : idOfRecord.substring(0, mark);
  }
}
