package io.vecraft.coordinator.query;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.Mmr;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.Rescore;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Checks the nodes of one tree against the collection, and makes them ready to run. */
final class NodeReader {
  /** Scores that are multiplied by a weight stay finite. */
  private static final float WEIGHT_MAX = 1e6f;

  private final QueryTree request;
  private final CollectionState collection;
  private final CollectionDefinition definition;
  private final TreeState tree;
  private final SourceNames names = new SourceNames();
  private final List<Source> sources = new ArrayList<>();
  private int nodes;

  NodeReader(QueryTree request, CollectionState collection, TreeState tree) {
    this.request = request;
    this.collection = collection;
    this.definition = collection.getDefinition();
    this.tree = tree;
  }

  /** The leaves that have been read, in the order of the tree. */
  List<Source> sources() {
    return sources;
  }

  /** Reads the filter of the tree or of the node at that place. */
  Optional<Filter> filter(boolean present, FilterNode filter, Place owner) {
    if (!present) {
      return Optional.empty();
    }
    Place place = owner.at(CheckedFilter.FIELD);
    try {
      CheckedFilter checked =
          CheckedFilter.of(Optional.of(WireFilters.fromWire(filter)), collection);
      checked.warnings().forEach(warning -> tree.warn(warning.code(), place, warning.message()));
      return checked.filter();
    } catch (VecraftException e) {
      throw e.about(place.path());
    }
  }

  /**
   * Reads the root and everything below it.
   *
   * @param candidates of nodes for which the request sets none
   * @param filter of the tree
   */
  Node root(Place place, int candidates, Optional<Filter> filter) {
    checkShape(request.getQuery(), place, 1);
    var above = new Node.Options("", candidates, false, Float.NEGATIVE_INFINITY, filter);
    return read(request.getQuery(), place, above, true);
  }

  /** It comes first, so that no words are analysed for a tree that is too large. */
  private void checkShape(QueryNode node, Place place, int level) {
    place.atMost(level, QueryLimits.LEVELS_MAX, "the level of this node");
    nodes++;
    place.atMost(nodes, QueryLimits.NODES_MAX, "the number of nodes up to this one");
    names.reserve(node, place);
    for (int i = 0; i < node.getFuse().getNodesCount(); i++) {
      checkShape(node.getFuse().getNodes(i), place.at("fuse").at(i), level + 1);
    }
    if (node.hasRescore()) {
      checkShape(node.getRescore().getFrom(), place.at("rescore").at("from"), level + 1);
    }
    if (node.hasMmr()) {
      checkShape(node.getMmr().getFrom(), place.at("mmr").at("from"), level + 1);
    }
  }

  private Node read(QueryNode node, Place place, Node.Options above, boolean root) {
    Node.Options options = options(node, place, above);
    return switch (node.getKindCase()) {
      case TEXT ->
          source(
              options.named(names.of(node, "text")),
              new TextSearch(node.getText(), definition, place, tree.rounds()));
      case NEAREST -> nearest(node, place.at("nearest"), options);
      case RECOMMEND -> {
        var vector = QueryVector.of(node.getRecommend(), definition, place.at("recommend"), tree);
        yield source(
            options.named(names.of(node, vector)), new VectorSearch(vector, 0, false, tree));
      }
      case FUSE -> fuse(node, place, options, root);
      case RESCORE -> rescore(node, place.at("rescore"), options);
      case MMR -> mmr(node, place.at("mmr"), options, root);
      case KIND_NOT_SET ->
          throw place.invalid(
              "a node needs one of text, nearest, fuse, rescore, mmr and recommend");
    };
  }

  private Node.Options options(QueryNode node, Place place, Node.Options above) {
    int candidates =
        place
            .at("candidates")
            .atMost(node.getCandidates(), QueryLimits.CANDIDATES_MAX, "candidates");
    if (node.hasMinScore() && (node.hasFuse() || node.hasMmr())) {
      throw place
          .at("min_score")
          .invalid(
              "the scores of fuse and mmr depend on the other candidates, so a threshold on"
                  + " them means nothing; set min_score on a source below");
    }
    if (Float.isNaN(node.getMinScore())) {
      throw place.at("min_score").invalid("min_score is not a number");
    }
    return new Node.Options(
        node.getName(),
        candidates == 0 ? above.candidates() : candidates,
        candidates != 0 || above.bounded(),
        node.hasMinScore() ? node.getMinScore() : Float.NEGATIVE_INFINITY,
        Source.both(above.filter(), filter(node.hasFilter(), node.getFilter(), place)));
  }

  private Source source(Node.Options options, Source.Search search) {
    sources.add(new Source(options, search, tree));
    return sources.getLast();
  }

  private Source nearest(QueryNode node, Place place, Node.Options options) {
    NearestSource nearest = node.getNearest();
    QueryVector vector = QueryVector.searched(nearest, definition, place, tree);
    int ef = place.at("ef").atMost(nearest.getEf(), QueryLimits.EF_MAX, "ef");
    if (ef != 0 && vector.kind() == VectorKind.SPARSE) {
      throw place
          .at("ef")
          .invalid("a sparse vector has no graph and is searched exactly; leave ef out");
    }
    return source(
        options.named(names.of(node, vector)),
        new VectorSearch(vector, ef, nearest.getExact(), tree));
  }

