package io.vecraft.journal.log.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** A leader's question whether the members are still in its term. Each answer takes two steps. */
final class TermQuestion {
  final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
  private final ModelReplica leader;
  private final long term;
  private final List<ModelReplica> unasked;
  private final Queue<Boolean> answers = new ArrayDeque<>();
  private int lacking;

  TermQuestion(ModelReplica leader, long term, List<ModelReplica> members) {
    this.leader = leader;
    this.term = term;
    this.unasked = new ArrayList<>(members);
    this.lacking = members.size() / 2 + 1;
    if (unasked.remove(leader)) {
      answers.add(true);
    }
  }

  void addSteps(List<Runnable> steps) {
    unasked.forEach(member -> steps.add(() -> ask(member)));
    if (!answers.isEmpty()) {
      steps.add(this::receive);
    }
  }

  private void ask(ModelReplica member) {
    unasked.remove(member);
    answers.add(member.alive() && !member.cutOff() && !leader.cutOff() && member.term() == term);
  }

  private void receive() {
    lacking -= answers.remove() ? 1 : 0;
    if (lacking == 0 || (unasked.isEmpty() && answers.isEmpty())) {
      confirmed.complete(lacking == 0);
    }
  }
}
