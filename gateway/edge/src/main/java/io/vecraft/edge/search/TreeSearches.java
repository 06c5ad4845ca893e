package io.vecraft.edge.search;

import com.google.common.collect.Lists;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.edge.read.Pages;
import io.vecraft.inference.embedding.Rerankers;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.TextSource;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The searches of one request, each as a query tree. For one thread. */
final class TreeSearches {
  private static final String LIST = "queries";

  /** As for the results of a plain batch. */
  private static final int BATCH_BYTES_MAX = 32 << 20;

  private final SearchParams search;
  private final SearchSources sources;
  private final Origin origin;
  private final boolean plain;

  /** What all trees share. */
  private final QueryTree page;

  private final List<QueryTree> trees = new ArrayList<>();

  /**
   * The fields of the request that have the searches.
   *
   * @param text that of the words
   * @param vector that of the vector, or of the text that it was made of
   * @param batch whether these are lists
   */
  record Origin(String text, String vector, boolean batch) {}

  TreeSearches(SearchParams search, SearchSources sources, Origin origin) {
    this.search = search;
    this.sources = sources;
    this.origin = origin;
    QueryTree options = search.pageOptions();
    boolean byDefaultVector =
        sources == SearchSources.VECTOR
            && search.usesDefaultVector()
            && !search.isBoosted()
            && search.candidates == 0;
    // An option with the value that it has anyway asks for nothing.
    this.plain = byDefaultVector && options.getSerializedSize() == 0;
    QueryTree.Builder shared =
        options.toBuilder().setK(search.k).setInclude(search.include().message());
    // The first page is that of the plain search, whatever else is asked about it.
    shared.setShortFirstPage(byDefaultVector).setUncached(search.uncached);
    search.filter.ifPresent(filter -> shared.setFilter(WireFilters.toWire(filter)));
    search
        .scoreThreshold
        .filter(_ -> shared.hasByPassage())
        .ifPresent(score -> shared.getByPassageBuilder().setMinScore(score));
    search.passageCutoff.ifPresent(
        score -> shared.getByPassageBuilder().setMinScore(score).setKeepsMatches(true));
    this.page = shared.build();
  }

  /** Adds a search; the part that its sources do not use may be empty. */
  TreeSearches add(String words, NamedVector vector) {
    QueryTree.Builder tree = page.toBuilder();
    if (page.hasRerank()) {
      tree.getRerankBuilder().setQuery(words);
    }
    NearestSource target = search.nearest().clone().setVector(vector).build();
    QueryNode.Builder root =
        switch (sources) {
          case VECTOR -> nearest(target);
          case TEXT, TEXT_WITH_DISTANCE -> text(words);
          case HYBRID -> {
            // Ties go to the earlier source, so a record with the exact word comes first.
            var fuse = Fuse.newBuilder().addNodes(text(words)).addNodes(nearest(target));
            search.textWeight.ifPresent(share -> fuse.addWeights(share).addWeights(1 - share));
            yield QueryNode.newBuilder().setFuse(fuse);
          }
        };
    // What the vector itself has found has its distance already, unless it has a second score.
    if ((sources != SearchSources.VECTOR || search.isBoosted()) && !vector.getDense().isEmpty()) {
      tree.setDistanceTo(target);
    }
    trees.add(tree.setQuery(boosted(root.setCandidates(search.candidates))).build());
    return this;
  }

  private QueryNode.Builder boosted(QueryNode.Builder node) {
    return search.isBoosted()
        ? QueryNode.newBuilder().setBoost(search.boost().toBuilder().addFrom(node))
        : node;
  }

  private QueryNode.Builder text(String words) {
    var text = TextSource.newBuilder().setWords(words).setMatchAll(search.matchAll);
    search.typos.ifPresentOrElse(
        text::setTypos, () -> text.setTyposIfPossible(search.typosByDefault));
    search.synonyms.ifPresent(text::setSynonyms);
    return QueryNode.newBuilder().setText(text.setPrefix(search.prefix));
  }

  private QueryNode.Builder nearest(NearestSource target) {
    QueryNode.Builder node = QueryNode.newBuilder().setNearest(target);
    search.scoreThreshold.ifPresent(node::setMinScore);
    return node;
  }

