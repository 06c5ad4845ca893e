package io.vecraft.control;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.journal.catalog.store.ClusterRegistry;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.clock.MachineTime;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.MDC;

/**
 * What control needs of the process that it runs in.
 *
 * @param name of the process
 * @param meta the metadata store of the cluster
 * @param channels to the other processes of the cluster
 * @param time the machine's clock
 * @param cluster what the cluster is called in log lines, by a process that controls several
 */
public record ControllerContext(
    String name,
    MetaStore meta,
    InternalChannels channels,
    MachineTime time,
    Optional<String> cluster) {
  private static final String MARK = "cluster";

  ClusterRegistry registry() {
    return new ClusterRegistry(meta);
  }

  /** A loop whose log lines have the cluster's name, where there may be several. */
  BackgroundLoop loop(String purpose, Duration pause, BackgroundLoop.Task pass) {
    return new BackgroundLoop(
        purpose,
        pause,
        () -> {
          cluster.ifPresent(name -> MDC.put(MARK, name));
          pass.run();
        });
  }
}
