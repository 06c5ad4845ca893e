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
import io.vecraft.common.load.Claim;
import io.vecraft.coordinator.Share;
import io.vecraft.coordinator.request.RequestIds;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Faults;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.call.RunningRequest;
import io.vecraft.edge.call.RunningRequests;
import io.vecraft.edge.limits.Gate;
import io.vecraft.edge.limits.HeldBody;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.LoginLimit;
import io.vecraft.edge.service.CallServices;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Makes the call of every method, refuses what may not pass, counts what ends. Methods that {@link
 * Endpoint} declares public pass untouched, except the login; those that it does not declare are
 * refused.
 */
final class CallInterceptor implements ServerInterceptor {
  /** How long after its deadline a call that does not answer is answered for. */
  static final long GRACE_MS = 1_000;

  private static final int HTTP_OK = 200;

  private final CallServices services;
  private final Executor blocking;
  private final Function<String, Optional<Endpoint>> endpoints;

  CallInterceptor(
      CallServices services, Executor blocking, Function<String, Optional<Endpoint>> endpoints) {
    this.blocking = blocking;
    this.endpoints = endpoints;
    this.services = services;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> server, Metadata metadata, ServerCallHandler<Q, A> next) {
    String method = server.getMethodDescriptor().getFullMethodName();
    Optional<Endpoint> declared = endpoints.apply(method);
    Transport transport =
        server instanceof Transport direct
            ? direct
            : new Transport.General(ServiceRequestContext.current());
    InFlight inFlight = services.traffic().inFlight();
    Claim claim = inFlight.admission().open();
    transport.carry(claim, inFlight);
    if (declared.isPresent() && declared.get().isPublic() && declared.get() != Endpoint.LOGIN) {
      claim.commit();
      Consumer<Throwable> refuse =
          e -> refuse(server, Faults.of(e, false, ""), services.calls().newRequestId());
      return receiving(
          server,
          next.startCall(server, metadata),
          transport,
          rules(claim, small(), () -> {}, refuse));
    }
    CallFactory calls = services.calls();
    RequestHeaders headers = transport.headers();
    String requestId = "";
    Optional<Gate.Place> place = Optional.empty();
    io.opentelemetry.context.Context trace = services.traffic().began(headers);
    try (Scope _ = trace.makeCurrent()) {
      boolean writes = declared.isEmpty() || declared.get().permission().writes();
      requestId =
          writes
              ? calls.writeId(headers, /* isNative= */ method.startsWith("vecraft."))
              : calls.requestId(headers).orElseGet(RequestIds::ofRead);
      Endpoint endpoint =
          declared.orElseThrow(() -> Permit.defect(method + " declares no permission"));
      boolean streaming = !server.getMethodDescriptor().getType().serverSendsOneMessage();
      Deadline deadline = claim.deadline(timeout(transport, headers, streaming));
      Call call = calls.call(endpoint, headers, requestId, deadline, transport.client());
      Share share = call.share();
      claim.countTo(share.customer());
      if (writes || endpoint == Endpoint.LOGIN) {
        claim.commit();
      }
      // A caller without a credential must not take the place of one that has it.
      if (endpoint != Endpoint.LOGIN) {
        place = Optional.of(inFlight.begin(share, endpoint.isPolled()));
      }
      var grpc = new GrpcCall(call, claim, transport, method, trace);
      HeldBody body = inFlight.body(share, claim, deadline);
      RunningRequests all = services.traffic().running();
      RunningRequest running = all.of(call, claim, "grpc", method, System.nanoTime());
      if (place.isPresent() && !streaming && transport.mayWait()) {
        all.add(running);
      }
      var counted = new Counted<>(server, grpc, running, place, body);
      var listener =
          new Noted<>(
              Contexts.interceptCall(
                  Context.current().withValue(GrpcCall.KEY, grpc), counted, metadata, next),
              call);
      LongPredicate hold = endpoint == Endpoint.LOGIN ? small() : body::growSoon;
      return receiving(
          server,
          listener,
          transport,
          rules(claim, hold, () -> body.takeTurn(method), counted::refuse));
    } catch (Throwable e) {
      place.ifPresent(Gate.Place::close);
      requestId = requestId.isEmpty() ? calls.newRequestId() : requestId;
      VecraftException told = Faults.of(e, false, requestId);
      services.traffic().ended(trace, "grpc", method, told.code().httpStatus(), requestId, null, 0);
      refuse(server, told, requestId);
      return new ServerCall.Listener<>() {};
    }
  }

  private void refuse(ServerCall<?, ?> server, VecraftException why, String requestId) {
    services.traffic().error(why.code().code());
    StatusRuntimeException status = GrpcErrors.of(why, requestId);
    Metadata trailers = trailers(status);
    trailers.put(GrpcCall.REQUEST_ID, requestId);
    server.close(status.getStatus(), trailers);
  }

  /** Bounds the message of a caller without a credential. */
  private static LongPredicate small() {
    var bytes = new AtomicLong();
    return more -> {
      LoginLimit.check(bytes.addAndGet(more) - RequestMessage.PREFIX_BYTES);
      return true;
    };
  }

  private RequestMessage.Rules rules(
      Claim claim, LongPredicate hold, Runnable turn, Consumer<Throwable> refuse) {
    long bytesMax = services.checks().limits().get(Limit.BODY_BYTES);
    return new RequestMessage.Rules(
        services.traffic(), blocking, bytesMax, claim, hold, turn, refuse);
  }

  /** The direct path and a client's stream bring their messages themselves. */
  private static <Q> ServerCall.Listener<Q> receiving(
      ServerCall<Q, ?> server,
      ServerCall.Listener<Q> next,
      Transport transport,
      RequestMessage.Rules rules) {
    return transport instanceof Transport.General(ServiceRequestContext context)
            && context.hasAttr(GrpcApi.UNREAD)
        ? new RequestMessage<>(server, next, context, rules)
        : next;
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
    private final RunningRequest running;
    private final HeldBody body;
    private final Optional<Gate.Place> place;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean refused;

    Counted(
        ServerCall<Q, A> server,
        GrpcCall grpc,
        RunningRequest running,
        Optional<Gate.Place> place,
        HeldBody body) {
      super(server);
      this.running = running;
      this.body = body;
      this.place = place;
      this.grpc = grpc;
      grpc.transport().whenOver(() -> end(Status.Code.CANCELLED.value()));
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
        refuse(e);
        return false;
      }
    }

    /** Closes the call with an error, before its method has done anything or sent anything. */
    void refuse(Throwable thrown) {
      refused = true;
      VecraftException told = Faults.of(thrown, false, grpc.call().requestId());
      if (!isCancelled()) {
        services.traffic().error(told.code().code());
        StatusRuntimeException error = GrpcErrors.of(told, grpc.call().requestId());
        finish(error.getStatus(), trailers(error));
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
      body.close();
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
              running,
              grpc.nanos());
    }
  }
}
