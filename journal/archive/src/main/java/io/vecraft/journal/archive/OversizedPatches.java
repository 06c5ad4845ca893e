package io.vecraft.journal.archive;

import com.google.common.math.LongMath;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.catalog.Blanks;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.Record;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The one decision that depends on contents: a patch that was refused for its size would succeed
 * when blank, and give its record another version. Only a later {@code if_version} can tell the
 * difference.
 *
 * <ol>
 *   <li>{@link #count} adds up the erased metadata by hashes of the records, in fixed memory.
 *       Usually no sum reaches a limit.
 *   <li>Otherwise {@link #collect} gets the operations of the suspects, and {@link #decide} goes
 *       through them in order.
 *   <li>The erasure's own delete names the record's last version, so the patches after that were
 *       refused. They get a condition that fails.
 *   <li>With any other {@code if_version} after a doubtful patch, the record must not be blanked.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class OversizedPatches {

  private static final int BUCKETS = 1 << 20;

  /** What a character of a path can add to the metadata, with quotes, braces and escapes. */
  private static final int PATH_GROWTH = 8;

  private final Erasures erasures;
  private final int[] sums = new int[BUCKETS];
  private final int[] limits = new int[BUCKETS];
  private final Map<Target, Set<Step>> suspects = new HashMap<>();
  private final Map<Target, Set<Long>> refused = new HashMap<>();
  private final Set<Target> undecided = new HashSet<>();

  private record Target(long collection, String id) {
    static Target of(Operation operation) {
      return new Target(operation.getCollectionId(), OperationEffect.id(operation));
    }

    int bucket() {
      return Math.floorMod(hashCode(), BUCKETS);
    }
  }

  /**
   * An operation without its contents.
   *
   * @param elements at least as many as the arrays of its metadata have
   * @param repeats whether it is a patch of every element of an array
   */
  private record Step(long stamp, Operation blank, long bytes, long elements, boolean repeats) {
    long ifVersion() {
      return Longs.max(
          blank.getUpsert().getPrecondition().getIfVersion(),
          blank.getPatch().getPrecondition().getIfVersion(),
          blank.getDelete().getPrecondition().getIfVersion());
    }

    boolean isAlone() {
      return Stamp.slot(stamp) != Partitions.TRANSACTION;
    }
  }

  OversizedPatches(Erasures erasures) {
    // A transaction with records of another collection has its outcome in the log.
    Set<Long> dropped =
        erasures.all().stream()
            .map(PendingErasure::getErase)
            .filter(one -> one.getScope() == EraseScope.ERASE_COLLECTION)
            .map(Erase::getCollectionId)
            .collect(Collectors.toSet());
    this.erasures = erasures.where(one -> !dropped.contains(one.getErase().getCollectionId()));
    Arrays.fill(limits, Integer.MAX_VALUE);
  }

  private static ByteString metadata(Operation operation) {
    return operation.hasPatch()
        ? operation.getPatch().getMetadata()
        : operation.getUpsert().getMetadata();
  }

  private static long bytes(Operation operation) {
    return metadata(operation).size() + (long) PATH_GROWTH * operation.getPatch().getAt().length();
  }

  private static boolean repeats(Operation operation) {
    return operation.getPatch().getAt().contains("[]");
  }

  private static int limit(Patch patch) {
    return patch.getMetadataBytesMax() == 0
        ? FeatureLevels.FIRST_METADATA_BYTES_MAX
        : patch.getMetadataBytesMax();
  }

  void count(Record record) {
    for (Operation operation : record.getOperationsList()) {
      if (erasures.covers(operation, record.getStamp())) {
        int bucket = Target.of(operation).bucket();
        sums[bucket] =
            repeats(operation)
                ? Integer.MAX_VALUE
                : Ints.saturatedCast(sums[bucket] + bytes(operation));
        if (operation.hasPatch()) {
          limits[bucket] = Math.min(limits[bucket], limit(operation.getPatch()));
        }
      }
    }
  }

  boolean hasSuspects() {
    return IntStream.range(0, BUCKETS).anyMatch(bucket -> sums[bucket] > limits[bucket]);
  }

  /** Takes records in any order, also twice. */
  void collect(Record record) {
    for (Operation operation : record.getOperationsList()) {
      Target target = Target.of(operation);
      if (sums[target.bucket()] > limits[target.bucket()]
          && erasures.upTo(target.collection, target.id) > 0) {
        long elements =
            metadata(operation)
                .toStringUtf8()
                .chars()
                .dropWhile(c -> c != '[')
                .filter(c -> c == '[' || c == ',')
                .count();
        suspects
            .computeIfAbsent(target, _ -> new HashSet<>())
            .add(
                new Step(
                    record.getStamp(),
                    Blanks.withoutContents(operation),
                    bytes(operation),
                    elements,
                    repeats(operation)));
      }
    }
  }

  void decide() {
    // A base may have an operation again without its condition.
    Comparator<Step> order =
        Comparator.comparingLong(Step::stamp)
            .thenComparing(step -> !OperationEffect.isConditional(step.blank));
    suspects.forEach((target, steps) -> decide(target, steps.stream().sorted(order).toList()));
  }

  private void decide(Target target, List<Step> steps) {
    long upTo = erasures.upTo(target.collection, target.id);
    var doubtful = new TreeSet<Long>();
    long bytes = 0;
    long elements = 1;
    long lastVersion = 0;
    for (Step step : steps) {
      if (!doubtful.isEmpty()
          && !erasures.carriesOver(step.blank, step.stamp)
          && step.ifVersion() > 0
          && step.ifVersion() <= upTo) {
        if (step.stamp <= upTo || !step.isAlone() || !step.blank.getDelete().getVersionRead()) {
          undecided.add(target);
          return;
        }
        lastVersion = Math.max(lastVersion, step.ifVersion());
      }
      if (step.stamp > upTo) {
        continue;
      }
      if (step.blank.hasPatch()) {
        long copies = step.repeats ? elements : 1;
        bytes = LongMath.saturatedAdd(bytes, LongMath.saturatedMultiply(copies, step.bytes));
        elements =
            LongMath.saturatedAdd(elements, LongMath.saturatedMultiply(copies, step.elements));
        if (step.isAlone() && bytes > limit(step.blank.getPatch())) {
          doubtful.add(step.stamp);
        }
      } else {
        bytes = Math.max(bytes, step.bytes);
        elements = Math.max(elements, step.elements);
        if (step.isAlone()
            && OperationEffect.replacesRecord(step.blank)
            && !OperationEffect.isConditional(step.blank)) {
          doubtful.clear();
        }
      }
    }
    if (lastVersion > 0) {
      refused.put(target, doubtful.tailSet(lastVersion, false));
    }
  }

  /** Whether blanking the operation's record might change a later decision. */
  boolean isUndecided(Operation operation) {
    return undecided.contains(Target.of(operation));
  }

  /** The record with {@code if_absent}, which no patch meets, on the patches that were refused. */
  Record withRefusals(Record record) {
    Record.Builder changed = record.toBuilder();
    for (int i = 0; i < record.getOperationsCount(); i++) {
      Operation operation = record.getOperations(i);
      if (operation.hasPatch()
          && refused.getOrDefault(Target.of(operation), Set.of()).contains(record.getStamp())) {
        changed
            .getOperationsBuilder(i)
            .getPatchBuilder()
            .getPreconditionBuilder()
            .setIfAbsent(true);
      }
    }
    return changed.build();
  }
}
