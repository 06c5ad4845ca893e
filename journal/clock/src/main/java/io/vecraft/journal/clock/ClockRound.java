package io.vecraft.journal.clock;

import io.vecraft.common.Threads;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** One question to the members of one epoch, decided by the first majority that answers in it. */
final class ClockRound {
  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
  private final ClockGroup group;
  private final Function<ClockMember, CompletableFuture<ClockAnswer>> question;
  private final AtomicReference<List<ClockMember>> unasked = new AtomicReference<>(List.of());
  private final Map<String, ClockAnswer> answers = new LinkedHashMap<>(); // guarded by itself
  private int missing; // guarded by answers

  private ClockRound(
      ClockGroup group, Function<ClockMember, CompletableFuture<ClockAnswer>> question) {
    this.group = group;
    this.question = question;
  }

  /** What a round came to. */
  sealed interface Outcome {
    /** A majority answered in the epoch. */
    record Majority(List<ClockAnswer> answers, Set<String> members) implements Outcome {}

    /** A majority cannot answer any more: members refused or were not reached. */
    record None(int answered) implements Outcome {}
  }

  /** Sends the question to all; the future never fails. */
  static CompletableFuture<Outcome> run(
      ClockGroup group, Function<ClockMember, CompletableFuture<ClockAnswer>> question) {
    var round = new ClockRound(group, question);
    round.ask(group.members());
    return round.outcome;
  }

  /**
   * The same, but if the members named {@code first} are a majority, the others are asked only when
   * one of these fails, or after a pause.
   */
  static CompletableFuture<Outcome> run(
      ClockGroup group,
      Function<ClockMember, CompletableFuture<ClockAnswer>> question,
      Set<String> first,
      Supplier<CompletableFuture<Void>> pause) {
    List<ClockMember> now = group.members().stream().filter(m -> first.contains(m.name())).toList();
    if (now.size() < group.majority() || now.size() == group.members().size()) {
      return run(group, question);
    }
    var round = new ClockRound(group, question);
    round.unasked.set(group.members().stream().filter(m -> !first.contains(m.name())).toList());
    round.ask(now);
    if (!round.outcome.isDone()) {
      CompletableFuture<Void> patience = pause.get();
      Threads.whenDone(patience, (_, _) -> round.askOthers());
      Threads.whenDone(round.outcome, (_, _) -> patience.complete(null));
    }
    return round.outcome;
  }

  private void ask(List<ClockMember> members) {
    for (ClockMember member : members) {
      Threads.whenDone(
          question.apply(member), (answer, failure) -> received(member, answer, failure));
    }
  }

  private void askOthers() {
    if (!outcome.isDone()) {
      ask(unasked.getAndSet(List.of()));
    }
  }

  private void received(ClockMember member, ClockAnswer answer, Throwable failure) {
    boolean counts = failure == null && !answer.refused() && answer.epoch() == group.epoch();
    Optional<Outcome> decided = Optional.empty();
    synchronized (answers) {
      if (counts) {
        answers.put(member.name(), answer);
      } else {
        missing++;
      }
      if (answers.size() == group.majority()) {
        decided =
            Optional.of(
                new Outcome.Majority(List.copyOf(answers.values()), Set.copyOf(answers.keySet())));
      } else if (missing > group.members().size() - group.majority()) {
        decided = Optional.of(new Outcome.None(answers.size()));
      }
    }
    decided.ifPresent(outcome::complete);
    if (!counts) {
      askOthers();
    }
  }

  /** The value that all of a majority show; empty: they differ, or nothing was stamped yet. */
  static OptionalLong agreedBy(List<ClockAnswer> answers) {
    long value = answers.getFirst().value();
    boolean agree = value > 0 && answers.stream().allMatch(answer -> answer.value() == value);
    return agree ? OptionalLong.of(value) : OptionalLong.empty();
  }

  /**
   * The smallest stamp (slot 0) above all values and not below the lower median of machine times.
   */
  static long stampOf(List<ClockAnswer> answers) {
    // Each write asks several times, and streams would allocate more than the rest of a question.
    long value = Long.MIN_VALUE;
    long[] machines = new long[answers.size()];
    for (int i = 0; i < machines.length; i++) {
      value = Math.max(value, answers.get(i).value());
      machines[i] = answers.get(i).machineMillis();
    }
    Arrays.sort(machines);
    long median = Math.clamp(machines[(machines.length - 1) / 2], 0, Stamp.MAX_MILLIS);
    return Math.max(Stamp.above(value, 0), Stamp.of(median, 0, 0));
  }
}
