package io.vecraft.coordinator;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionState;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What must hold for the collection behind an alias. A gateway checks a request by its own catalog,
 * and the alias may have changed by the time the request is routed.
 *
 * @param granted the only collections that the caller may use; empty if it may use all
 * @param embeddings by alias, the embedding settings with which the request was prepared
 */
public record AliasGuard(Optional<Set<String>> granted, Map<String, String> embeddings) {
  /** Accepts every collection. */
  public static final AliasGuard NONE = new AliasGuard(Optional.empty(), Map.of());

  /** Whether a request for {@code name} may go to the collection that the name was resolved to. */
  public boolean accepts(String name, CollectionState found) {
    return name.equals(found.getDefinition().getName())
        || (isGranted(found) && embedsAlike(name, found));
  }

  /**
   * Returns the collection if it is {@linkplain #accepts accepted}.
   *
   * @throws VecraftException {@code permission_denied}; {@code unavailable} if the request has to
   *     be prepared again
   */
  public CollectionState check(String name, CollectionState found) {
    if (accepts(name, found)) {
      return found;
    }
    if (!isGranted(found)) {
      throw new VecraftException(
          ErrorCode.PERMISSION_DENIED,
          "the key has no grant on the collection behind the alias " + name);
    }
    throw new VecraftException(
        ErrorCode.UNAVAILABLE,
        "alias %s has just moved to a collection with another embedding; try again"
            .formatted(name));
  }

  private boolean isGranted(CollectionState found) {
    return granted.isEmpty() || granted.get().contains(found.getDefinition().getName());
  }

  private boolean embedsAlike(String name, CollectionState found) {
    String expected = embeddings.get(name);
    return expected == null || expected.equals(found.getDefinition().getEmbeddingJson());
  }
}
