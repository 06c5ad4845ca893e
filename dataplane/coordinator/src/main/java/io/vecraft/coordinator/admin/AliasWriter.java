package io.vecraft.coordinator.admin;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.append.SystemAppender;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.ChangeAliases;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Changes aliases. One SYSTEM record has all actions, and gives the collections concerned a new
 * schema stamp. Once their partitions have that, they refuse every write that was routed before.
 * Safe for concurrent use.
 */
final class AliasWriter {
  private final ClusterAccess cluster;
  private final SystemAppender system;
  private final CollectionWriter collections;

  AliasWriter(ClusterAccess cluster, SystemAppender system, CollectionWriter collections) {
    this.cluster = cluster;
    this.system = system;
    this.collections = collections;
  }

  /** See {@link CollectionAdmin#changeAliases}. */
  long change(WriteContext context, List<AliasAction> actions) {
    requireGrantsBehind(context, actions);
    String[] texts =
        actions.stream()
            .flatMap(action -> Stream.of(action.getAlias(), action.getCollection()))
            .toArray(String[]::new);
    Outcome outcome =
        system.append(context, operation(actions), RequestDigest.ofTexts("aliases", texts));
    long stamp = outcome.orThrow().stamp();
    try {
      return open(context, stamp);
    } catch (VecraftException e) {
      throw new VecraftException(
          ErrorCode.OUTCOME_UNKNOWN,
          ("the aliases are changed, but a partition may still take writes for the former"
                  + " collection: %s; retry with the same request id")
              .formatted(e.reason()));
    }
  }

  /** Moving or removing an alias takes the readers and writers of its collection away. */
  private void requireGrantsBehind(WriteContext context, List<AliasAction> actions) {
    if (context.aliases().granted().isEmpty()) {
      return;
    }
    Catalog catalog = cluster.catalogs().refresh();
    for (AliasAction action : actions) {
      String alias = action.getAlias();
      if (catalog.isAlias(alias)
          && !context.aliases().accepts(alias, catalog.requireResolved(alias))) {
        throw new VecraftException(
            ErrorCode.PERMISSION_DENIED,
            "the caller %s lacks the permission collection.manage on the collection behind the alias %s"
                .formatted(context.principal(), alias));
      }
    }
  }

  SortedMap<String, String> all() {
    var all = new TreeMap<String, String>();
    for (CollectionState collection : cluster.catalogs().refresh().collections()) {
      collection.getAliasesList().forEach(a -> all.put(a, collection.getDefinition().getName()));
    }
    return all;
  }

  static Operation operation(List<AliasAction> actions) {
    return Operation.newBuilder()
        .setChangeAliases(ChangeAliases.newBuilder().addAllActions(actions))
        .build();
  }

  /** A retry cannot tell which collections lost an alias, so all that changed since are opened. */
  private long open(WriteContext context, long stamp) {
    long last = stamp;
    for (CollectionState collection : cluster.catalogs().refresh().collections()) {
      if (collection.getSchemaStamp() < stamp) {
        continue;
      }
      try {
        last = Math.max(last, collections.open(context, collection));
      } catch (VecraftException e) {
        // One that was dropped meanwhile takes no writes at all.
        if (e.code() != ErrorCode.COLLECTION_NOT_FOUND) {
          throw e;
        }
      }
    }
    return last;
  }
}
