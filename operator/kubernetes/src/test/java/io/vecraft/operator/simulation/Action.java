package io.vecraft.operator.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.operator.simulation.Manifest.Field;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One step of a scenario. It does nothing if its target does not exist, so any can be left out. */
sealed interface Action {
  void run(Run run);

  /** Smaller actions of the same kind, for a shorter scenario. */
  default Stream<Action> simpler() {
    return Stream.empty();
  }

  /** A Pod of a set; its ordinal wraps at the size that the set has. */
  record Target(String component, int ordinal) {
    Optional<String> in(World world) {
      return world
          .api
          .get(Api.SETS, "main-" + component)
          .map(set -> set.at("/spec/replicas").asInt())
          .filter(size -> size > 0)
          .map(size -> "main-" + component + "-" + ordinal % size);
    }

    @Override
    public String toString() {
      return component + "-" + ordinal;
    }
  }

  /** Kubernetes and the operator take turns. */
  record Wait(int rounds) implements Action {
    @Override
    public void run(Run run) {
      IntStream.range(0, rounds).forEach(_ -> run.round());
    }

    @Override
    public Stream<Action> simpler() {
      return IntStream.range(1, rounds).mapToObj(Wait::new);
    }
  }

  /** They take turns until nothing changes any more. */
  record Settle() implements Action {
    @Override
    public void run(Run run) {
      run.settle();
    }
  }

  /** Kubernetes and the processes continue while the operator is slow or down. */
  record WithoutOperator(int steps) implements Action {
    @Override
    public void run(Run run) {
      IntStream.range(0, steps).forEach(_ -> run.step());
    }
  }

  /** One pass before Kubernetes has acted again. */
  record Pass(Operator.Mishap.Kind mishap, int after) implements Action {
    @Override
    public void run(Run run) {
      run.pass(new Operator.Mishap(mishap, after));
    }

    @Override
    public Stream<Action> simpler() {
      return Stream.of(new Wait(1));
    }
  }

  record Commit(Map<Field, String> changes) implements Action {
    @Override
    public void run(Run run) {
      run.world.commit(run.world.manifest().with(changes));
    }

    @Override
    public Stream<Action> simpler() {
      return Scenario.withoutOne(changes).map(Commit::new);
    }
  }

  /** A commit that undoes the last one. */
  record Revert() implements Action {
    @Override
    public void run(Run run) {
      List<Manifest> commits = run.world.commits;
      run.world.commit(commits.get(Math.max(0, commits.size() - 2)));
    }
  }

  /**
   * The resource is deleted, and applied again once its Pods are gone.
   *
   * @param removed what its claims lose meanwhile, as if they were made from snapshots
   */
  record Reapply(Map<Field, String> changes, List<String> removed) implements Action {
    @Override
    public void run(Run run) {
      World world = run.world;
      run.deleteCluster();
      ObjectNode patch = Api.object();
      removed.forEach(patch.putObject("metadata")::putNull);
      world
          .api
          .all(Api.CLAIMS)
          .forEach(claim -> world.api.patch(Api.CLAIMS, Api.name(claim), patch));
      world.hasBareClaims |= !removed.isEmpty();
      world.commit(world.manifest().with(changes));
    }

    @Override
    public Stream<Action> simpler() {
      return Stream.concat(
          Scenario.withoutOne(changes).map(fewer -> new Reapply(fewer, removed)),
          IntStream.range(0, removed.size())
              .mapToObj(n -> new Reapply(changes, removed.subList(0, n))));
    }
  }

  /** The runbook's remedy for claims whose process has refused them. */
  record CorrectClaims() implements Action {
    @Override
    public void run(Run run) {
      World world = run.world;
      run.deleteCluster();
      ObjectNode patch = Api.object();
      patch
          .withObject("/metadata/annotations")
          .put("vecraft.io/layout", world.journal.isCompact() ? "compact" : "separate")
          .put("vecraft.io/founders", Integer.toString(world.journal.founders()))
          .put("vecraft.io/members", Integer.toString(world.journal.group().size()));
      for (String claim : world.api.all(Api.CLAIMS).stream().map(Api::name).toList()) {
        if (claim.contains("journal")) {
          world.api.patch(Api.CLAIMS, claim, patch);
        } else if (claim.contains("etcd") && world.journal.isCompact()) {
          world.api.delete(Api.CLAIMS, claim);
        }
      }
      run.step();
      world.hasBareClaims = false;
      world.isMisled = false;
      world.commit(world.manifest());
    }
  }

