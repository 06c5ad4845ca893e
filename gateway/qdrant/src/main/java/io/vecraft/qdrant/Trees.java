package io.vecraft.qdrant;

import io.qdrant.client.grpc.Points.LookupLocation;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendInput;
import io.qdrant.client.grpc.Points.Sample;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.VectorInput;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.Filter.Value;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.Recommend;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Turns one of Qdrant's queries into a tree of the engine. For one thread. */
final class Trees {
  private static final int RRF_K_DEFAULT = 2;

  private final QdrantCall call;
  private final Shape shape;
  private final Checks checks;
  private final Lookup lookup;
  private final int depth;

  /** The examples that were looked up in the collection itself, which are no answers. */
  private final List<String> examples = new ArrayList<>(0);

  /** The nodes of the tree so far. */
  private int nodes;

  /** Reads the vector of a point in the collection of {@code lookup_from}. */
  interface Lookup {
    /** Throws if the collection does not exist, also where no point is looked up. */
    void require(LookupLocation location);

    Found find(LookupLocation location, String vector, String id);

    /** A vector, and the own name of the collection that has it. */
    record Found(NamedVector value, String collection) {}
  }

  /** A tree without its page, and how the scores of its hits are shown. */
  record Planned(QueryTree.Builder tree, Scoring scoring) {}

  /**
   * For one query.
   *
   * @param depth the factor by which each prefetch is longer; 1 without groups
   */
  Trees(QdrantCall call, Shape shape, Checks checks, Lookup lookup, int depth) {
    this.call = call;
    this.shape = shape;
    this.checks = checks;
    this.lookup = lookup;
    this.depth = depth;
  }

  /** The most hits of one page. */
  static int hitsMax(Limits limits) {
    return Math.min(limits.getInt(Limit.K), limits.getInt(Limit.BATCH_HITS));
  }

  /**
   * Refuses a page of {@code k} hits that may lack some of the {@code limit} that were asked for.
   */
  static void requireUncut(QueryPage page, int k, int limit, Limits limits) {
    if (limit > k && page.getHitsCount() == k) {
      throw limits.exceeded(Limit.K, limit + " (page with order_by.start_from)", "limit");
    }
  }

  /** A value of a facet or a group: a String or a Long. */
  static Optional<Object> discrete(Value value) {
    return switch (value) {
      case Value.Text text -> Optional.of(text.text());
      case Value.Time time -> Optional.of(time.text());
      case Value.Moment moment -> Optional.of(moment.instant().toString());
      case Value.Num _ ->
          Optional.<Object>ofNullable(Selection.number(value)).filter(Long.class::isInstance);
      case Value.Bool _ -> Optional.empty();
    };
  }

  /** The {@code hnsw_ef} of a search, or 0. The other parameters only tune Qdrant's indexes. */
  static int ef(SearchParams params, Checks checks) {
    if (params.getIdf().hasCorpus()) {
      throw QdrantErrors.unsupported("params.idf", "IDF counts all points, or those of the tenant");
    }
    int ef = Counts.positive(params.hasHnswEf(), params.getHnswEf(), 0, "params.hnsw_ef");
    checks.limits().check(Limit.EF, ef, "params.hnsw_ef");
    return ef;
  }

  /**
   * The tree of a request.
   *
   * @param limit of the request
   */
  Planned plan(QueryPoints request, int limit) {
    PrefetchQuery top = stage(request);
    QueryTree.Builder tree = QueryTree.newBuilder();
    Scoring scoring = Scoring.UNRANKED;
    Optional<Filter> filter = Conditions.of(request.getFilter(), shape, checks, "filter");
    if (isRanked(top.getQuery())) {
      scoring = node(top, limit, tree.getQueryBuilder(), "", 1);
    } else {
      check(top, "");
      sortKey(top.getQuery()).ifPresentOrElse(tree::addOrderBy, () -> tree.setNumericIds(true));
      if (top.getPrefetchCount() > 0) {
        union(top, tree.getQueryBuilder(), "", 0);
      }
      filter = narrowed(filter, top);
    }
    if (!examples.isEmpty()) {
      Filter others = new Filter.Not(new Filter.Ids(examples.stream().distinct().toList()));
      filter = Optional.of(Conditions.both(filter, others));
    }
    filter.ifPresent(given -> tree.setFilter(WireFilters.toWire(given)));
    return new Planned(tree, scoring);
  }

