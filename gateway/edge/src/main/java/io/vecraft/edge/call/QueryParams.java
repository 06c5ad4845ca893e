package io.vecraft.edge.call;

import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.Include;
import java.util.ArrayList;
import java.util.List;

/** One or several query trees as a client asks for them. For one thread. */
public final class QueryParams {
  /** How to read. */
  public final ReadParams read = new ReadParams();

  final List<QueryTree.Builder> trees = new ArrayList<>();
  final List<Unembedded> unembedded = new ArrayList<>();
  private boolean list;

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

  public void embed(String text, NearestSource.Builder source, String path) {
    unembedded.add(new Unembedded(text, source, path));
  }
}
