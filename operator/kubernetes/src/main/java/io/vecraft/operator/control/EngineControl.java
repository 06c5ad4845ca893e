package io.vecraft.operator.control;

import io.vecraft.common.rpc.InternalTls;
import io.vecraft.common.tls.IdentityFiles;
import io.vecraft.control.Control;
import io.vecraft.control.ControlFigures;
import io.vecraft.control.EmbeddedController;
import io.vecraft.control.plan.ReplicaPlan;
import io.vecraft.control.plan.SplitPlan;
import io.vecraft.journal.catalog.store.EtcdSettings;
import java.time.Duration;
import java.util.Optional;

/** The controller of {@code vecraft control}. */
record EngineControl(String process) implements ControlStarter {
  /** The default of {@code vecraft control}, which the resource does not configure. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  @Override
  public Running start(
      ControlledCluster cluster, ControllerSettings.Fixed fixed, ControllerFiles files) {
    ControllerFiles.Place internal = files.internal();
    var access =
        new EmbeddedController.Access(
            process,
            cluster.toString(),
            new EtcdSettings(
                fixed.endpoints(),
                fixed.keys(),
                fixed.user().map(u -> new EtcdSettings.Credentials(u.name(), u.password())),
                files.etcd().map(EngineControl::etcd),
                EtcdSettings.DEFAULT_TIMEOUT),
            new InternalTls.Files(
                internal.certificate(),
                internal.key(),
                internal.authority(),
                Optional.of(fixed.internalName())));
    var settings =
        new Control.Settings(
            new ReplicaPlan.Settings(
                fixed.shardReplicas(),
                fixed.repairs().orElse(ReplicaPlan.Settings.DEFAULT_REPAIRS),
                fixed.moves().orElse(ReplicaPlan.Settings.DEFAULT_MOVES)),
            fixed.grace(),
            INTERVAL,
            fixed.maxClockOffset(),
            fixed.splitRecords().map(Long::valueOf).orElse(SplitPlan.DEFAULT_RECORDS),
            fixed.spread(),
            fixed.dataPool());
    return new Started(EmbeddedController.start(access, settings));
  }

  private static EtcdSettings.Tls etcd(ControllerFiles.Place place) {
    return new EtcdSettings.Tls(
        place.authority(), Optional.of(new IdentityFiles(place.certificate(), place.key())));
  }

  private record Started(EmbeddedController control) implements Running {
    @Override
    public boolean isAnswered() {
      return control.isAnswered();
    }

    @Override
    public boolean leads() {
      return control.leads();
    }

    @Override
    public ControlFigures figures() {
      return control.figures();
    }

    @Override
    public void close() {
      control.close();
    }
  }
}
