package io.vecraft.edge.call;

import com.google.common.net.InetAddresses;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.audit.AuditKind;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.audit.AuditWriter;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Holder;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.metrics.Metrics;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes audit events of calls. Safe for concurrent use. */
public final class AuditRecorder implements Audit {
  /** Long enough for the election of a leader. */
  private static final long STRICT_MS = 10_000;

  private static final int TEXT_CHARS_MAX = 4_096;
  private static final int COLLECTIONS_MAX = 100;
  private static final List<String> OPERATIONS =
      Arrays.stream(Endpoint.values()).map(row -> row.name().toLowerCase(Locale.ROOT)).toList();

  private final AuditWriter writer;
  private final AuditSettings settings;
  private final Runnable bootstrapUsed;

  public AuditRecorder(AuditWriter writer, AuditSettings settings, Metrics metrics) {
    this.writer = writer;
    this.settings = settings;
    this.bootstrapUsed =
        metrics
            .counter(
                "vecraft_gateway_bootstrap_key_calls_total",
                "Calls that were made with the first key")
            .labels();
  }

  @Override
  public void login(Call call, String principal, String credential) {
    JsonOut event =
        AuditKind.LOGIN.event().text("principal", principal).text("credential", credential);
    add(call, origin(event, call).text("outcome", "ok"));
  }

  @Override
  public void loginFailed(Call call, String principal) {
    if (writer.repeats().admits(AuditKind.LOGIN_FAILED, text(call.audit().address()))) {
      JsonOut event = optional(AuditKind.LOGIN_FAILED.event(), "principal", principal);
      add(call, origin(event, call).text("outcome", ErrorCode.UNAUTHENTICATED.code()));
    }
  }

  @Override
  public void changed(Call call, String subject, Map<String, String> details) {
    JsonOut event = event(AuditKind.CHANGE, call, null).text("subject", subject);
    if (!details.isEmpty()) {
      event.object("details");
      new TreeMap<>(details).forEach(event::text);
      event.endObject();
    }
    add(call, event);
  }

  void unauthenticated(
      Endpoint endpoint,
      String requestId,
      String traceId,
      InetAddress from,
      Optional<Holder> holder,
      VecraftException e) {
    String address = text(from);
    boolean admitted =
        holder.isPresent()
            ? writer.repeats().admitsRefused(holder.get().credentialId())
            : writer.repeats().admits(AuditKind.UNAUTHENTICATED, address);
    if (admitted) {
      JsonOut event =
          AuditKind.UNAUTHENTICATED
              .event()
              .text("principal", holder.map(Holder::principal))
              .text("credential", holder.map(Holder::credentialId))
              .text("address", address)
              .text("operation", OPERATIONS.get(endpoint.ordinal()))
              .text("request_id", requestId);
      optional(event, "trace_id", traceId).text("outcome", e.code().code());
      var _ = writer.add(reason(event, e), requestId);
    }
  }

  /** Records what the end of any call may be. */
  void ended(Call call, @Nullable VecraftException failure, boolean isTail) {
    String principal = call.principal().name();
    if (call.principal().credentialId().equals(Authenticator.BOOTSTRAP)) {
      bootstrapUsed.run();
      if (writer.repeats().admits(AuditKind.BOOTSTRAP, principal)) {
        add(call, event(AuditKind.BOOTSTRAP, call, failure));
      }
    }
    if (isTail) {
      add(call, event(AuditKind.TAIL_CLOSED, call, failure));
    } else if (failure != null
        && isDenial(failure)
        && writer.repeats().admits(AuditKind.DENIED, principal)) {
      add(call, reason(event(AuditKind.DENIED, call, failure), failure));
    }
  }

  /** See {@link CallAudit#shows}. */
  void shows(Call call, AuditKind kind, Consumer<JsonOut> fields) {
    JsonOut event = event(kind, call, null);
    fields.accept(event);
    requireIfStrict(call, List.of(writer.add(event, call.requestId())));
  }

  /** Adds an event of a read; {@link #requireIfStrict} takes the result. */
  public CompletableFuture<Boolean> read(Call call, JsonOut event) {
    return writer.add(event, call.requestId());
  }

  public boolean isStrict() {
    return settings.mode() == AuditSettings.Mode.STRICT;
  }

  public AuditSettings settings() {
    return settings;
  }

  /** In the strict mode, waits until the events are durable. */
  public void requireIfStrict(Call call, List<CompletableFuture<Boolean>> added) {
    if (!isStrict()) {
      return;
    }
    long left = TimeUnit.NANOSECONDS.toMillis(call.deadline().remainingNanos());
    Deadline deadline = Deadline.afterMillis(Math.clamp(left, 0, STRICT_MS));
    for (CompletableFuture<Boolean> event : added) {
      if (!writer.await(event, deadline)) {
        throw new VecraftException(
            ErrorCode.AUDIT_UNAVAILABLE,
            "the answer is withheld, because its audit event could not be written: "
                + writer.problem().orElse("the journal has not taken it in time"));
      }
    }
  }

  /** An open event with what all events of a call have; the collections are those of its check. */
  private JsonOut event(AuditKind kind, Call call, @Nullable VecraftException failure) {
    Optional<String> moved = isDenial(failure) ? call.permit().movedOutOfReach() : Optional.empty();
    List<String> all = moved.map(List::of).orElseGet(call.permit()::collections);
    JsonOut event = event(kind, call, all.isEmpty() ? "" : all.getFirst(), failure);
    if (all.size() > 1) {
      event.array("collections");
      all.stream().limit(COLLECTIONS_MAX).forEach(event::text);
      event.endArray();
    }
    return event;
  }

  private static boolean isDenial(@Nullable VecraftException failure) {
    return failure != null && failure.code() == ErrorCode.PERMISSION_DENIED;
  }

  /** The same of a collection; empty for none. */
  public JsonOut event(
      AuditKind kind, Call call, String collection, @Nullable VecraftException failure) {
    Permit permit = call.permit();
    JsonOut event = kind.event().text("principal", call.principal().name());
    origin(optional(event, "credential", call.principal().credentialId()), call);
    Optional<String> grant = collection.isEmpty() ? permit.grant() : permit.grantOn(collection);
    return optional(event, "collection", collection)
        .text("tenant", permit.tenant())
        .text("grant", isDenial(failure) ? Optional.empty() : grant)
        .text("outcome", failure == null ? "ok" : failure.code().code());
  }

  private static JsonOut origin(JsonOut event, Call call) {
    event
        .text("address", text(call.audit().address()))
        .text("operation", OPERATIONS.get(call.permit().endpoint().ordinal()))
        .text("request_id", call.requestId());
    return optional(event, "trace_id", call.traceId());
  }

  private static JsonOut reason(JsonOut event, VecraftException e) {
    return event.text(
        "reason", e.reason().substring(0, Math.min(e.reason().length(), TEXT_CHARS_MAX)));
  }

  private static JsonOut optional(JsonOut event, String name, String value) {
    return value.isEmpty() ? event : event.text(name, value);
  }

  private static String text(InetAddress address) {
    return InetAddresses.toAddrString(address);
  }

  private void add(Call call, JsonOut event) {
    var _ = writer.add(event, call.requestId());
  }
}
