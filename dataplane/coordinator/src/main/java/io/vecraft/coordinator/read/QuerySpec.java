package io.vecraft.coordinator.read;

import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryTree;
import java.util.List;

/**
 * Query trees of one collection, all read at one stamp; every search is one. An error names its
 * place in the REST form of its tree.
 *
 * @param collection its name
 * @param trees one or more
 * @param options how fresh the answer must be
 * @param form what the trees were made of
 */
public record QuerySpec(
    String collection, List<QueryTree> trees, ReadOptions options, QueryForm form)
    implements Read.OfRecords<QueryAnswer> {
  /** Trees that share their rounds. */
  public QuerySpec(String collection, List<QueryTree> trees, ReadOptions options) {
    this(collection, trees, options, QueryForm.TREES);
  }
}