  /** The last stage of a request in the form of the others. */
  static PrefetchQuery stage(QueryPoints request) {
    PrefetchQuery.Builder stage =
        PrefetchQuery.newBuilder()
            .addAllPrefetch(request.getPrefetchList())
            .setQuery(request.getQuery())
            .setUsing(request.getUsing())
            .setParams(request.getParams());
    if (request.hasScoreThreshold()) {
      stage.setScoreThreshold(request.getScoreThreshold());
    }
    return (request.hasLookupFrom() ? stage.setLookupFrom(request.getLookupFrom()) : stage).build();
  }

  private static boolean isRanked(Query query) {
    return hasQuery(query) && !query.hasOrderBy() && !query.hasSample();
  }

  private static boolean hasQuery(Query query) {
    boolean given = query.getVariantCase() != Query.VariantCase.VARIANT_NOT_SET;
    if (!given) {
      // It may be a kind of query that only a newer client has.
      QdrantErrors.refuseUnknown(query);
    }
    return given;
  }

  private static Optional<SortKey.Builder> sortKey(Query query) {
    if (query.getSample() == Sample.UNRECOGNIZED) {
      throw QdrantErrors.unsupported("query.sample", "use random");
    }
    return query.hasOrderBy()
        ? Optional.of(Orders.sortKey(query.getOrderBy()))
        : Optional.of(query).filter(Query::hasSample).map(_ -> Orders.random());
  }

  /** The filter of a stage reaches its prefetches, which the stage's order must not narrow. */
  private Optional<Filter> narrowed(Optional<Filter> filter, PrefetchQuery stage) {
    return stage.getQuery().hasOrderBy() && stage.getPrefetchCount() == 0
        ? Orders.typed(filter, stage.getQuery().getOrderBy(), shape)
        : filter;
  }

  /** Refuses what Qdrant refuses in a stage of any kind. */
  void check(PrefetchQuery stage, String path) {
    var unusedEf = ef(stage.getParams(), checks);
    if (stage.getPrefetchCount() > 0 && !hasQuery(stage.getQuery())) {
      throw Checks.invalid("A query is needed to merge the prefetches", path + "query");
    }
    if (stage.hasScoreThreshold() && !isRanked(stage.getQuery())) {
      throw Checks.invalid(
          "a query without a vector or a fusion has no scores", path + "score_threshold");
    }
    if (stage.hasLookupFrom()) {
      lookup.require(stage.getLookupFrom());
    }
  }

  /**
   * Fills the node of a stage.
   *
   * @param path of the stage in the request, with a dot at its end unless it is empty
   */
  private Scoring node(
      PrefetchQuery stage, int limit, QueryNode.Builder node, String path, int level) {
    Query query = stage.getQuery();
    admit(path, level);
    check(stage, path);
    if (!isRanked(query)) {
      var sorted = node.getSortedBuilder();
      sortKey(query).ifPresent(sorted::addOrderBy);
      if (stage.getPrefetchCount() > 0) {
        union(stage, sorted.getFromBuilder(), path, level);
      }
      return Scoring.UNRANKED;
    }
    QueryNode.Builder scored = node;
    if (query.hasNearestWithMmr()) {
      admit(path, ++level);
      scored = diversified(stage, limit, node, path);
    }
    Scoring scoring =
        switch (query.getVariantCase()) {
          case NEAREST -> nearest(stage, query.getNearest(), scored, path, level);
          case NEAREST_WITH_MMR ->
              nearest(stage, query.getNearestWithMmr().getNearest(), scored, path, level);
          case RECOMMEND -> recommend(stage, query.getRecommend(), scored, path, level);
          case FORMULA -> formula(stage, scored, path, level);
          case FUSION, RRF -> fuse(stage, scored, path, level);
          default ->
              throw QdrantErrors.unsupported(
                  path + "query." + query.getVariantCase().name().toLowerCase(Locale.ROOT));
        };
    if (stage.hasScoreThreshold()) {
      if (Float.isNaN(stage.getScoreThreshold())) {
        throw Checks.invalid("it is not a number", path + "score_threshold");
      }
      scoring.limit(scored, stage.getScoreThreshold());
    }
    return scoring;
  }

  /** Counts a node against the bounds of the engine, whose errors would speak of its own trees. */
  private void admit(String path, int level) {
    if (++nodes > QueryLimits.NODES_MAX || level > QueryLimits.LEVELS_MAX) {
      throw Checks.invalid(
          ("a query has at most %d prefetches on at most %d levels, where MMR and a second ranking"
                  + " of several prefetches count as one more; send several queries in a batch")
              .formatted(QueryLimits.NODES_MAX - 1, QueryLimits.LEVELS_MAX - 1),
          path + "query");
    }
  }

