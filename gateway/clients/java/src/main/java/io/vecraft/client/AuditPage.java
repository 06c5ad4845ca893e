package io.vecraft.client;

import java.util.List;
import java.util.Optional;

/**
 * Some events of the audit log, the oldest first.
 *
 * @param cursor for {@link AuditQuery#after}; empty on the last page. A page before it may have no
 *     events
 */
public record AuditPage(List<AuditEvent> events, Optional<String> cursor) {
  static AuditPage of(Answer answer) {
    return new AuditPage(
        answer.list("events", AuditEvent::of),
        Optional.ofNullable(answer.body().path("cursor").textValue()));
  }
}
