package io.vecraft.journal.catalog;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.ChangeAliases;
import io.vecraft.proto.journal.CollectionState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * How the SYSTEM log changes aliases. An alias is kept in the state of its collection, so it ends
 * with that. Pure: the same catalog and change give the same collections on every replica.
 */
public final class Aliases {
  /** Aliases of one collection. Replay decides by it, so it never changes. */
  public static final int PER_COLLECTION_MAX = 100;

  private Aliases() {}

  /**
   * The collections that a change concerns, as they are after it. Their schema stamp is that of the
   * change, by which partitions refuse the writes that were routed before it.
   */
  static List<CollectionState> changed(Catalog before, ChangeAliases change, long at) {
    Map<Long, TreeSet<String>> aliases = new TreeMap<>();
    Function<CollectionState, TreeSet<String>> of =
        state ->
            aliases.computeIfAbsent(state.getId(), id -> new TreeSet<>(state.getAliasesList()));
    for (int i = 0; i < change.getActionsCount(); i++) {
      AliasAction action = change.getActions(i);
      String alias = action.getAlias();
      boolean removes = action.getCollection().isEmpty();
      String path = "actions[" + i + "].";
      if (before.collection(alias).isPresent()) {
        throw new VecraftException(
            removes ? ErrorCode.INVALID_ARGUMENT : ErrorCode.COLLECTION_EXISTS,
            "%s is a collection, not an alias; aliases and collections share their names"
                .formatted(alias),
            path + (removes ? "remove" : "set"));
      }
      // The alias is with its collection from before, or with one of an earlier action.
      var unused = before.resolve(alias).map(of);
      boolean existed = false;
      for (TreeSet<String> names : aliases.values()) {
        existed |= names.remove(alias);
      }
      if (!removes) {
        TreeSet<String> names = of.apply(target(before, action.getCollection(), path));
        names.add(alias);
        requireRoom(names.size(), action.getCollection(), path);
      } else if (!existed) {
        throw new VecraftException(ErrorCode.NOT_FOUND, "no alias " + alias, path + "remove");
      }
    }
    return aliases.entrySet().stream()
        .map(entry ->
            before.collection(entry.getKey()).orElseThrow().toBuilder()
                .clearAliases()
                .addAllAliases(entry.getValue())
                .setSchemaStamp(at)
                .build())
        .toList();
  }

  private static CollectionState target(Catalog catalog, String name, String path) {
    try {
      return catalog.requireCollection(name);
    } catch (VecraftException e) {
      throw e.about(path + "collection");
    }
  }

  private static void requireRoom(int aliases, String collection, String path) {
    if (aliases > PER_COLLECTION_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "collection %s would have %d aliases, the limit is %d"
              .formatted(collection, aliases, PER_COLLECTION_MAX),
          path + "set");
    }
  }
}
