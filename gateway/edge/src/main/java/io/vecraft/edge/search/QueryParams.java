package io.vecraft.edge.search;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.Include;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One or several query trees as a client asks for them. For one thread. */
public final class QueryParams {
  /** How to read. */
  public final ReadParams read = new ReadParams();

  final List<QueryTree.Builder> trees = new ArrayList<>();
  final List<Unembedded> unembedded = new ArrayList<>();
  final List<Lookup> lookups = new ArrayList<>();
  private boolean list;

  /** A record whose vector is still missing in a tree; see {@link #lookUp}. */
  record Lookup(
      String collection, String using, String id, Consumer<NamedVector> target, String path) {}

  /**
   * A text whose vector is still missing in a tree.
   *
   * @param source the part of the tree that gets the vector
   * @param path of that part in the request
   */
  record Unembedded(String text, NearestSource.Builder source, String path) {}

  /** Sets the tree of a request that has no list of queries. */
  public void only(QueryTree.Builder tree) {
    trees.add(tree);
  }

  /** Adds a tree of the list of queries. */
  public void add(QueryTree.Builder tree) {
    trees.add(tree);
    list = true;
  }

  /** Whether the request has a list of queries, so that the answer has a list too. */
  public boolean isList() {
    return list;
  }

  /** What the hits of one of the trees carry. */
  public Include include(int tree) {
    return Include.of(trees.get(tree).getInclude());
  }

  /**
   * Has the vector of a record read before the trees run, from any collection that the caller may
   * read.
   *
   * @param using the name of the vector in that collection
   * @param target puts the vector into a tree
   * @param path of the id in the request
   */
  public void lookUp(
      String collection, String using, String id, Consumer<NamedVector> target, String path) {
    if (lookups.size() == QueryLimits.LOOKUPS_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "the queries look up more than %d records".formatted(QueryLimits.LOOKUPS_MAX),
          path);
    }
    lookups.add(new Lookup(collection, using, id, target, path));
  }

  public void embed(String text, NearestSource.Builder source, String path) {
    unembedded.add(new Unembedded(text, source, path));
  }
}
