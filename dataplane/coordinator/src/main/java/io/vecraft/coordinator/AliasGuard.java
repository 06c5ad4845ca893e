package io.vecraft.coordinator;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.CollectionState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What must hold for the collection that a request really uses. A gateway checks a request by its
 * own catalog, and a name may stand for another collection by the time the request is routed.
 *
 * @param granted what the caller may use as the tenant of the request; empty if it may use all
 * @param embeddings by name, the {@link Embedding#key} with which the request was prepared
 * @param pinned by name, the only collection that it may stand for; for a write whose names need
 *     different permissions
 */
public record AliasGuard(
    Optional<List<Allowance>> granted, Map<String, String> embeddings, Map<String, String> pinned) {

  /** Accepts every collection. */
  public static final AliasGuard NONE = new AliasGuard(Optional.empty(), Map.of());

  public AliasGuard(Optional<List<Allowance>> granted, Map<String, String> embeddings) {
    this(granted, embeddings, Map.of());
  }

  /** Whether a request for {@code name} may go to the collection that the name was resolved to. */
  public boolean accepts(String name, CollectionState found) {
    return isGranted(found) && isPinned(name, found) && embedsAlike(name, found);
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
          "the caller lacks the permission on the collection that %s stands for now"
              .formatted(name));
    }
    if (isPinned(name, found)) {
      throw OtherEmbedding.error(name);
    }
    throw new VecraftException(
        ErrorCode.UNAVAILABLE,
        "alias %s has just moved to another collection; try again".formatted(name));
  }

  public AliasGuard withEmbeddings(Map<String, String> keys) {
    return new AliasGuard(granted, keys, pinned);
  }

  /** The filter of the caller's roles in a collection; empty if it may read every record. */
  public Optional<Filter> filterIn(CollectionState collection) {
    if (granted.isEmpty()) {
      return Optional.empty();
    }
    var filters = new LinkedHashSet<Filter>();
    for (Allowance allowance : granted.get()) {
      if (allowance.appliesTo(collection.getDefinition())) {
        if (allowance.filter().isEmpty()) {
          return Optional.empty();
        }
        filters.add(allowance.filter().get());
      }
    }
    // Without any allowance this matches nothing.
    return Optional.of(
        filters.size() == 1 ? filters.getFirst() : new Filter.Or(List.copyOf(filters)));
  }

  private boolean isGranted(CollectionState found) {
    if (granted.isEmpty()) {
      return true;
    }
    for (Allowance allowance : granted.get()) {
      if (allowance.appliesTo(found.getDefinition())) {
        return true;
      }
    }
    return false;
  }

  private boolean isPinned(String name, CollectionState found) {
    String expected = pinned.get(name);
    return expected == null || expected.equals(found.getDefinition().getName());
  }

  private boolean embedsAlike(String name, CollectionState found) {
    String expected = embeddings.get(name);
    return expected == null || expected.equals(Embedding.key(found.getDefinition()));
  }
}