  /** From now on, further Pods of a set fit only below this ordinal. */
  record Machines(int count) implements Action {
    @Override
    public void run(Run run) {
      run.world.machines = count;
    }
  }

  /** {@code kubectl scale} takes all Pods of a set. */
  record ScaleToZero(String component) implements Action {
    @Override
    public void run(Run run) {
      if (run.world.api.get(Api.SETS, "main-" + component).isPresent()) {
        ObjectNode patch = Api.object();
        patch.putObject("spec").put("replicas", 0);
        run.world.api.patch(Api.SETS, "main-" + component, patch);
        run.step();
      }
    }
  }

  /**
   * Machines are drained at the same time, as far as the budgets allow. The operator has seen the
   * present state, since no budget can close before that.
   */
  record Drain(List<Integer> machines) implements Action {
    @Override
    public void run(Run run) {
      run.letOperatorLook();
      World world = run.world;
      for (int machine : machines) {
        for (String component : List.of("etcd", "journal", "storage")) {
          world
              .pod("main-" + component + "-" + machine)
              .filter(world.controllers::mayEvict)
              .ifPresent(pod -> evict(world, pod));
        }
      }
    }

    /** A Pod that is not ready can always be evicted, so that counts as a fault. */
    private static void evict(World world, Pod pod) {
      Runnable eviction = () -> world.api.delete(Api.PODS, pod.name());
      if (pod.isReady()) {
        world.guarded("the eviction of " + pod.name(), eviction);
      } else {
        eviction.run();
        world.endProcesses();
      }
    }

    @Override
    public Stream<Action> simpler() {
      return machines.stream().filter(_ -> machines.size() > 1).map(one -> new Drain(List.of(one)));
    }
  }

  record LosePod(Target pod) implements Action {
    @Override
    public void run(Run run) {
      pod.in(run.world).ifPresent(name -> run.world.api.delete(Api.PODS, name));
    }
  }

  /** The claim and the Pod are deleted, as the runbook replaces a volume. */
  record LoseVolume(Target pod) implements Action {
    @Override
    public void run(Run run) {
      pod.in(run.world)
          .ifPresent(name -> {
            run.world.api.delete(Api.CLAIMS, "data-" + name);
            run.world.api.delete(Api.PODS, name);
          });
    }
  }

  /** The Pod's next start hangs until faults end. */
  record HoldUp(Target pod) implements Action {
    @Override
    public void run(Run run) {
      String name = "main-" + pod.component + "-" + pod.ordinal;
      run.world.held.add(name);
      run.world.api.delete(Api.PODS, name);
    }
  }

  /** A journal node loses its peers until faults end, and its process keeps running. */
  record CutOff(int ordinal) implements Action {
    @Override
    public void run(Run run) {
      new Target("journal", ordinal)
          .in(run.world)
          .filter(_ -> run.world.journal.voters().size() > 1)
          .ifPresent(run.world.journal.cutOff::add);
      run.step();
    }
  }

  /** One kind of work takes until faults end, as it does with much data. */
  record Slow(World.Work work) implements Action {
    @Override
    public void run(Run run) {
      run.world.slow.add(work);
    }
  }

  /** The gateways answer as those of release 0.6.0 do. */
  record EarlierGateways() implements Action {
    @Override
    public void run(Run run) {
      run.world.hasEarlierGateways = true;
    }
  }

  record EndFaults() implements Action {
    @Override
    public void run(Run run) {
      run.world.held.clear();
      run.world.slow.clear();
      run.world.journal.cutOff.clear();
    }
  }
}
