package io.vecraft.edge.call;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.Share;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.edge.auth.CallScope;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.limits.TenantCharge;
import java.util.Optional;

/**
 * One call and what all calls have in common.
 *
 * @param requestId given by the client or made here
 * @param idGiven whether the client gave it
 * @param permit who is calling, and whether the grants have been checked
 * @param traceId W3C trace id, or empty
 * @param sessionStamp stamp of the session's token, 0 without one
 * @param owner the resource on whose behalf collections are made and changed
 * @param tenant that the header {@code X-Tenant} names
 * @param deadline when the answer is due
 * @param warnings what the gateway adds to the answer
 * @param audit what the audit log learns of it
 * @param charge what it has taken from the rate of its tenant
 */
public record Call(
    String requestId,
    boolean idGiven,
    Permit permit,
    String traceId,
    long sessionStamp,
    Optional<String> owner,
    Optional<String> tenant,
    Deadline deadline,
    CallWarnings warnings,
    CallAudit audit,
    ReliedEmbeddings embeddings,
    TenantCharge charge) {

  /** A call without warnings so far. */
  Call(
      String requestId,
      boolean idGiven,
      Permit permit,
      String traceId,
      long sessionStamp,
      Optional<String> owner,
      Optional<String> tenant,
      Deadline deadline,
      CallAudit audit,
      TenantCharge charge) {
    this(
        requestId,
        idGiven,
        permit,
        traceId,
        sessionStamp,
        owner,
        tenant,
        deadline,
        new CallWarnings(),
        audit,
        new ReliedEmbeddings(permit),
        charge);
  }

  /** Who is calling. */
  public Principal principal() {
    return permit.principal();
  }

  /**
   * To whom its use of bounded pools is counted. A tenant that is merely named counts within its
   * caller, or any caller could use up the share of another customer.
   */
  public Share share() {
    Principal principal = principal();
    String caller = principal.equals(Principal.LOCAL) ? "" : principal.name();
    return new Share(
        caller,
        principal
            .access()
            .onlyTenant()
            .map(own -> "/" + own)
            .or(() -> tenant.map(named -> caller + "/" + named))
            .orElse(caller));
  }

  /** The engine reads nothing without a deadline, so an unchecked call does not get it. */
  @Override
  public Deadline deadline() {
    permit.requireChecked();
    return deadline;
  }

  /** As the write path needs it; refused until the grants have been checked. */
  public WriteContext writeContext() {
    CallScope scope = permit.writeScope();
    return new WriteContext(
        requestId,
        idGiven,
        principal().name(),
        traceId,
        sessionStamp,
        deadline,
        embeddings.addedTo(scope.guard()),
        scope.tenant());
  }

  /** The same call with another deadline, which also passes when its caller has gone. */
  public Call until(Deadline other) {
    return new Call(
        requestId,
        idGiven,
        permit,
        traceId,
        sessionStamp,
        owner,
        tenant,
        deadline.at(other.nanos()),
        warnings,
        audit,
        embeddings,
        charge);
  }

  /** The same call with a session of at least that stamp. */
  public Call inSession(long stamp) {
    return new Call(
        requestId,
        idGiven,
        permit,
        traceId,
        Math.max(sessionStamp, stamp),
        owner,
        tenant,
        deadline,
        warnings,
        audit,
        embeddings,
        charge);
  }
}