  /** Makes the node one that reorders, and returns that of its candidates. */
  private QueryNode.Builder diversified(
      PrefetchQuery stage, int limit, QueryNode.Builder node, String path) {
    if (VectorKind.of(shape.requireVector(stage.getUsing())) != VectorKind.DENSE) {
      throw QdrantErrors.unsupported(path + "query.mmr", "it needs a dense vector");
    }
    var given = stage.getQuery().getNearestWithMmr().getMmr();
    var mmr = node.getMmrBuilder().setUsing(shape.stored(stage.getUsing())).setRaw(true);
    if (given.hasDiversity()) {
      if (!(given.getDiversity() >= 0 && given.getDiversity() <= 1)) {
        throw QdrantErrors.invalid(
            path + "query.mmr.diversity",
            "value %s invalid, must be from 0.0 to 1.0".formatted(given.getDiversity()));
      }
      mmr.setDiversity(given.getDiversity());
    }
    int candidates =
        Counts.positive(
            given.hasCandidatesLimit(),
            given.getCandidatesLimit(),
            limit,
            path + "query.mmr.candidates_limit");
    return mmr.getFromBuilder().setCandidates(Math.min(candidates, QueryLimits.CANDIDATES_MAX));
  }

  private Scoring prefetch(
      PrefetchQuery owner, int i, QueryNode.Builder node, String above, int level) {
    PrefetchQuery stage = owner.getPrefetch(i);
    String path = above + "prefetch[" + i + "].";
    long asked =
        Counts.positive(stage.hasLimit(), stage.getLimit(), Counts.LIMIT_DEFAULT, path + "limit");
    int limit = (int) Math.min(asked * depth, QueryLimits.CANDIDATES_MAX);
    narrowed(Conditions.of(stage.getFilter(), shape, checks, path + "filter"), stage)
        .ifPresent(filter -> node.setFilter(WireFilters.toWire(filter)));
    return node(stage, limit, node.setCandidates(limit), path, level + 1);
  }

  /** Fills a node with the points of all prefetches of a stage. */
  private void union(PrefetchQuery stage, QueryNode.Builder node, String path, int level) {
    if (stage.getPrefetchCount() == 1) {
      prefetch(stage, 0, node, path, level);
    } else {
      admit(path, level + 1);
      prefetches(stage, node.setCandidates(QueryLimits.CANDIDATES_MAX), path, level + 1)
          .setMethod(Fuse.Method.RRF);
    }
  }

  private Fuse.Builder prefetches(
      PrefetchQuery stage, QueryNode.Builder node, String path, int level) {
    Fuse.Builder fuse = node.getFuseBuilder();
    for (int i = 0; i < stage.getPrefetchCount(); i++) {
      prefetch(stage, i, fuse.addNodesBuilder(), path, level);
    }
    return fuse;
  }

  private Scoring fuse(PrefetchQuery stage, QueryNode.Builder node, String path, int level) {
    if (stage.getPrefetchCount() == 0) {
      throw Checks.invalid("a fusion needs at least one prefetch", path + "prefetch");
    }
    Fuse.Builder fuse = prefetches(stage, node, path, level);
    Query query = stage.getQuery();
    switch (query.getFusion()) {
      case RRF -> {
        var rrf = query.getRrf();
        int k = Counts.positive(rrf.hasK(), rrf.getK(), RRF_K_DEFAULT, path + "query.rrf.k");
        // Qdrant's ranks begin at 0.
        fuse.setMethod(Fuse.Method.RRF_SCALED).setRrfK(k - 1).addAllWeights(rrf.getWeightsList());
      }
      case DBSF -> fuse.setMethod(Fuse.Method.DBSF_SUM);
      case UNRECOGNIZED -> throw QdrantErrors.unsupported(path + "query.fusion");
    }
    return Scoring.FUSED;
  }

  private Scoring formula(PrefetchQuery stage, QueryNode.Builder node, String path, int level) {
    if (stage.getPrefetchCount() == 0) {
      throw Checks.invalid("a formula needs at least one prefetch", path + "prefetch");
    }
    var scorings = new ArrayList<Scoring>();
    for (int i = 0; i < stage.getPrefetchCount(); i++) {
      scorings.add(prefetch(stage, i, node.getBoostBuilder().addFromBuilder(), path, level));
    }
    String field = path + "query.formula";
    new Formulas(
            node.getBoostBuilder(),
            scorings,
            filter -> Conditions.of(filter, shape, checks, field),
            field)
        .compile(stage.getQuery().getFormula());
    return Scoring.FUSED;
  }