  /** What the places in the tree of one of the searches were made of. */
  private RequestFields fields(int row) {
    String index = origin.batch() ? "[" + row + "]" : "";
    String node = sources == SearchSources.HYBRID ? "query.fuse[1]" : "query";
    var fields = new RequestFields().made("query", origin.text() + index);
    fields.made(node + ".min_score", "score_threshold").made(LIST, origin.vector());
    fields.made(node + ".nearest", origin.vector() + index).made("vector", origin.vector() + index);
    if (!plain) {
      fields.made(node + ".nearest.using", "using");
    }
    String words = node.replace(".fuse[1]", ".fuse[0]");
    fields.made(words + ".typos", "typos").made(words + ".prefix", "prefix");
    // An option of the vector has the same name in the request.
    for (FieldDescriptor option : search.nearest().build().getAllFields().keySet()) {
      fields.made(node + ".nearest." + option.getName(), option.getName());
    }
    return fields;
  }

  /** The field of a place in the trees of one call, which begin with the search {@code first}. */
  private String field(String inTrees, int first) {
    String place = inTrees.replace("query.boost.from", "query").replace("query.boost.by", "boost");
    int end = place.indexOf("].");
    if (!place.startsWith(LIST + "[") || end < 0) {
      return fields(first).of(place);
    }
    int row = Integer.parseInt(place, LIST.length() + 1, end, 10);
    return fields(first + row).of(place.substring(end + 2));
  }

  /** The answer to the only search, if {@link QueryProcessor#atOnce} has one. */
  Optional<Pages> atOnce(QueryProcessor query, ReadOptions read) {
    return query
        .atOnce(spec(trees, read))
        .map(answer -> pages(RequestFields.named(answer, place -> field(place, 0))));
  }

  /**
   * Runs all searches at one timestamp, in as many calls as the coordinator's limits need. Blocks.
   */
  Pages run(QueryProcessor query, ReadOptions read) {
    if (plain || trees.size() == 1) {
      return pages(RequestFields.read(query, spec(trees, read), place -> field(place, 0)));
    }
    var parts = new ArrayList<QueryAnswer>();
    long bytes = 0;
    int perCall = perCall();
    for (List<QueryTree> some : Lists.partition(trees, perCall)) {
      int first = parts.size() * perCall;
      ReadOptions options = first == 0 ? read : read.at(parts.getFirst().consistency().asOf());
      parts.add(RequestFields.read(query, spec(some, options), place -> field(place, first)));
      bytes += parts.getLast().pages().stream().mapToLong(QueryPage::getSerializedSize).sum();
      if (bytes > BATCH_BYTES_MAX) {
        throw new VecraftException(
            ErrorCode.LIMIT_EXCEEDED,
            "the results take more than %d MiB; send fewer queries, or include less"
                .formatted(BATCH_BYTES_MAX >> 20),
            origin.vector());
      }
    }
    return pages(
        QueryAnswer.joined(parts, parts.stream().mapToLong(QueryAnswer::tookMicros).sum()));
  }

  private QuerySpec spec(List<QueryTree> some, ReadOptions read) {
    QueryForm ofPlain = origin.batch() ? QueryForm.PLAIN_BATCH : QueryForm.PLAIN_SEARCH;
    return new QuerySpec(search.collection, some, read, plain ? ofPlain : QueryForm.TREES);
  }

  private Pages pages(QueryAnswer answer) {
    // Programs that name an option of the page rely on the scores of the sources.
    Pages.Shape shape = plain && !search.paged ? Pages.Shape.PLAIN_SEARCH : Pages.Shape.SEARCH;
    return Pages.of(answer, shape, plain ? Optional.empty() : Optional.of(sources.mode()));
  }

  private int perCall() {
    int byDefault =
        search.isBoosted() ? QueryLimits.BOOSTED_TEXT_CANDIDATES : QueryLimits.CANDIDATES_DEFAULT;
    int candidates =
        page.hasGroupBy()
            ? QueryLimits.CANDIDATES_MAX
            : Math.max(
                Math.max(byDefault, search.candidates),
                page.hasRerank() ? Rerankers.HITS_MAX : page.getK() + page.getOffset());
    return Math.min(QueryLimits.QUERIES_MAX, QueryLimits.CALL_CANDIDATES_MAX / (2 * candidates));
  }
}
