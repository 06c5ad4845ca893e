package io.vecraft.edge.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.opentelemetry.context.Scope;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.RequestIds;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Faults;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.limits.Gate;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.service.Services;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Makes the call of every method, refuses what may not pass, counts what ends. Methods that {@link
 * Endpoint} declares public pass untouched, except the login; those that it does not declare are
 * refused.
 */
final class CallInterceptor implements ServerInterceptor {
  /** How long after its deadline a call that does not answer is answered for. */
  static final long GRACE_MS = 1_000;

  private static final int HTTP_OK = 200;

  private final Services services;
  private final Function<String, Optional<Endpoint>> endpoints;

  CallInterceptor(Services services, Function<String, Optional<Endpoint>> endpoints) {
    this.endpoints = endpoints;
    this.services = services;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> server, Metadata metadata, ServerCallHandler<Q, A> next) {
    String method = server.getMethodDescriptor().getFullMethodName();
    Optional<Endpoint> declared = endpoints.apply(method);
    if (declared.isPresent() && declared.get().isPublic() && declared.get() != Endpoint.LOGIN) {
      return next.startCall(server, metadata);
    }
    CallFactory calls = services.calls();
    Transport transport =
        server instanceof Transport direct
            ? direct
            : new Transport.General(ServiceRequestContext.current());
    RequestHeaders headers = transport.headers();
    String requestId = "";
    Optional<Gate.Place> place = Optional.empty();
    io.opentelemetry.context.Context trace = services.traffic().began(headers);
    try (Scope _ = trace.makeCurrent()) {
      boolean writes = declared.isEmpty() || declared.get().permission().writes();
      requestId =
          calls.requestId(headers).orElseGet(writes ? calls::newRequestId : RequestIds::ofRead);
      Endpoint endpoint =
          declared.orElseThrow(() -> Permit.defect(method + " declares no permission"));
      boolean streaming = !server.getMethodDescriptor().getType().serverSendsOneMessage();
      long timeoutMs = timeout(transport, headers, streaming);
      Deadline deadline = Deadline.afterMillis(timeoutMs);
      Call call = calls.call(endpoint, headers, requestId, deadline, transport.client());
      // A caller without a credential must not take the place of one that has it.
      if (endpoint != Endpoint.LOGIN) {
        Gate requests = services.traffic().inFlight().requests();
        place = Optional.of(requests.enter(call.share(), 1, !endpoint.isPolled()));
      }
      GrpcCall grpc = new GrpcCall(call, transport, method, trace);
      return new Noted<>(
          Contexts.interceptCall(
              Context.current().withValue(GrpcCall.KEY, grpc),
              new Counted<>(server, grpc, place),
              metadata,
              next),
          call);
    } catch (Throwable e) {
      place.ifPresent(Gate.Place::close);
      requestId = requestId.isEmpty() ? calls.newRequestId() : requestId;
      VecraftException told = Faults.of(e, false, requestId);
      services.traffic().error(told.code().code());
      services.traffic().ended(trace, "grpc", method, told.code().httpStatus(), requestId, "", 0);
      StatusRuntimeException status = GrpcErrors.of(told, requestId);
      Metadata trailers = trailers(status);
      trailers.put(GrpcCall.REQUEST_ID, requestId);
      server.close(status.getStatus(), trailers);
      return new ServerCall.Listener<>() {};
    }
  }

  /** Lets the audit log have the request of a read. */
  private static final class Noted<Q> extends SimpleForwardingServerCallListener<Q> {
    private final Call call;

    Noted(ServerCall.Listener<Q> next, Call call) {
      super(next);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (message instanceof Message request) {
        call.audit()
            .request(() -> TextFormat.printer().emittingSingleLine(true).printToString(request));
      }
      super.onMessage(message);
    }
  }

  private static Metadata trailers(StatusRuntimeException error) {
    return Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new);
  }

  /** Milliseconds until the answer is due: what the client asks for, within our limit. */
  private long timeout(Transport transport, RequestHeaders headers, boolean streaming) {
    long ms = services.calls().timeoutMs(headers);
    if (headers.contains("grpc-timeout") && transport.timeoutMs() > 0) {
      // Asked for in both ways, the sooner counts.
      long most =
          headers.contains(HeaderNames.TIMEOUT_MS)
              ? ms
              : services.checks().limits().get(Limit.TIMEOUT_MS);
      ms = Math.min(transport.timeoutMs(), most);
    } else if (streaming) {
      transport.timeoutMs(0);
    } else {
      transport.timeoutMs(ms + GRACE_MS);
    }
    return ms;
  }

  /**
   * A call whose end is counted once, whether it is answered or broken off, and which sends nothing
   * but an error until its grants have been checked.
   */
  private final class Counted<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final GrpcCall grpc;
    private final Optional<Gate.Place> place;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean refused;

    Counted(ServerCall<Q, A> server, GrpcCall grpc, Optional<Gate.Place> place) {
      super(server);
      this.place = place;
      this.grpc = grpc;
      grpc.transport().whenOver(() -> end(0));
    }

    @Override
    public void sendHeaders(Metadata headers) {
      grpc.complete(headers);
      super.sendHeaders(headers);
    }

    @Override
    public void sendMessage(A message) {
      if (mayAnswer()) {
        super.sendMessage(message);
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (status.isOk() ? mayAnswer() : !refused) {
        finish(status, trailers);
      }
    }

    /** Closes the call with an error if its method has not checked the caller's grants. */
    private boolean mayAnswer() {
      if (refused) {
        return false;
      }
      try {
        grpc.call().permit().requireChecked();
        return true;
      } catch (VecraftException e) {
        refused = true;
        services.traffic().error(e.code().code());
        StatusRuntimeException error = GrpcErrors.of(e, grpc.call().requestId());
        finish(error.getStatus(), trailers(error));
        return false;
      }
    }

    private void finish(Status status, Metadata trailers) {
      if (!status.isOk()) {
        trailers.discardAll(GrpcCall.REQUEST_ID);
        trailers.put(GrpcCall.REQUEST_ID, grpc.call().requestId());
        if (grpc.failedAt() > 0) {
          trailers.put(GrpcCall.SESSION_TOKEN, services.tokens().encode(grpc.failedAt()));
        }
      }
      end(status.getCode().value());
      super.close(status, trailers);
    }

    private void end(int status) {
      if (ended.getAndSet(true)) {
        return;
      }
      place.ifPresent(Gate.Place::close);
      if (grpc.isWithdrawn()) {
        // Its span is never ended, so it is not exported.
        services.calls().withdraw(grpc.call());
        return;
      }
      grpc.call().audit().ended(grpc.call());
      services
          .traffic()
          .ended(
              grpc.trace(),
              "grpc",
              grpc.method(),
              status == 0 ? HTTP_OK : status,
              grpc.call().requestId(),
              grpc.call().principal().name(),
              grpc.nanos());
    }
  }
}
