package io.vecraft.coordinator.read;

import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryTree;

/**
 * Decides which reads are short enough for a thread that serves connections. What words cost is
 * known only to the shards, which count it against {@link #postingsPerShard}.
 */
final class ShortReads {
  private static final int COMPARISONS_MAX = 20_000;

  /** They take about as long as the comparisons, if no block of them can be skipped. */
  private static final int POSTINGS_MAX = 200_000;

  /** About what a walk of the graph compares for each candidate that it keeps. */
  private static final int COMPARISONS_PER_CANDIDATE = 20;

  /** What a search without an {@code ef} counts as. */
  private static final int DEFAULT_CANDIDATES = 100;

  /** UTF-16 units of all words of a tree, which are analysed before a shard is asked. */
  private static final int WORDS_LENGTH_MAX = 1_000;

  /** Writing more hits, or more numbers of their vectors, takes longer than finding them. */
  private static final int HITS_MAX = 256;

  private static final int NUMBERS_MAX = 32 << 10;

  /** A larger result of the cache is not written there either. */
  static final int CACHED_BYTES_MAX = 1 << 20;

  private final ReadPlan plan;
  private long comparisons;
  private long wordsLength;

  private ShortReads(ReadPlan plan) {
    this.plan = plan;
  }

  /** An option counts as long work unless it is named here, so a new one blocks no connection. */
  static boolean isShort(ReadPlan plan, QuerySpec query) {
    // The filter of a role may make a search scan, as that of a request may.
    if (plan.isRemote()
        || query.trees().size() != 1
        || query.options().aliases().filterIn(plan.collection()).isPresent()) {
      return false;
    }
    QueryTree tree = query.trees().getFirst();
    long numbers =
        tree.getInclude().getVector()
            ? (long) tree.getK() * plan.collection().getDefinition().getDimension()
            : 0;
    if (tree.getK() > HITS_MAX || numbers > NUMBERS_MAX) {
      return false;
    }
    QueryTree.Builder others = tree.toBuilder().clearQuery().clearK().clearOffset();
    others
        .clearInclude()
        .clearFields()
        .clearDistanceTo()
        .clearShortFirstPage()
        .clearPassages()
        .clearByPassage();
    int least =
        tree.getShortFirstPage() && tree.getOffset() == 0 ? 0 : QueryLimits.CANDIDATES_DEFAULT;
    long depth = Math.max((long) tree.getK() + tree.getOffset(), least);
    return others.build().getSerializedSize() == 0
        && new ShortReads(plan).allows(tree.getQuery(), depth);
  }

  /** What each shard may do in one round of a short tree. */
  static int postingsPerShard(ReadPlan plan) {
    return POSTINGS_MAX / Math.max(1, plan.targets().size());
  }

  private boolean allows(QueryNode node, long candidatesAbove) {
    if (node.hasFilter()) {
      return false;
    }
    long candidates = Math.max(candidatesAbove, node.getCandidates());
    return switch (node.getKindCase()) {
      case TEXT -> {
        wordsLength +=
            node.getText().getWords().length() + node.getText().getSynonyms().getSerializedSize();
        yield wordsLength <= WORDS_LENGTH_MAX;
      }
      case NEAREST -> {
        NearestSource nearest = node.getNearest();
        yield !nearest.getVector().getDense().isEmpty()
            && nearest.toBuilder().clearUsing().clearVector().clearEf().build().getSerializedSize()
                == 0
            && allowsWalk(candidates, nearest.getEf());
      }
      case FUSE -> {
        for (QueryNode part : node.getFuse().getNodesList()) {
          if (!allows(part, candidates)) {
            yield false;
          }
        }
        yield true;
      }
      case RESCORE, BOOST, MMR, RECOMMEND, SORTED, KIND_NOT_SET -> false;
    };
  }

  private boolean allowsWalk(long k, int ef) {
    long candidates = Math.max(k, ef > 0 ? ef : DEFAULT_CANDIDATES);
    for (ReadPlan.Target target : plan.targets()) {
      // A tenant is scanned, or walked only where that costs less.
      comparisons +=
          plan.tenant().isPresent()
              ? target.reader().rowsOfTenant(plan.tenant().get())
              : candidates * COMPARISONS_PER_CANDIDATE + target.reader().unlinkedVectors();
    }
    return comparisons <= COMPARISONS_MAX;
  }
}
