package io.vecraft.common.rpc;

import io.grpc.Context;
import io.grpc.Detachable;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands a unary call to another thread once, when its request has arrived. With an executor, gRPC
 * itself hands over each of its events: the start, the message and the end. The request is parsed
 * on that thread too, because a large one would hold up the other calls of its connection.
 */
final class UnaryCalls implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(UnaryCalls.class);

  private final Executor threads;
  private final Set<String> nonBlocking;

  private UnaryCalls(Executor threads, Set<String> nonBlocking) {
    this.threads = threads;
    this.nonBlocking = nonBlocking;
  }

  /** Leaves the events of unary calls on the transport's thread; streams run on the executor. */
  static void configure(ServerBuilder<?> server, Executor threads) {
    server
        .directExecutor()
        .callExecutor(
            new ServerCallExecutorSupplier() {
              @Override
              public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata unused) {
                return isUnary(call) ? null : threads;
              }
            });
  }

  /** The methods for a server that was {@linkplain #configure configured}. */
  static ServerServiceDefinition of(
      ServerServiceDefinition methods, Set<String> nonBlocking, Executor threads) {
    return ServerInterceptors.intercept(
        ServerInterceptors.useMarshalledMessages(methods, Services.UNREAD),
        new UnaryCalls(threads, nonBlocking));
  }

  private static boolean isUnary(ServerCall<?, ?> call) {
    return call.getMethodDescriptor().getType() == MethodType.UNARY;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    ServerCall.Listener<Q> method = next.startCall(call, headers);
    return isUnary(call) && !nonBlocking.contains(call.getMethodDescriptor().getFullMethodName())
        ? new HandOver<>(call, method)
        : method;
  }

  private final class HandOver<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;

    /** It holds buffers of the transport until it is closed. */
    private @Nullable InputStream request;

    HandOver(ServerCall<Q, ?> call, ServerCall.Listener<Q> method) {
      super(method);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (request == null && message instanceof Detachable buffers) {
        request = buffers.detach();
      } else {
        // The method itself refuses a second message.
        parse(take());
        super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      InputStream whole = take();
      Runnable traced = io.opentelemetry.context.Context.current().wrap(() -> answer(whole));
      threads.execute(Context.current().wrap(traced));
    }

    @Override
    public void onCancel() {
      release(take());
      super.onCancel();
    }

    @Override
    public void onComplete() {
      release(take());
      super.onComplete();
    }

    private @Nullable InputStream take() {
      InputStream taken = request;
      request = null;
      return taken;
    }

    private void answer(@Nullable InputStream whole) {
      try {
        parse(whole);
        super.onHalfClose();
      } catch (RuntimeException | Error e) {
        LOG.error("a call of {} has failed", call.getMethodDescriptor().getFullMethodName(), e);
        call.close(Status.UNKNOWN.withDescription("the call failed; see the log"), new Metadata());
      }
    }

    @SuppressWarnings("unchecked") // All messages of these methods are streams.
    private void parse(@Nullable InputStream message) {
      try {
        if (message != null) {
          super.onMessage((Q) message);
        }
      } finally {
        release(message);
      }
    }
  }

  private static void release(@Nullable InputStream message) {
    try {
      if (message != null) {
        message.close();
      }
    } catch (IOException e) {
      LOG.debug("a request could not be released", e);
    }
  }
}
