package io.vecraft.coordinator.admin;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.append.SystemAppender;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.AlterCollection;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import java.util.List;
import java.util.stream.Stream;

/**
 * Exchanges the names of two collections, and their owners and aliases, which know them by name.
 *
 * <p>One SYSTEM record has all changes. Names are unique after each of them, so the first one gives
 * a collection a name that no client can use.
 */
final class NameSwap {
  private static final int ATTEMPTS = 8;
  private static final String PASSING = "|";

  private final ClusterAccess cluster;
  private final SystemAppender system;
  private final CollectionWriter collections;

  NameSwap(ClusterAccess cluster, SystemAppender system, CollectionWriter collections) {
    this.cluster = cluster;
    this.system = system;
    this.collections = collections;
  }

  /** See {@link CollectionAdmin#swap}. */
  long run(WriteContext context, String first, String second) {
    if (first.equals(second)) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT, "two different collections are needed", "b");
    }
    ByteString digest = RequestDigest.ofTexts("swap", first, second);
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      CollectionState a = cluster.catalogs().refresh().requireCollection(first);
      CollectionState b = cluster.catalogs().current().requireCollection(second);
      List<Operation> changes =
          Lists.newArrayList(
              renamed(a, a.getDefinition().toBuilder().setName(first + PASSING)),
              renamed(b, named(b, a)),
              renamed(a, named(a, b)));
      List<AliasAction> aliases = Stream.of(a, b).flatMap(NameSwap::aliases).toList();
      if (!aliases.isEmpty()) {
        changes.add(AliasWriter.operation(moves(aliases)));
      }
      switch (system.append(context, changes, digest)) {
        case Outcome.Journaled j -> {
          return Math.max(j.stamp(), Math.max(open(context, first), open(context, second)));
        }
        case Outcome.Failed(VecraftException error) -> {
          if (error.code() != ErrorCode.MOVED) {
            throw error;
          }
        }
      }
    }
    throw new VecraftException(
        ErrorCode.UNAVAILABLE,
        "collections %s and %s keep being changed by others".formatted(first, second));
  }

  private static CollectionDefinition.Builder named(CollectionState one, CollectionState as) {
    return one.getDefinition().toBuilder()
        .setName(as.getDefinition().getName())
        .setOwner(as.getDefinition().getOwner());
  }

  private static Stream<AliasAction> aliases(CollectionState of) {
    AliasAction.Builder set = AliasAction.newBuilder().setCollection(of.getDefinition().getName());
    return of.getAliasesList().stream().map(alias -> set.setAlias(alias).build());
  }

  /** All are removed first, so that no collection has too many in between. */
  private static List<AliasAction> moves(List<AliasAction> aliases) {
    Stream<AliasAction> removals =
        aliases.stream().map(a -> a.toBuilder().clearCollection().build());
    return Stream.concat(removals, aliases.stream()).toList();
  }

  private static Operation renamed(CollectionState state, CollectionDefinition.Builder to) {
    return Operation.newBuilder()
        .setCollectionId(state.getId())
        .setSchemaStamp(state.getSchemaStamp())
        .setAlterCollection(
            AlterCollection.newBuilder().setCollectionId(state.getId()).setDefinition(to))
        .build();
  }

  /** From then on no partition accepts a write that was meant for the other collection. */
  private long open(WriteContext context, String name) {
    return collections.open(context, cluster.catalogs().refresh().requireCollection(name));
  }
}
