package io.vecraft.client;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Which events of the audit log are wanted: those that meet all conditions. Immutable. */
public final class AuditQuery {
  /** Every event. */
  public static final AuditQuery ALL = new AuditQuery(Map.of());

  private final Map<String, String> parameters;

  private AuditQuery(Map<String, String> parameters) {
    this.parameters = parameters;
  }

  private AuditQuery with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(parameters);
    more.put(name, value);
    return new AuditQuery(more);
  }

  /** Such as {@code read}, {@code denied} or {@code login}. */
  public AuditQuery kind(String kind) {
    return with("kind", kind);
  }

  /** The caller: the name of a user, the id of a key, or {@code ISSUER:SUBJECT}. */
  public AuditQuery principal(String name) {
    return with("principal", name);
  }

  /** The id of the key or token that was used. */
  public AuditQuery credential(String id) {
    return with("credential", id);
  }

  public AuditQuery collection(String name) {
    return with("collection", name);
  }

  public AuditQuery tenant(String tenant) {
    return with("tenant", tenant);
  }

  /** Reads that returned this record; they are recorded at the level {@code results}. */
  public AuditQuery record(String id) {
    return with("record", id);
  }

  public AuditQuery requestId(String id) {
    return with("request_id", id);
  }

  /** Not before this millisecond. */
  public AuditQuery from(Instant time) {
    return with("from", time.toString());
  }

  /** Not after this millisecond. */
  public AuditQuery to(Instant time) {
    return with("to", time.toString());
  }

  /** The most events of a page. */
  public AuditQuery limit(int events) {
    return with("limit", Integer.toString(events));
  }

  /** Continues at {@link AuditPage#cursor}. */
  public AuditQuery after(String cursor) {
    return with("cursor", cursor);
  }

  RestRequest request(String path) {
    RestRequest request = RestRequest.of("GET", path);
    for (Map.Entry<String, String> parameter : parameters.entrySet()) {
      request = request.query(parameter.getKey(), parameter.getValue());
    }
    return request;
  }

  @Override
  public String toString() {
    return "AuditQuery" + parameters;
  }
}
