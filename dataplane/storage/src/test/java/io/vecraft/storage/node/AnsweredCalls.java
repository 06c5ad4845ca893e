package io.vecraft.storage.node;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the calls that the server has begun to answer. */
final class AnsweredCalls implements ClientInterceptor {
  private final AtomicInteger count = new AtomicInteger();

  Channel on(Channel channel) {
    return ClientInterceptors.intercept(channel, this);
  }

  int count() {
    return count.get();
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata request) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onHeaders(Metadata response) {
                count.incrementAndGet();
                super.onHeaders(response);
              }
            },
            request);
      }
    };
  }
}