  private Node fuse(QueryNode node, Place place, Node.Options options, boolean root) {
    List<QueryNode> given = node.getFuse().getNodesList();
    if (given.isEmpty()) {
      throw place.at("fuse").invalid("fuse needs at least one node");
    }
    Fusion fusion = fusion(node.getFuse(), place);
    var below = new ArrayList<Node>();
    for (QueryNode part : given) {
      below.add(read(part, place.at("fuse").at(below.size()), options, false));
    }
    // At the root every candidate of a source stays, unless the number can mean nothing else.
    boolean cuts =
        node.getCandidates() != 0 && given.stream().allMatch(part -> part.getCandidates() != 0);
    return new FuseNode(
        root && !cuts ? options.giving(QueryLimits.CANDIDATES_MAX) : over(node, options, below),
        below,
        fusion);
  }

  /** Without a number of its own, a node gives as many records as the longest list below it. */
  private static Node.Options over(QueryNode node, Node.Options options, List<Node> below) {
    return node.getCandidates() != 0
        ? options
        : options.giving(
            below.stream().mapToInt(n -> n.options().candidates()).max().orElseThrow());
  }

  private static Fusion fusion(Fuse fuse, Place place) {
    if (fuse.getMethod() == Fuse.Method.UNRECOGNIZED) {
      throw place.at("method").invalid("the method is not one of score, rrf and dbsf");
    }
    if (fuse.hasRrfK() && fuse.getMethod() != Fuse.Method.RRF) {
      throw place
          .at("rrf_k")
          .invalid("rrf_k belongs to the method rrf; set method, or leave it out");
    }
    List<Float> weights =
        fuse.getWeightsCount() == 0
            ? Collections.nCopies(fuse.getNodesCount(), 1f)
            : fuse.getWeightsList();
    Place list = place.at("weights");
    if (weights.size() != fuse.getNodesCount()) {
      throw list.invalid(
          "fuse has %d nodes and %d weights; each node needs one"
              .formatted(fuse.getNodesCount(), weights.size()));
    }
    for (int i = 0; i < weights.size(); i++) {
      checkWeight(weights.get(i), list.at(i));
    }
    if (weights.stream().allMatch(weight -> weight == 0)) {
      throw list.invalid("all weights are 0; at least one must be larger");
    }
    long k = fuse.hasRrfK() ? Integer.toUnsignedLong(fuse.getRrfK()) : QueryLimits.RRF_K_DEFAULT;
    return new Fusion(fuse.getMethod(), weights, k);
  }

  static void checkWeight(float weight, Place place) {
    if (!(weight >= 0 && weight <= WEIGHT_MAX)) {
      throw place.invalid(
          "the weight is %s; it must be 0 to %d".formatted(weight, (int) WEIGHT_MAX));
    }
  }

  private Node rescore(QueryNode node, Place place, Node.Options options) {
    Rescore rescore = node.getRescore();
    Node from = read(rescore.getFrom(), place.at("from"), options, false);
    Place nearest = place.at("nearest");
    QueryVector by = QueryVector.of(rescore.getBy(), definition, nearest, tree);
    if (rescore.getBy().getEf() != 0) {
      throw nearest.at("ef").invalid("rescore compares every candidate exactly; leave ef out");
    }
    return new RescoreNode(over(node, options, List.of(from)).named(names.of(node, by)), from, by);
  }

  private Node mmr(QueryNode node, Place place, Node.Options options, boolean root) {
    Mmr mmr = node.getMmr();
    Node from = read(mmr.getFrom(), place.at("from"), options, false);
    float weight = mmr.hasDiversity() ? mmr.getDiversity() : QueryLimits.DIVERSITY_DEFAULT;
    if (!(weight >= 0 && weight <= 1)) {
      throw place.at("diversity").invalid("diversity is %s; it must be 0 to 1".formatted(weight));
    }
    String using = mmr.getUsing();
    VectorDefinition vector = VectorChecks.definition(using, definition, place.at("using").path());
    if (VectorKind.of(vector) != VectorKind.DENSE) {
      throw place
          .at("using")
          .invalid(
              "mmr needs a dense vector, and %s is %s"
                  .formatted(using, VectorKind.of(vector).text()));
    }
    Node.Options own = over(node, options, List.of(from));
    // The work grows with the square of the records, and a page shows only the first of them.
    boolean isPage = root && request.getOrderByCount() == 0 && !request.hasGroupBy();
    var diversity =
        new Diversity(
            weight,
            from.scoresBy(using) ? Optional.of(CollectionMetric.of(vector)) : Optional.empty(),
            isPage ? request.getOffset() + request.getK() : own.candidates());
    return new MmrNode(own, from, using, diversity, tree.rounds());
  }
}
