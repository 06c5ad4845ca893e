package io.vecraft.edge;

import static io.vecraft.edge.Listeners.DRAIN_MS;

import com.linecorp.armeria.common.util.EventLoopGroups;
import com.linecorp.armeria.server.ServerBuilder;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.TimeUnit;

/** The threads of an HTTP server, which end as soon as it stops. */
public final class ServerThreads {
  private ServerThreads() {}

  /** Netty's threads would each wait 2 s for more work, after all connections are closed. */
  public static void addTo(ServerBuilder builder, int threads) {
    EventLoopGroup workers =
        EventLoopGroups.builder().numThreads(threads).gracefulShutdownMillis(0, DRAIN_MS).build();
    builder
        .workerGroup(workers, true)
        .bossGroupFactory(name -> {
          EventLoopGroup acceptor = EventLoopGroups.newEventLoopGroup(1, name);
          // Armeria stops it with Netty's default, in a later listener. The first call counts.
          var unused =
              workers
                  .terminationFuture()
                  .addListener(_ -> {
                    var unusedEnd = acceptor.shutdownGracefully(0, DRAIN_MS, TimeUnit.MILLISECONDS);
                  });
          return acceptor;
        });
  }
}
