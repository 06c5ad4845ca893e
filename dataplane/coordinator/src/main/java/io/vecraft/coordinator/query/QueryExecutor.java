package io.vecraft.coordinator.query;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.NamedField;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers the trees of one call from shards that are read at one stamp.
 *
 * <ol>
 *   <li>All trees are checked before any shard is asked.
 *   <li>Sources that depend on statistics first sum those of all shards; one shard uses its own.
 *   <li>Shards return ids and scores. Everything above the sources works on merged lists.
 *   <li>Only the records of the pages are read.
 * </ol>
 *
 * <p>The trees share their {@link Rounds}: a hybrid query takes two on one shard, else three. The
 * first page of one source takes one on one shard.
 */
public final class QueryExecutor {
  /**
   * What a call has found.
   *
   * @param pages one for each tree
   * @param warnings of all trees
   * @param fields of all trees, which may be missing in the records
   * @param cacheable whether the same records give the same pages at any stamp
   */
  public record Result(
      List<QueryPage> pages, List<Warning> warnings, List<NamedField> fields, boolean cacheable) {}

  private QueryExecutor() {}

  /**
   * Runs the trees on the caller's thread.
   *
   * @throws VecraftException whose field is the place in the REST form of the request
   */
  public static Result run(
      List<QueryTree> trees, CollectionState collection, Shards shards, Deadline deadline) {
    var rounds = new Rounds(shards, deadline);
    List<TreeRun> runs = checked(trees, collection, rounds);
    runs.forEach(run -> run.start(runs.size() == 1));
    rounds.finish();
    var pages = new ArrayList<QueryPage>(runs.size());
    var warnings = new ArrayList<Warning>();
    var fields = new ArrayList<NamedField>();
    long bytes = 0;
    for (TreeRun run : runs) {
      bytes += pages.isEmpty() ? 0 : pages.getLast().getSerializedSize();
      pages.add(run.page(bytes));
      warnings.addAll(run.warnings());
      fields.addAll(run.fields());
    }
    return new Result(
        List.copyOf(pages), List.copyOf(warnings), List.copyOf(fields), !rounds.usedNow());
  }

  private static List<TreeRun> checked(
      List<QueryTree> trees, CollectionState collection, Rounds rounds) {
    Place list = Place.TOP.at("queries");
    if (trees.isEmpty()) {
      throw list.invalid("at least one query is needed");
    }
    list.atMost(trees.size(), QueryLimits.QUERIES_MAX, "the number of queries");
    var runs = new ArrayList<TreeRun>(trees.size());
    for (QueryTree tree : trees) {
      rounds.deadline().check("checking the queries");
      Place place = trees.size() == 1 ? Place.TOP : list.at(runs.size());
      runs.add(new TreeRun(tree, collection, place, rounds));
    }
    // The limits of one tree keep it within this one.
    if (runs.size() > 1) {
      list.atMost(
          runs.stream().mapToInt(TreeRun::candidates).sum(),
          QueryLimits.CALL_CANDIDATES_MAX,
          "the number of candidates of all queries together");
    }
    return runs;
  }
}
