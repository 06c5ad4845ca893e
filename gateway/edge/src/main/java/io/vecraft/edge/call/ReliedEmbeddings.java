package io.vecraft.edge.call;

import io.vecraft.coordinator.AliasGuard;
import io.vecraft.coordinator.OtherEmbedding;
import io.vecraft.edge.auth.Permit;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.HashMap;
import java.util.Map;

/**
 * The embeddings with which one call was prepared. A vector of one model is wrong, without any
 * sign, in a collection of another, so the engine holds the call to them. Safe for concurrent use.
 */
public final class ReliedEmbeddings {
  private final Permit permit;

  /** By name, the {@link Embedding#key}. */
  private final Map<String, String> keys = new HashMap<>();

  ReliedEmbeddings(Permit permit) {
    this.permit = permit;
  }

  /**
   * @throws VecraftException {@code unavailable} if the call has relied on other embeddings
   */
  public synchronized void relyOn(String name, CollectionDefinition definition) {
    addAliases();
    String key = Embedding.key(definition);
    if (!keys.computeIfAbsent(name, _ -> key).equals(key)) {
      throw OtherEmbedding.error(name);
    }
  }

  /**
   * Lets the call begin again with the present embeddings of the collections that it was checked
   * for.
   *
   * @return whether any has changed
   */
  public synchronized boolean follow(Catalog newest) {
    addAliases();
    Map<String, String> before = Map.copyOf(keys);
    permit.forEachChecked((name, checked) ->
        newest
            .resolve(name)
            .filter(now -> now.getId() == checked.getId())
            .ifPresent(now -> keys.replace(name, Embedding.key(now.getDefinition()))));
    return !keys.equals(before);
  }

  synchronized AliasGuard addedTo(AliasGuard guard) {
    addAliases();
    return keys.isEmpty() ? guard : guard.withEmbeddings(Map.copyOf(keys));
  }

  /** An alias may move at any time, so the call relies on what it stood for when it was checked. */
  private void addAliases() {
    if (permit.endpoint().mayEmbed()) {
      permit.forEachChecked((name, checked) -> {
        if (!name.equals(checked.getDefinition().getName())) {
          keys.putIfAbsent(name, Embedding.key(checked.getDefinition()));
        }
      });
    }
  }
}
