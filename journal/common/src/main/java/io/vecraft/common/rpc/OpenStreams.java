package io.vecraft.common.rpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The streaming calls of a server. A tail or a watch never ends by itself, so a server that stops
 * ends them, and their clients continue at another process. Safe for concurrent use.
 */
final class OpenStreams implements ServerInterceptor {
  private static final Status STOPPING =
      Status.UNAVAILABLE.withDescription("the process is stopping");

  private final Set<Stream<?, ?>> open = ConcurrentHashMap.newKeySet();
  private volatile boolean stopping;

  /** Ends the open streams and all later ones. Their services see a cancellation. */
  void endAll() {
    stopping = true;
    open.forEach(Stream::end);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    var stream = new Stream<>(call);
    ServerCall.Listener<Q> listener = next.startCall(stream, headers);
    open.add(stream);
    if (stopping) {
      stream.end();
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onCancel() {
        open.remove(stream);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        open.remove(stream);
        if (stream.ended) {
          super.onCancel();
        } else {
          super.onComplete();
        }
      }
    };
  }

  /** A call of gRPC is not thread-safe, and its service may be sending while it is ended. */
  private static final class Stream<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private volatile boolean ended;
    private boolean closed;

    Stream(ServerCall<Q, A> call) {
      super(call);
    }

    synchronized void end() {
      if (!closed) {
        ended = true;
        close(STOPPING, new Metadata());
      }
    }

    @Override
    public boolean isCancelled() {
      return ended || super.isCancelled();
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!ended) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(A message) {
      if (!ended) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        super.close(status, trailers);
      }
    }
  }
}
