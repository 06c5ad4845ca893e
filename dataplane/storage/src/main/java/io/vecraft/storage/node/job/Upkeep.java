package io.vecraft.storage.node.job;

import io.vecraft.common.BackgroundLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The maintenance of a node. Each kind has a thread, so that a long one delays no other. */
public final class Upkeep implements AutoCloseable {
  private final Checkpoints checkpoints;
  private final Compactor compactor;
  private final AutomaticLayouts layouts;
  private final ErasureInspection erased;
  private final Optional<CheckpointUploads> uploads;
  private final List<BackgroundLoop> loops = new ArrayList<>();

  public Upkeep(NodeParts node) {
    this.checkpoints = new Checkpoints(node, state -> layouts().needsCheckpoint(state));
    this.compactor = new Compactor(node, checkpoints);
    this.layouts = new AutomaticLayouts(node, compactor::waitsForMemory);
    this.uploads =
        node.config().archiving().uploads().map(to -> new CheckpointUploads(node, checkpoints, to));
    this.erased = new ErasureInspection(node, compactor, uploads);
    loops.addAll(checkpoints.loops());
    loops.add(new ErasureCleaner(node, compactor, checkpoints).loop());
    loops.addAll(
        List.of(
            compactor.loop(), layouts.loop(), new ChildBuilder(node, compactor, layouts).loop()));
  }

  public void start() {
    loops.forEach(BackgroundLoop::startOnPlatform);
    uploads.ifPresent(CheckpointUploads::start);
  }

  public Checkpoints checkpoints() {
    return checkpoints;
  }

  public ErasureInspection erased() {
    return erased;
  }

  public Compactor compactor() {
    return compactor;
  }

  public AutomaticLayouts layouts() {
    return layouts;
  }

  /** Waits for the jobs in progress, which the supervisor has cancelled. */
  @Override
  public void close() {
    loops.forEach(BackgroundLoop::stop);
    uploads.ifPresent(CheckpointUploads::close);
    for (BackgroundLoop loop : loops) {
      // The copy of another node's checkpoint cannot be cancelled. The supervisor reports it.
      loop.close(Duration.ofMinutes(1));
    }
  }
}