  private Scoring nearest(
      PrefetchQuery stage, VectorInput input, QueryNode.Builder node, String path, int level) {
    VectorDefinition vector = shape.requireVector(stage.getUsing());
    Scoring scoring = Scoring.of(vector);
    Recommend.Example example = example(stage, input, path + "query");
    if (scoring.isSummed()) {
      examples(stage, node, path, level)
          .setStrategy(Recommend.Strategy.SUM_SCORES)
          .addPositive(example);
      return scoring;
    }
    int ef = ef(stage.getParams(), checks);
    NearestSource.Builder source;
    if (stage.getPrefetchCount() > 0) {
      union(stage, node.getRescoreBuilder().getFromBuilder(), path, level);
      source = node.getRescoreBuilder().setOverlapping(true).getByBuilder();
    } else {
      source = node.getNearestBuilder().setExact(isExact(stage, vector));
      source.setEf(hasGraph(stage, vector) ? ef : 0);
    }
    source.setUsing(shape.stored(stage.getUsing()));
    if (example.hasVector()) {
      source.setVector(example.getVector());
    } else {
      source.setId(example.getId());
    }
    return scoring;
  }

  private static boolean isExact(PrefetchQuery stage, VectorDefinition vector) {
    return switch (VectorKind.of(vector)) {
      case DENSE -> stage.getParams().getExact();
      case MULTI, PASSAGES -> true;
      case SPARSE -> false;
    };
  }

  private static boolean hasGraph(PrefetchQuery stage, VectorDefinition vector) {
    return VectorKind.of(vector) == VectorKind.DENSE && !stage.getParams().getExact();
  }

  private Scoring recommend(
      PrefetchQuery stage, RecommendInput input, QueryNode.Builder node, String path, int level) {
    VectorDefinition vector = shape.requireVector(stage.getUsing());
    String field = path + "query.recommend";
    int count = input.getPositiveCount() + input.getNegativeCount();
    if (count > QueryLimits.EXAMPLES_MAX) {
      throw Checks.invalid(
          "it has %d examples, and takes at most %d; send fewer, or averages of their vectors"
              .formatted(count, QueryLimits.EXAMPLES_MAX),
          field);
    }
    if (count == 0) {
      throw QdrantErrors.invalid(field, "at least one positive or negative example is needed");
    }
    Recommend.Builder recommend = examples(stage, node, path, level);
    input.getPositiveList().forEach(e -> recommend.addPositive(example(stage, e, field)));
    input.getNegativeList().forEach(e -> recommend.addNegative(example(stage, e, field)));
    switch (input.getStrategy()) {
      case BestScore -> recommend.setStrategy(Recommend.Strategy.BEST_SCORE);
      case SumScores -> recommend.setStrategy(Recommend.Strategy.SUM_SCORES);
      case UNRECOGNIZED -> throw QdrantErrors.unsupported(field + ".strategy");
      case AverageVector -> {
        if (Scoring.of(vector).isSummed()) {
          throw QdrantErrors.unsupported(
              field + ".strategy",
              "a multivector with this distance takes best_score or sum_scores");
        }
        if (stage.getPrefetchCount() == 0 && hasGraph(stage, vector)) {
          recommend.setEf(ef(stage.getParams(), checks));
        }
        return Scoring.of(vector);
      }
    }
    return Scoring.SIMILARITY;
  }

  /** Makes the node one that compares with examples: all points, or those of the prefetches. */
  private Recommend.Builder examples(
      PrefetchQuery stage, QueryNode.Builder node, String path, int level) {
    String using = shape.stored(stage.getUsing());
    if (stage.getPrefetchCount() == 0) {
      return node.getRecommendBuilder()
          .setUsing(using)
          .setExact(isExact(stage, shape.requireVector(stage.getUsing())));
    }
    union(stage, node.getRescoreBuilder().getFromBuilder(), path, level);
    return node.getRescoreBuilder().setOverlapping(true).getRecommendBuilder().setUsing(using);
  }

  private Recommend.Example example(PrefetchQuery stage, VectorInput input, String field) {
    Recommend.Example.Builder example = Recommend.Example.newBuilder();
    Optional<VectorDefinition> vector = shape.vector(stage.getUsing());
    if (!input.hasId()) {
      NamedVector value = VectorInputs.value(input, Bm25.Use.QUERY, call, checks, field);
      return example.setVector(VectorInputs.fitted(value, vector)).build();
    }
    String id = PointIds.read(input.getId(), checks, field);
    if (!stage.hasLookupFrom()) {
      return example.setId(id).build();
    }
    LookupLocation location = stage.getLookupFrom();
    QdrantErrors.refuseShardKey(location.hasShardKeySelector());
    Lookup.Found found =
        lookup.find(
            location, location.hasVectorName() ? location.getVectorName() : stage.getUsing(), id);
    if (found.collection().equals(shape.name())) {
      examples.add(id);
    }
    return example.setVector(VectorInputs.fitted(found.value(), vector)).build();
  }
}
