package io.vecraft.operator.control;

import io.vecraft.common.Threads;
import io.vecraft.control.ControlFigures;
import io.vecraft.operator.control.ControlStarter.Running;
import io.vecraft.operator.control.ControllerSupervisors.Resources;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises the controller of one cluster on a dedicated thread:
 *
 * <ol>
 *   <li>Certificates and keys are written to private files.
 *   <li>The controller is started on another thread, because it may wait for the cluster
 *       indefinitely.
 *   <li>Periodically, changed files are rewritten and a changed state is reported.
 *   <li>The controller restarts when its fixed settings change, and after a delay when it could not
 *       start. It stops on request, or when the resource no longer exists.
 * </ol>
 *
 * Safe for concurrent use.
 */
final class ControllerSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerSupervisor.class);
  private static final Duration LOOK = Duration.ofMillis(500);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** Closing waits for others; after this time, it continues in the background. */
  private static final Duration GIVE_UP = Duration.ofSeconds(10);

  private final ControlStarter starter;
  private final ControlledCluster cluster;
  private final Resources resources;
  private final Thread thread;
  private volatile ControllerSettings wanted;
  private volatile ControllerState state = ControllerState.STARTING;
  private volatile Optional<Running> running = Optional.empty();
  private volatile boolean ended;

  /** Starts to supervise. */
  ControllerSupervisor(
      ControlStarter starter,
      ControlledCluster cluster,
      ControllerSettings wanted,
      Resources resources) {
    this.starter = starter;
    this.cluster = cluster;
    this.wanted = wanted;
    this.resources = resources;
    this.thread = Threads.start("host-" + cluster, this::run);
  }

  /** Updates the desired settings. */
  void want(ControllerSettings hosting) {
    wanted = hosting;
  }

  ControllerState state() {
    return state;
  }

  /** Figures of the controller, while it runs. */
  Optional<ControlFigures> figures() {
    return running.map(Running::figures);
  }

  /** Requests the end. */
  void end() {
    ended = true;
    thread.interrupt();
  }

  /** Whether it has ended or was asked to. */
  boolean isOver() {
    return ended || !thread.isAlive();
  }

  void awaitEnd(Duration atMost) {
    try {
      if (!thread.join(atMost)) {
        LOG.warn("{}: the controller has not stopped yet", cluster);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean goesOn() {
    return !ended && resources.isThere(cluster);
  }

  private void run() {
    LOG.info("{}: the controller runs in the operator", cluster);
    try {
      while (goesOn()) {
        try {
          once();
        } catch (IOException | RuntimeException | Error e) {
          LOG.warn("{}: the controller cannot run", cluster, e);
          report(ControllerState.failed(e));
          Thread.sleep(RETRY);
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("{}: stop requested", cluster);
    } finally {
      ended = true;
      LOG.info("{}: the controller no longer runs in the operator", cluster);
    }
  }

  /** From one start to the next restart or the end. */
  private void once() throws IOException, InterruptedException {
    try (PrivateFiles files = PrivateFiles.make()) {
      ControllerSettings begun = wanted;
      ControllerFiles written = ControllerFiles.write(files, begun);
      var started = new CompletableFuture<Running>();
      Thread starting =
          Threads.start(
              "start-" + cluster,
              () -> {
                try {
                  started.complete(starter.start(cluster, begun.fixed(), written));
                } catch (RuntimeException | Error e) {
                  started.completeExceptionally(e);
                }
              });
      try {
        follow(files, begun, started);
      } finally {
        running = Optional.empty();
        stop(starting, started);
      }
    }
  }

  private void follow(
      PrivateFiles files, ControllerSettings begun, CompletableFuture<Running> started)
      throws IOException, InterruptedException {
    while (goesOn()) {
      ControllerSettings now = wanted;
      if (!begun.goesOnFor(now)) {
        LOG.info("{}: the controller restarts with changed settings", cluster);
        report(ControllerState.STARTING);
        return;
      }
      var unused = ControllerFiles.write(files, now);
      // The start may end at any moment, so the figures and the state follow from one reading.
      Future.State start = started.state();
      if (start == Future.State.FAILED) {
        report(ControllerState.failed(started.exceptionNow()));
        Thread.sleep(RETRY);
        return;
      }
      running = start == Future.State.RUNNING ? Optional.empty() : Optional.of(started.join());
      report(running.map(ControllerSupervisor::of).orElse(ControllerState.STARTING));
      Thread.sleep(LOOK);
    }
  }

  private static ControllerState of(Running running) {
    if (!running.isAnswered()) {
      return ControllerState.NO_ANSWER;
    }
    return running.leads() ? ControllerState.LEADS : ControllerState.STANDS_BY;
  }

  /** Stops the running or starting controller. */
  private void stop(Thread starting, CompletableFuture<Running> started) {
    starting.interrupt();
    // Not on this thread, which may be interrupted and could then not notify other processes.
    Thread closing =
        Threads.start(
            "stop-" + cluster,
            () ->
                Threads.whenDone(
                    started,
                    (running, e) -> {
                      if (running != null) {
                        running.close();
                      }
                    }));
    boolean interrupted = Thread.interrupted();
    try {
      if (!(starting.join(GIVE_UP) && closing.join(GIVE_UP))) {
        LOG.warn(
            "{}: the controller takes long to stop and continues to do so in the background",
            cluster);
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(ControllerState now) {
    if (now.equals(state)) {
      return;
    }
    state = now;
    LOG.info("{}: {}: {}", cluster, now.reason(), now.message());
    try {
      resources.changed(cluster);
    } catch (RuntimeException e) {
      // The state can still be queried.
      LOG.warn("{}: the change could not be reported", cluster, e);
    }
  }
}
