package io.vecraft.coordinator.query;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.Mmr;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.Recommend;
import io.vecraft.proto.query.Rescore;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.proto.storage.SortKey;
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
  private final List<Node> leaves = new ArrayList<>();
  private int nodes;

  NodeReader(QueryTree request, CollectionState collection, TreeState tree) {
    this.request = request;
    this.collection = collection;
    this.definition = collection.getDefinition();
    this.tree = tree;
  }

  /** The sources that have been read, in the order of the tree. */
  List<Source> sources() {
    return sources;
  }

  /** The sources, and the other nodes that find records. */
  List<Node> leaves() {
    return leaves;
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
      checked.undeclared().forEach(field -> tree.fields().add(field.at(place.path())));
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
    var above =
        new Node.Options(
            "", candidates, false, Float.NEGATIVE_INFINITY, Float.POSITIVE_INFINITY, filter);
    return read(request.getQuery(), place, above, true);
  }

  /** It comes first, so that no words are analysed for a tree that is too large. */
  private void checkShape(QueryNode node, Place place, int level) {
    place.atMost(level, QueryLimits.LEVELS_MAX, "the level of this node");
    nodes++;
    place.atMost(nodes, QueryLimits.NODES_MAX, "the number of nodes up to this one");
    if (!node.getName().isEmpty()) {
      names.reserve(node, place);
    }
    for (int i = 0; i < node.getFuse().getNodesCount(); i++) {
      checkShape(node.getFuse().getNodes(i), place.at("fuse").at(i), level + 1);
    }
    if (node.hasRescore()) {
      checkShape(node.getRescore().getFrom(), place.at("rescore").at("from"), level + 1);
    }
    for (QueryNode from : node.getBoost().getFromList()) {
      checkShape(from, place.at("boost").at("from"), level + 1);
    }
    if (node.hasMmr()) {
      checkShape(node.getMmr().getFrom(), place.at("mmr").at("from"), level + 1);
    }
    if (node.getSorted().hasFrom()) {
      checkShape(node.getSorted().getFrom(), place.at("sorted").at("from"), level + 1);
    }
  }

  private Node read(QueryNode node, Place place, Node.Options above, boolean root) {
    Node read = ofKind(node, place, options(node, place, above), root);
    if (node.hasMaxDistance() && (node.hasMmr() || !read.hasDistances())) {
      throw place
          .at("max_distance")
          .invalid("max_distance belongs to a source or a rescore with one dense vector");
    }
    return read;
  }

  private Node ofKind(QueryNode node, Place place, Node.Options options, boolean root) {
    return switch (node.getKindCase()) {
      case TEXT ->
          source(
              options.named(names.of(node, "text")),
              new TextSearch(node.getText(), definition, place, tree));
      case NEAREST -> nearest(node, place.at("nearest"), options);
      case RECOMMEND -> recommend(node, place.at("recommend"), options);
      case SORTED -> sorted(node, place.at("sorted"), options);
      case FUSE -> fuse(node, place, options, root);
      case RESCORE -> rescore(node, place.at("rescore"), options);
      case BOOST -> boost(node, place.at("boost"), options, root);
      case MMR -> mmr(node, place.at("mmr"), options, root);
      case KIND_NOT_SET ->
          throw place.invalid(
              "a node needs one of text, nearest, fuse, rescore, boost, mmr, recommend and sorted");
    };
  }

  private Node.Options options(QueryNode node, Place place, Node.Options above) {
    int candidates =
        place
            .at("candidates")
            .atMost(node.getCandidates(), QueryLimits.CANDIDATES_MAX, "candidates");
    Fuse.Method method = node.getFuse().getMethod();
    boolean takesThreshold = method == Fuse.Method.RRF_SCALED || method == Fuse.Method.DBSF_SUM;
    if (node.hasMinScore() && node.hasSorted()) {
      throw place.at("min_score").invalid("all scores of a sorted node are 1; leave min_score out");
    }
    if (node.hasMinScore() && ((node.hasFuse() && !takesThreshold) || node.hasMmr())) {
      throw place
          .at("min_score")
          .invalid(
              "the scores of fuse and mmr depend on the other candidates, so a threshold on"
                  + " them means nothing; set min_score on a source below");
    }
    if (Float.isNaN(node.getMinScore())) {
      throw place.at("min_score").invalid("min_score is not a number");
    }
    if (Float.isNaN(node.getMaxDistance())) {
      throw place.at("max_distance").invalid("max_distance is not a number");
    }
    return new Node.Options(
        node.getName(),
        candidates == 0 ? above.candidates() : candidates,
        candidates != 0 || above.bounded(),
        node.hasMinScore() ? node.getMinScore() : Float.NEGATIVE_INFINITY,
        node.hasMaxDistance() ? node.getMaxDistance() : Float.POSITIVE_INFINITY,
        Source.both(above.filter(), filter(node.hasFilter(), node.getFilter(), place)));
  }

  private Source source(Node.Options options, Source.Search search) {
    sources.add(new Source(options, search, tree));
    leaves.add(sources.getLast());
    return sources.getLast();
  }

  private Source nearest(QueryNode node, Place place, Node.Options options) {
    NearestSource nearest = node.getNearest();
    QueryVector vector = QueryVector.searched(nearest, definition, place, tree);
    return search(
        node, place, options, new VectorSearch(vector, nearest.getEf(), nearest.getExact(), tree));
  }

  private Source recommend(QueryNode node, Place place, Node.Options options) {
    Recommend recommend = node.getRecommend();
    QueryVector vector = QueryVector.of(recommend, definition, place, tree);
    vector.requireSearchable(recommend.getExact());
    return search(
        node,
        place,
        options,
        new VectorSearch(vector, recommend.getEf(), recommend.getExact(), tree));
  }

  private Source search(QueryNode node, Place place, Node.Options options, VectorSearch search) {
    QueryVector vector = search.vector();
    int ef = place.at("ef").atMost(search.ef(), QueryLimits.EF_MAX, "ef");
    if (ef != 0 && vector.kind() == VectorKind.SPARSE) {
      throw place
          .at("ef")
          .invalid("a sparse vector has no graph and is searched exactly; leave ef out");
    }
    if (ef != 0 && !vector.hasDistances()) {
      throw place.at("ef").invalid("this search compares every record; leave ef out");
    }
    return source(options.named(names.of(node, vector)), search);
  }

  private Node sorted(QueryNode node, Place place, Node.Options options) {
    List<SortKey> keys = node.getSorted().getOrderByList();
    var order = new Order(keys, keys.isEmpty(), Optional.empty(), place.at("order_by"), tree);
    if (!node.getSorted().hasFrom()) {
      leaves.add(new SortedNode(options, Optional.empty(), order, tree));
      return leaves.getLast();
    }
    Node from = read(node.getSorted().getFrom(), place.at("from"), options, false);
    return new SortedNode(over(node, options, List.of(from)), Optional.of(from), order, tree);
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
        fusion,
        new PendingCandidates(Embedding.serving(definition).name(), tree.rounds()));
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
      throw place
          .at("method")
          .invalid("the method is not one of score, rrf, dbsf, rrf_scaled and dbsf_sum");
    }
    if (fuse.hasRrfK()
        && fuse.getMethod() != Fuse.Method.RRF
        && fuse.getMethod() != Fuse.Method.RRF_SCALED) {
      throw place
          .at("rrf_k")
          .invalid("rrf_k belongs to the method rrf or rrf_scaled; set method, or leave it out");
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
    Place own = place.at(rescore.hasRecommend() ? "recommend" : "nearest");
    QueryVector by =
        rescore.hasRecommend()
            ? QueryVector.of(rescore.getRecommend(), definition, own, tree)
            : QueryVector.of(rescore.getBy(), definition, own, tree);
    if (rescore.getBy().getEf() != 0 || rescore.getRecommend().getEf() != 0) {
      throw own.at("ef").invalid("rescore compares every candidate exactly; leave ef out");
    }
    return new RescoreNode(
        over(node, options, List.of(from)).named(names.of(node, by)),
        from,
        by,
        rescore.getOverlapping());
  }

  private Node boost(QueryNode node, Place place, Node.Options options, boolean root) {
    var below = new ArrayList<Node>();
    for (QueryNode from : node.getBoost().getFromList()) {
      int least = from.hasText() && !options.bounded() ? QueryLimits.BOOSTED_TEXT_CANDIDATES : 0;
      // A fusion keeps all the candidates that it would keep without the boost.
      boolean uncut = root && from.hasFuse() && !node.getBoost().hasFormula();
      below.add(
          read(
              from,
              place.at("from"),
              options.giving(Math.max(least, options.candidates())),
              uncut));
    }
    if (below.isEmpty()) {
      throw place.at("from").invalid("boost needs a node");
    }
    int all = below.stream().mapToInt(from -> from.options().candidates()).sum();
    Node.Options own =
        node.getCandidates() != 0
            ? options
            : options.giving(Math.min(all, QueryLimits.CANDIDATES_MAX));
    return new BoostNode(
        own.named(names.of(node, "boost")), below, node.getBoost(), place, this, tree);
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
    if (mmr.getRaw() && !from.scoresBy(using)) {
      throw place
          .at("raw")
          .invalid("raw needs a node in from that ranks by the distance of the vector in using");
    }
    Node.Options own = over(node, options, List.of(from));
    // The work grows with the square of the records, and a page shows only the first of them.
    boolean isPage = root && request.getOrderByCount() == 0 && !request.hasGroupBy();
    var diversity =
        new Diversity(
            weight,
            from.scoresBy(using) ? Optional.of(CollectionMetric.of(vector)) : Optional.empty(),
            isPage ? request.getOffset() + request.getK() : own.candidates(),
            mmr.getRaw());
    return new MmrNode(
        own, from, Embedding.storedName(using, definition), diversity, tree.rounds());
  }
}
