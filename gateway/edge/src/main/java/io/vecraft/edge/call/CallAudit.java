package io.vecraft.edge.call;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.audit.AuditKind;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Holder;
import io.vecraft.edge.json.JsonOut;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the audit log has to know of one call. REST and gRPC report its request, its failure and its
 * end here, so no service can forget a refusal. Safe for concurrent use.
 */
public final class CallAudit {
  private final @Nullable AuditRecorder recorder;
  private final Supplier<InetAddress> address;
  private volatile Supplier<String> request = () -> "";
  private volatile @Nullable VecraftException failure;
  private volatile boolean isTail;

  /**
   * Of a call that has just been made.
   *
   * @param recorder null if nothing is recorded
   */
  CallAudit(@Nullable AuditRecorder recorder, Supplier<InetAddress> address) {
    this.recorder = recorder;
    this.address = address;
  }

  /** Notes the body or message of the call; it is asked for only if requests are recorded. */
  public void request(Supplier<String> text) {
    request = text;
  }

  /** Notes the error that the caller gets. */
  public void failed(VecraftException error) {
    failure = error;
  }

  /** The request has no credential that is accepted, so it never becomes a call. */
  void unauthenticated(
      Endpoint endpoint,
      String requestId,
      String traceId,
      Optional<Holder> holder,
      VecraftException e) {
    if (recorder != null) {
      recorder.unauthenticated(endpoint, requestId, traceId, address.get(), holder, e);
    }
  }

  /** The call is answered; called once. */
  public void ended(Call call) {
    if (recorder != null) {
      recorder.ended(call, failure, isTail);
    }
  }

  /**
   * Records that the call is about to show something, with further fields.
   *
   * @throws VecraftException {@code audit_unavailable} in the strict mode, if that is not durable
   */
  public void shows(Call call, AuditKind kind, Consumer<JsonOut> fields) {
    if (recorder != null) {
      recorder.shows(call, kind, fields);
    }
    if (kind == AuditKind.TAIL_OPENED) {
      isTail = true;
    }
  }

  InetAddress address() {
    return address.get();
  }

  public String requestText() {
    return request.get();
  }
}
