package io.vecraft.storage.replay;

import io.vecraft.journal.api.OmittedWrites;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.MergeTarget.Child;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.SiblingRecords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The writes of one record of the journal, by the states of a merge that have not applied them. */
final class RoutedRecord {
  /** Positions in the record, ascending. */
  private final Map<ShardState, Writes> byState = new LinkedHashMap<>();

  private boolean hasOthers;

  /**
   * What one state gets.
   *
   * @param own positions of its writes in the record, ascending
   * @param ofSiblings the same for its {@link SiblingRecords}
   */
  record Writes(List<Integer> own, List<Integer> ofSiblings) {
    /** A write that has lost its contents would be applied as an empty record. */
    void requireWhole(Record record, ShardState state, Predicate<Operation> isWhole) {
      if (!Stream.concat(own.stream(), ofSiblings.stream())
          .map(record::getOperations)
          .allMatch(isWhole)) {
        throw lacksWrite(record, state);
      }
    }
  }

  /**
   * @param rootOf the root shard of a write; empty if its collection does not exist
   */
  RoutedRecord(Record record, MergeTarget target, Function<Operation, Optional<ShardId>> rootOf) {
    List<Child> children = target.children();
    ShardId lastRoot = new ShardId(-1, -1);
    Optional<ShardState> whole = Optional.empty();
    List<Child> family = List.of();
    for (int i = 0; i < record.getOperationsCount(); i++) {
      Operation operation = record.getOperations(i);
      Optional<ShardId> root =
          OperationEffect.writesRecord(operation) ? rootOf.apply(operation) : Optional.empty();
      if (root.isEmpty()) {
        continue;
      }
      if (!root.get().equals(lastRoot)) {
        lastRoot = root.get();
        whole = target.shard(lastRoot);
        family =
            children.isEmpty()
                ? children
                : children.stream().filter(child -> child.root().equals(root.get())).toList();
      }
      if (whole.isPresent()) {
        add(record, i, whole.get());
      }
      boolean ofChild = !family.isEmpty() && addToChildren(record, i, family);
      hasOthers |= whole.isEmpty() && !ofChild;
    }
  }

  private void add(Record record, int position, ShardState state) {
    if (state.appliedStamp() >= record.getStamp()) {
      return;
    }
    if (OmittedWrites.isPlaceholder(record.getOperations(position))) {
      throw lacksWrite(record, state);
    }
    writes(state).own().add(position);
  }

  private static IllegalStateException lacksWrite(Record record, ShardState state) {
    return new IllegalStateException(
        "record %d lacks a write of shard %s".formatted(record.getOffset(), state.id()));
  }

  /** Returns whether the write belongs to one of them. */
  private boolean addToChildren(Record record, int position, List<Child> family) {
    Operation operation = record.getOperations(position);
    if (OmittedWrites.isPlaceholder(operation)) {
      return false;
    }
    long hash =
        RecordHashes.of(family.getFirst().part().getTenancy(), OperationEffect.id(operation));
    boolean belongs = false;
    for (Child child : family) {
      Optional<SiblingRecords> siblings = child.state().siblingsAt(record.getStamp());
      if (RecordHashes.contains(child.part().getHashes(), hash)) {
        add(record, position, child.state());
        belongs = true;
      } else if (siblings.isPresent() && siblings.get().needs(hash, record.getStamp())) {
        writes(child.state()).ofSiblings().add(position);
      }
    }
    return belongs;
  }

  private Writes writes(ShardState state) {
    return byState.computeIfAbsent(state, _ -> new Writes(new ArrayList<>(), new ArrayList<>()));
  }

  Map<ShardState, Writes> byState() {
    return byState;
  }

  /** Whether a write belongs to no state of the merge. */
  boolean hasOthers() {
    return hasOthers;
  }
}
