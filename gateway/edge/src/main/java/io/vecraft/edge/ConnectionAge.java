package io.vecraft.edge;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vecraft.edge.rest.RestErrors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a client is asked to take a new connection, which may lead it to a new gateway.
 *
 * <p>Armeria's own limit also closes a connection between two requests, where the client may be
 * sending the next one. So this one acts only with an answer.
 *
 * @param maxMs 0 for no limit
 */
record ConnectionAge(long maxMs) {
  private static final AttributeKey<Long> DUE_NANOS =
      AttributeKey.valueOf(ConnectionAge.class, "due");

  /** Connections that were opened together get different ages. */
  void begin(Channel channel) {
    if (maxMs > 0) {
      long ms = maxMs + ThreadLocalRandom.current().nextLong(maxMs / 10 + 1);
      channel.attr(DUE_NANOS).set(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms));
    }
  }

  /** True for one request of a connection that is too old. */
  boolean endsWith(ServiceRequestContext context) {
    Channel channel = context.log().partial().channel();
    Long due = channel == null ? null : channel.attr(DUE_NANOS).get();
    if (channel == null || due == null || System.nanoTime() - due < 0) {
      return false;
    }
    // Some clients of REST, such as older ones of the JDK, fail their open requests at a GOAWAY.
    return (!context.sessionProtocol().isMultiplex()
            || RestErrors.isGrpc(context.request().headers()))
        && channel.attr(DUE_NANOS).compareAndSet(due, null);
  }
}
