package io.vecraft.operator.control;

import io.vecraft.control.ControlFigures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The hosted controllers, each on dedicated threads: no call waits for a cluster. Safe for
 * concurrent use.
 */
public final class ControllerSupervisors implements AutoCloseable {
  /** Each uses threads, connections and memory. */
  static final int CLUSTERS_MAX = 32;

  private static final Duration CLOSE = Duration.ofSeconds(20);

  private final ControlStarter starter;

  /** Guarded by this. */
  private final Map<ControlledCluster, ControllerSupervisor> hosts = new HashMap<>();

  /** Guarded by this. */
  private boolean closed;

  ControllerSupervisors(ControlStarter starter) {
    this.starter = starter;
  }

  /**
   * Starts without controllers and deletes files of killed processes. Called once per process.
   *
   * @param process its name, by which clusters identify the leader
   */
  public static ControllerSupervisors in(String process) {
    PrivateFiles.dropLeftovers();
    return new ControllerSupervisors(new EngineControl(process));
  }

  /** Access to the resources of clusters. */
  public interface Resources {
    /** Whether the resource still exists. */
    boolean isThere(ControlledCluster cluster);

    /** Its state has changed; called on any thread. */
    void changed(ControlledCluster cluster);
  }

  /**
   * Hosts the controller of a cluster, or updates its settings. The controller stops when the
   * resource no longer exists.
   *
   * @return its last known state
   */
  public synchronized ControllerState host(
      ControlledCluster cluster, ControllerSettings hosting, Resources resources) {
    forgetEnded();
    ControllerSupervisor running = hosts.get(cluster);
    if (running != null) {
      running.want(hosting);
      return running.state();
    }
    if (closed || hosts.size() >= CLUSTERS_MAX) {
      return ControllerState.refused(CLUSTERS_MAX);
    }
    ControllerSupervisor host = new ControllerSupervisor(starter, cluster, hosting, resources);
    hosts.put(cluster, host);
    return host.state();
  }

  /** Stops the controller without waiting for the end. */
  public synchronized void end(ControlledCluster cluster) {
    Optional.ofNullable(hosts.remove(cluster)).ifPresent(ControllerSupervisor::end);
  }

  /** Whether a controller runs or is starting. */
  public synchronized boolean hosts(ControlledCluster cluster) {
    return hosts.containsKey(cluster);
  }

  /** Figures of each hosted controller. */
  Map<ControlledCluster, ControlFigures> figures() {
    Map<ControlledCluster, ControllerSupervisor> all;
    synchronized (this) {
      all = Map.copyOf(hosts);
    }
    var figures = new HashMap<ControlledCluster, ControlFigures>();
    all.forEach((cluster, host) -> host.figures().ifPresent(f -> figures.put(cluster, f)));
    return figures;
  }

  private void forgetEnded() {
    hosts.values().removeIf(ControllerSupervisor::isOver);
  }

  /** Stops all and waits for that, up to a limit. */
  @Override
  public void close() {
    List<ControllerSupervisor> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(hosts.values());
      hosts.clear();
    }
    all.forEach(ControllerSupervisor::end);
    long until = System.nanoTime() + CLOSE.toNanos();
    for (ControllerSupervisor host : all) {
      host.awaitEnd(Duration.ofNanos(Math.max(1, until - System.nanoTime())));
    }
  }
}
