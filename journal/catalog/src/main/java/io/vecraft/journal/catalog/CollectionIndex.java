package io.vecraft.journal.catalog;

import io.vecraft.proto.journal.CollectionState;
import java.util.Collection;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * The collections of a catalog by id, name and alias. Immutable. A change shares all but a
 * logarithmic part with the index before it, because each start applies every change ever made.
 */
final class CollectionIndex {
  static final CollectionIndex EMPTY =
      new CollectionIndex(TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

  private final TreePMap<Long, CollectionState> byId;
  private final TreePMap<String, Long> byName;
  private final TreePMap<String, Long> byAlias;

  private CollectionIndex(
      TreePMap<Long, CollectionState> byId,
      TreePMap<String, Long> byName,
      TreePMap<String, Long> byAlias) {
    this.byId = byId;
    this.byName = byName;
    this.byAlias = byAlias;
  }

  /** With new or changed collections; an alias may move from one of them to another. */
  CollectionIndex with(Collection<CollectionState> changed) {
    CollectionIndex next = this;
    for (CollectionState collection : changed) {
      next = next.without(collection.getId());
    }
    for (CollectionState collection : changed) {
      next = next.plus(collection);
    }
    return next;
  }

  private CollectionIndex plus(CollectionState collection) {
    long id = collection.getId();
    TreePMap<String, Long> aliases = byAlias;
    for (String alias : collection.getAliasesList()) {
      aliases = plusNew(aliases, alias, id);
    }
    return new CollectionIndex(
        byId.plus(id, collection),
        plusNew(byName, collection.getDefinition().getName(), id),
        aliases);
  }

  private static TreePMap<String, Long> plusNew(TreePMap<String, Long> ids, String name, long id) {
    if (ids.containsKey(name)) {
      throw new IllegalArgumentException("two collections have the name " + name);
    }
    return ids.plus(name, id);
  }

  CollectionIndex without(long id) {
    return byId(id)
        .map(gone ->
            new CollectionIndex(
                byId.minus(id),
                byName.minus(gone.getDefinition().getName()),
                byAlias.minusAll(gone.getAliasesList())))
        .orElse(this);
  }

  Optional<CollectionState> byId(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  Optional<CollectionState> byName(String name) {
    return Optional.ofNullable(byName.get(name)).map(byId::get);
  }

  Optional<CollectionState> byAlias(String alias) {
    return Optional.ofNullable(byAlias.get(alias)).map(byId::get);
  }

  /** By ascending id. */
  Collection<CollectionState> all() {
    return byId.values();
  }

  boolean hasIdFrom(long id) {
    return byId.ceilingKey(id) != null;
  }
}
