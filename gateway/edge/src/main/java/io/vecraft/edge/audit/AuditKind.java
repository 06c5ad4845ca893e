package io.vecraft.edge.audit;

import io.vecraft.edge.json.JsonOut;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** What an event is about. */
public enum AuditKind {
  LOGIN,
  LOGIN_FAILED,
  UNAUTHENTICATED,
  DENIED,
  CHANGE,
  BOOTSTRAP,
  TAIL_OPENED,
  TAIL_CLOSED,
  JOURNAL_READ,
  AUDIT_READ,
  READ,
  STARTED,
  STOPPED,
  HEAD,
  GAP;

  private final String text = name().toLowerCase(Locale.ROOT);

  /** The names of all kinds. */
  public static List<String> texts() {
    return Arrays.stream(values()).map(AuditKind::text).toList();
  }

  /** Its name in events. */
  public String text() {
    return text;
  }

  /** An event of this kind, as an open JSON object. */
  public JsonOut event() {
    return new JsonOut().object().text("kind", text);
  }
}
