package io.vecraft.storage.rpc;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.proto.storage.StorageServiceGrpc;
import io.vecraft.proto.storage.WatchRequest;
import io.vecraft.proto.storage.WatchResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Keeps a watch of a storage node open: opens it again when it breaks or is silent for too long, on
 * another connection then, as the old one may lead nowhere.
 *
 * <p>One thread of its own sees to that. When that thread itself has not run for long, the process
 * was paused, and what the node has said meanwhile has not been read yet: the silence is counted
 * from then.
 */
final class NodeWatch implements AutoCloseable {
  private final String name;
  private final Channel channel;
  private final RemoteStorageSettings settings;
  private final Listener listener;
  private final BackgroundLoop loop;
  private long waitMs; // of the loop; 0 before the first watch

  /** Who is told; never two calls at a time from one watch. Must not block. */
  interface Listener {
    /**
     * The node has said something.
     *
     * @param first the first message of this watch
     * @return whether the node serves now
     */
    boolean told(WatchResponse state, boolean first);

    /** The node is not heard any more. */
    void lost(String why);

    /** Called now and then while the node is heard. */
    void tick();
  }

  NodeWatch(String name, Channel channel, RemoteStorageSettings settings, Listener listener) {
    this.name = name;
    this.channel = channel;
    this.settings = settings;
    this.listener = listener;
    this.loop = new BackgroundLoop("watch-" + name, this::pause, this::watch).startOnPlatform();
  }

  private Duration pause() {
    return Duration.ofMillis(ThreadLocalRandom.current().nextLong(waitMs / 2, waitMs + 1));
  }

  private void watch() throws InterruptedException {
    if (waitMs > 0 && channel instanceof ManagedChannel managed) {
      managed.resetConnectBackoff();
    }
    long shortestMs = settings.reconnectMin().toMillis();
    waitMs = Math.clamp(2 * waitMs, shortestMs, settings.reconnectMax().toMillis());
    var stream = new Stream();
    int heartbeatMs = Math.toIntExact(settings.heartbeat().toMillis());
    StorageServiceGrpc.newStub(channel)
        .withExecutor(MoreExecutors.directExecutor())
        .watch(WatchRequest.newBuilder().setHeartbeatMs(heartbeatMs).build(), stream);
    String why;
    try {
      why = stream.awaitEnd();
    } finally {
      stream.end();
    }
    listener.lost(why);
    if (stream.heard) {
      waitMs = shortestMs;
    }
  }

  /** One watch. */
  private final class Stream implements ClientResponseObserver<WatchRequest, WatchResponse> {
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private final CompletableFuture<ClientCallStreamObserver<WatchRequest>> call =
        new CompletableFuture<>();
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean heard;
    private boolean done; // guarded by this

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
      call.complete(stream);
    }

    @Override
    public void onNext(WatchResponse state) {
      heardNanos = System.nanoTime();
      if (!state.getNode().equals(name)) {
        ended.complete("the process at its address is storage node " + state.getNode());
        return;
      }
      synchronized (this) {
        if (!done && listener.told(state, !heard)) {
          heard = true;
        }
      }
    }

    @Override
    public void onError(Throwable e) {
      ended.complete(Status.fromThrowable(e).toString());
    }

    @Override
    public void onCompleted() {
      ended.complete("it has ended the watch");
    }

    /** Nothing is told after this. */
    private synchronized void end() {
      done = true;
      call.join().cancel("the watch has ended", null);
    }

    /** Returns why it has ended, or that it has been silent. */
    private String awaitEnd() throws InterruptedException {
      long silence = settings.silence().toNanos();
      long step = silence / 4;
      long from = System.nanoTime();
      while (true) {
        long before = System.nanoTime();
        try {
          return ended.get(step, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          // Still open.
        } catch (java.util.concurrent.ExecutionException e) {
          throw new IllegalStateException("the end of a watch is never an exception", e);
        }
        long now = System.nanoTime();
        if (now - before > step + silence / 2) {
          from = now;
        }
        if (now - Math.max(from, heardNanos) > silence) {
          if (channel instanceof ManagedChannel managed) {
            managed.enterIdle();
          }
          return "silent for " + settings.silence().toMillis() + " ms";
        }
        if (heard) {
          listener.tick();
        }
      }
    }
  }

  @Override
  public void close() {
    loop.interrupt(Duration.ZERO);
  }
}
