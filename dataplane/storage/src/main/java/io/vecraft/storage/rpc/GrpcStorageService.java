package io.vecraft.storage.rpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.load.Admission;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.storage.read.StorageNodeView;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A storage node behind gRPC; for the internal port only.
 *
 * <p>The server must run calls on virtual threads, as {@link InternalServer} does: they may wait
 * until their deadlines. A thread of its own tells the watchers, so that searches that use all
 * processors do not make the node look dead. Closing ends the watches and the pins, and goes before
 * closing the server; the node is the caller's. Safe for concurrent use.
 */
public final class GrpcStorageService implements BindableService, AutoCloseable {
  /** After so long without a change the node is looked at every tenth time only. */
  private static final long QUIET_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** After so long every fortieth time only. */
  private static final long IDLE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final StorageRpcSettings settings;
  private final NodeStates states;
  private final PinLeases pins;
  private final StorageCallHandler calls;
  private final BackgroundLoop teller;
  private long changedNanos = System.nanoTime(); // of the teller

  /** A service for the node. */
  public GrpcStorageService(StorageNodeView node, StorageRpcSettings settings) {
    this(node, settings, Admission.ofProcess());
  }

  /** The same in a process whose other roles admit requests too. */
  public GrpcStorageService(
      StorageNodeView node, StorageRpcSettings settings, Admission admission) {
    this.settings = settings;
    this.states = new NodeStates(node, startId());
    this.pins = new PinLeases(settings.pinLease().toNanos());
    this.calls = new StorageCallHandler(node, settings, states, pins, admission);
    this.teller = new BackgroundLoop("storage-watch", this::pause, this::tell).startOnPlatform();
  }

  private static long startId() {
    long id = new SecureRandom().nextLong();
    return id == 0 ? 1 : id;
  }

  private void tell() {
    if (states.watchers() > 0 && states.look()) {
      changedNanos = System.nanoTime();
    }
    pins.expire();
  }

  private Duration pause() {
    long quiet = System.nanoTime() - changedNanos;
    int pauses = quiet > IDLE_AFTER_NANOS ? 40 : quiet > QUIET_AFTER_NANOS ? 10 : 1;
    return settings.watchInterval().multipliedBy(pauses);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return StrictMessages.of(calls.bindService());
  }

  /** Calls that are being answered, watches aside. */
  public int inFlight() {
    return calls.inFlight();
  }

  /** Processes that watch. */
  public int watchers() {
    return states.watchers();
  }

  /** Pins held for other processes. */
  public int pins() {
    return pins.size();
  }

  /** Ends watches and pins; the node goes on. */
  @Override
  public void close() {
    teller.stop();
    states.end();
    pins.close();
  }
}
