package io.vecraft.coordinator.request;

import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.AliasGuard;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.RequestParts;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Who writes, and within what.
 *
 * @param requestId 1 to 128 characters; a retry with the same id and body gets the first outcome
 * @param idGiven whether the client gave the id, rather than the gateway, whose ids are new
 * @param principal the authenticated caller
 * @param traceId W3C trace id of 32 hexadecimal digits, or empty
 * @param sessionStamp stamp of the session's token, 0 without one: the write comes after it
 * @param deadline when the answer is due
 * @param aliases what must hold if a collection is named by an alias
 * @param tenant whose records are written; present exactly if their collections have tenancy
 */
public record WriteContext(
    String requestId,
    boolean idGiven,
    String principal,
    String traceId,
    long sessionStamp,
    Deadline deadline,
    AliasGuard aliases,
    Optional<String> tenant) {

  /** Under an id that the client gave. */
  public WriteContext(
      String requestId, String principal, String traceId, long sessionStamp, Deadline deadline) {
    this(
        requestId,
        true,
        principal,
        traceId,
        sessionStamp,
        deadline,
        AliasGuard.NONE,
        Optional.empty());
  }

  /** For a part of the request that is journaled with a body of its own. */
  public WriteContext part(int number) {
    return new WriteContext(
        RequestParts.id(requestId, number),
        false,
        principal,
        traceId,
        sessionStamp,
        deadline,
        aliases,
        tenant);
  }

  /** Whether records that the request names by {@code name} may be written to the collection. */
  public boolean accepts(String name, CollectionState found) {
    return aliases.accepts(name, found) && Tenants.fits(tenant, found.getDefinition());
  }

  /** Returns the collection if it is {@linkplain #accepts accepted}, and says why otherwise. */
  public CollectionState check(String name, CollectionState found) {
    Tenants.requireFit(tenant, name, aliases.check(name, found).getDefinition());
    return found;
  }

  /** The id under which a record of the request is stored. */
  public String storedId(String id) {
    return Tenants.storedId(tenant, id);
  }

  /** The id by which the request names the record of one of its operations. */
  public String idOf(Operation operation) {
    String stored = OperationEffect.id(operation);
    return tenant.isPresent() ? Tenants.idOf(stored) : stored;
  }

  /** The digest of the request with that body: the same body for another tenant is no retry. */
  public ByteString digest(ByteString ofBody) {
    return tenant
        .map(name ->
            RequestDigest.ofTexts("tenant", name, HexFormat.of().formatHex(ofBody.toByteArray())))
        .orElse(ofBody);
  }

  /** The same for the records of a tenant. */
  public WriteContext ofTenant(Optional<String> other) {
    return new WriteContext(
        requestId, idGiven, principal, traceId, sessionStamp, deadline, aliases, other);
  }
}
