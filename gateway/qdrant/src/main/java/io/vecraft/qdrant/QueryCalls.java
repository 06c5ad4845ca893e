package io.vecraft.qdrant;

import com.google.common.collect.Lists;
import io.qdrant.client.grpc.Points.LookupLocation;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.ReadConsistency;
import io.qdrant.client.grpc.Points.RecommendBatchPoints;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.SearchBatchPoints;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.WithLookup;
import io.qdrant.client.grpc.Points.WithPayloadSelector;
import io.qdrant.client.grpc.Points.WithVectorsSelector;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.query.QueryLimits;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The calls that rank points. */
public final class QueryCalls {
  private static final int GROUP_SIZE_DEFAULT = 3;

  /** Qdrant repeats a query for groups up to so many times, each without the points it has. */
  private static final int GROUP_ROUNDS = 10;

  private final Database database;
  private final ReadCalls reads;

  QueryCalls(Database database) {
    this.database = database;
    this.reads = new ReadCalls(database);
  }

  public Staged<List<Point>> search(QdrantCall call, SearchPoints request) {
    return query(call, OlderQueries.of(request));
  }

  public List<Point> recommend(QdrantCall call, RecommendPoints request) {
    return query(call, OlderQueries.of(request)).run();
  }

  public Staged<List<Point>> query(QdrantCall call, QueryPoints request) {
    String name = begin(call, request);
    Optional<Shape> known = database.known(call, name).filter(shape -> isShort(request, shape));
    if (known.isPresent()) {
      return prepare(call, request, known.get());
    }
    return new Staged<>() {
      @Override
      public boolean atOnce() {
        return false;
      }

      @Override
      public List<Point> run() {
        return prepare(call, request, database.find(call, name)).run();
      }
    };
  }

  private String begin(QdrantCall call, QueryPoints request) {
    check(request);
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    return database.permitted(call, request.getCollectionName());
  }

  private static void check(QueryPoints request) {
    QdrantErrors.refuseShardKey(request.hasShardKeySelector());
  }

  /** Whether the engine may answer it at once, and its translation never asks the journal. */
  private static boolean isShort(QueryPoints request, Shape shape) {
    if (!request.getQuery().getNearest().hasDense()
        || request.getPrefetchCount() > 0
        || request.hasLookupFrom()
        || request.getFilter().getSerializedSize() > 0
        || shape.knownVector(request.getUsing()).isEmpty()) {
      return false;
    }
    for (String name : request.getWithVectors().getInclude().getNamesList()) {
      if (shape.knownVector(name).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private Staged<List<Point>> prepare(QdrantCall call, QueryPoints request, Shape shape) {
    if (PlainSearch.suits(request, shape) && !request.hasLookupFrom()) {
      return new PlainSearch(database, call, request, shape);
    }
    String name = request.getCollectionName();
    ReadParams read = Database.reading(call, request.getReadConsistency());
    return new Staged<>() {
      private Optional<List<Point>> answered = Optional.empty();

      @Override
      public boolean atOnce() {
        Page page = page(call, request, shape);
        var params = new QueryParams();
        params.only(page.tree());
        answered =
            database
                .services()
                .records()
                .queries()
                .atOnce(call.call(), name, params, read)
                .map(answer -> page.points(first(call, answer)));
        return answered.isPresent();
      }

      @Override
      public List<Point> run() {
        return answered.orElseGet(
            () -> answer(call, name, shape, List.of(request), read).getFirst());
      }
    };
  }

  private static QueryPage first(QdrantCall call, Pages answer) {
    call.hasRead(answer.consistency());
    return answer.pages().getFirst();
  }

  public List<List<Point>> searchBatch(QdrantCall call, SearchBatchPoints request) {
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    List<QueryPoints> queries = Lists.transform(request.getSearchPointsList(), OlderQueries::of);
    return batch(call, request.getCollectionName(), queries, request.getReadConsistency());
  }

  public List<List<Point>> recommendBatch(QdrantCall call, RecommendBatchPoints request) {
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    List<QueryPoints> queries = Lists.transform(request.getRecommendPointsList(), OlderQueries::of);
    return batch(call, request.getCollectionName(), queries, request.getReadConsistency());
  }

  public List<List<Point>> queryBatch(QdrantCall call, QueryBatchPoints request) {
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    return batch(
        call,
        request.getCollectionName(),
        request.getQueryPointsList(),
        request.getReadConsistency());
  }

  private List<List<Point>> batch(
      QdrantCall call, String collection, List<QueryPoints> given, ReadConsistency asked) {
    String name = database.permitted(call, collection);
    database.limits().check(Limit.BATCH_ITEMS, given.size(), "searches");
    List<QueryPoints> queries = List.copyOf(given);
    ReadConsistency consistency = asked;
    for (QueryPoints query : queries) {
      check(query);
      if (!query.getCollectionName().isEmpty() && !query.getCollectionName().equals(name)) {
        throw Checks.invalid("all searches of a batch read its collection " + name, "searches");
      }
      if (Database.isStrong(query.getReadConsistency())) {
        consistency = query.getReadConsistency();
      }
    }
    Shape shape = database.find(call, name);
    return answer(call, name, shape, queries, Database.reading(call, consistency));
  }

  /** Answers all queries at one timestamp, in as few calls as the engine's limits allow. */
  private List<List<Point>> answer(
      QdrantCall call, String name, Shape shape, List<QueryPoints> queries, ReadParams read) {
    var answers = new ArrayList<List<Point>>(queries.size());
    var pending = new ArrayList<Page>();
    long hits = 0;
    for (QueryPoints query : queries) {
      if (isById(query)) {
        run(call, name, shape, pending, read, answers);
        answers.add(byId(call, name, shape, query, read));
        hits += answers.getLast().size();
      } else {
        pending.add(page(call, query, shape));
        hits += pending.getLast().tree().getK();
      }
      if (queries.size() > 1) {
        database.limits().check(Limit.BATCH_HITS, hits, "searches");
      }
      if (pending.size() == QueryLimits.QUERIES_MAX) {
        run(call, name, shape, pending, read, answers);
      }
    }
    run(call, name, shape, pending, read, answers);
    return answers;
  }

  private static boolean isById(QueryPoints query) {
    return query.getPrefetchCount() == 0 && query.getQuery().equals(Query.getDefaultInstance());
  }

  private List<Point> byId(
      QdrantCall call, String name, Shape shape, QueryPoints query, ReadParams read) {
    trees(call, query, shape, 1).check(Trees.stage(query), "");
    var filter = Conditions.of(query.getFilter(), shape, database.checks(), "filter");
    var pages = new IdPages(database, call, name, filter, read);
    int limit = limit(query);
    pages.skip(Counts.atMost(query.getOffset()));
    return pages.take(limit, selection(query, shape)).points();
  }

  /** Adds the answers of the pending pages, and leaves none pending. */
  private void run(
      QdrantCall call,
      String name,
      Shape shape,
      List<Page> pending,
      ReadParams read,
      List<List<Point>> answers) {
    if (pending.isEmpty()) {
      return;
    }
    var params = new QueryParams();
    pending.forEach(page -> params.only(page.tree()));
    Pages answer = run(call, name, params, read);
    read.asOf(answer.consistency().asOf());
    for (int i = 0; i < pending.size(); i++) {
      Page page = pending.get(i);
      QueryPage found = answer.pages().get(i);
      if (Orders.dropsFractions(page.tree(), found, page.query().getOrderBy(), shape)) {
        found = run(call, name, page.tree(), read);
      }
      call.keeps(found, database.limits());
      if (page.query().hasOrderBy()) {
        Trees.requireUncut(found, page.tree().getK(), page.limit(), database.limits());
      }
      answers.add(page.points(found));
    }
    pending.clear();
  }

  private QueryPage run(QdrantCall call, String name, QueryTree.Builder tree, ReadParams read) {
    var params = new QueryParams();
    params.only(tree);
    return run(call, name, params, read).pages().getFirst();
  }

  private Pages run(QdrantCall call, String name, QueryParams params, ReadParams read) {
    try {
      Pages answer = database.services().records().queries().run(call.call(), name, params, read);
      call.hasRead(answer.consistency());
      return answer;
    } catch (VecraftException e) {
      // The client has not sent the tree, so only the last word of a place in it means anything.
      String place = e.field().orElse("");
      throw place.startsWith("quer") ? e.about(place.substring(place.lastIndexOf('.') + 1)) : e;
    }
  }

  /** A tree, and how its hits become points. */
  private record Page(
      Query query, QueryTree.Builder tree, Scoring scoring, Selection selection, int limit) {
    List<Point> points(QueryPage page) {
      return page.getHitsList().stream().map(this::point).toList();
    }

    Point point(QueryHit hit) {
      return selection.point(hit, scoring.score(hit));
    }
  }

  static int limit(QueryPoints query) {
    return Counts.positive(query.hasLimit(), query.getLimit(), Counts.LIMIT_DEFAULT, "limit");
  }

  private static Selection selection(QueryPoints query, Shape shape) {
    return new Selection(shape, query.getWithPayload(), query.getWithVectors(), false);
  }

  private Page page(QdrantCall call, QueryPoints query, Shape shape) {
    return page(call, query, shape, 1, 1);
  }

  private Page page(QdrantCall call, QueryPoints query, Shape shape, int groupSize, int rounds) {
    int limit = limit(query);
    int offset = Counts.atMost(query.getOffset());
    if (offset >= QueryLimits.CANDIDATES_MAX) {
      throw Checks.invalid(
          "a query has pages up to its %dth point".formatted(QueryLimits.CANDIDATES_MAX), "offset");
    }
    int most = Math.min(Trees.hitsMax(database.limits()), QueryLimits.CANDIDATES_MAX - offset);
    int k = Math.min(limit, Math.max(1, most / groupSize));
    Trees.Planned planned =
        trees(call, query, shape, groupSize * rounds).plan(query, k * groupSize);
    Selection selection = selection(query, shape);
    planned.tree().setK(k).setOffset(offset).setInclude(selection.include().message());
    return new Page(query.getQuery(), planned.tree(), planned.scoring(), selection, limit);
  }

  private Trees trees(QdrantCall call, QueryPoints query, Shape shape, int depth) {
    var lookup =
        new Trees.Lookup() {
          @Override
          public void require(LookupLocation location) {
            database.find(call, database.permitted(call, location.getCollectionName()));
          }

          @Override
          public Found find(LookupLocation location, String vector, String id) {
            return lookUp(call, location, vector, id, query.getReadConsistency());
          }
        };
    return new Trees(call, shape, database.checks(), lookup, depth);
  }

  private Trees.Lookup.Found lookUp(
      QdrantCall call, LookupLocation location, String vector, String id, ReadConsistency asked) {
    String name = database.permitted(call, location.getCollectionName());
    Shape shape = database.find(call, name);
    WithVectorsSelector.Builder only = WithVectorsSelector.newBuilder();
    only.getIncludeBuilder().addNames(vector);
    var selection =
        new Selection(shape, WithPayloadSelector.getDefaultInstance(), only.build(), false);
    List<Point> found =
        reads.get(call, name, List.of(id), selection, Database.reading(call, asked));
    if (found.isEmpty()) {
      throw QdrantErrors.noPoint(id);
    }
    PointVector value = Objects.requireNonNull(found.getFirst().vectors()).get(vector);
    if (value == null) {
      throw Checks.invalid("point %s has no vector '%s'".formatted(id, vector), "lookup_from");
    }
    return new Trees.Lookup.Found(VectorInputs.value(value), shape.name());
  }

  public List<Group> searchGroups(QdrantCall call, SearchPointGroups request) {
    return queryGroups(call, OlderQueries.of(request));
  }

  public List<Group> recommendGroups(QdrantCall call, RecommendPointGroups request) {
    return queryGroups(call, OlderQueries.of(request));
  }

  public List<Group> queryGroups(QdrantCall call, QueryPointGroups request) {
    QueryPoints query = OlderQueries.ungrouped(request);
    String name = begin(call, query);
    int size =
        Counts.positive(
            request.hasGroupSize(), request.getGroupSize(), GROUP_SIZE_DEFAULT, "group_size");
    if (size > QueryLimits.GROUP_SIZE_MAX) {
      throw Checks.invalid("it is at most " + QueryLimits.GROUP_SIZE_MAX, "group_size");
    }
    Shape shape = database.find(call, name);
    FieldPath field = PayloadPath.parse(request.getGroupBy(), "group_by").field();
    Page page = page(call, query, shape, size, 1);
    Map<Object, List<Point>> hits = grouped(call, query, page, field, size);
    boolean isShort =
        hits.size() < page.limit() || hits.values().stream().anyMatch(all -> all.size() < size);
    if (isShort && query.getPrefetchCount() > 0) {
      hits = grouped(call, query, page(call, query, shape, size, GROUP_ROUNDS), field, size);
    }
    if (page.limit() > hits.size() && hits.size() == page.tree().getK()) {
      throw Checks.invalid(
          "there may be more groups than the %d of this size that a query returns"
              .formatted(hits.size()),
          "limit");
    }
    Map<String, Point> related =
        request.hasWithLookup()
            ? related(call, request.getWithLookup(), List.copyOf(hits.keySet()), query)
            : Map.of();
    var groups = new ArrayList<Group>(hits.size());
    hits.forEach((id, points) -> groups.add(new Group(id, points, related.get(pointId(id)))));
    return groups;
  }

  /** The best points by the ids of their groups. */
  private Map<Object, List<Point>> grouped(
      QdrantCall call, QueryPoints query, Page page, FieldPath field, int size) {
    QueryTree.Builder tree = page.tree();
    tree.getGroupByBuilder().setField(field.toString()).setSize(size).setDiscrete(true);
    if (query.getPrefetchCount() > 0 || query.getQuery().hasNearestWithMmr()) {
      // Points that cannot be grouped take no places among the candidates.
      Optional<Filter> given =
          Optional.of(tree.getFilter()).filter(_ -> tree.hasFilter()).map(WireFilters::fromWire);
      tree.setFilter(
          WireFilters.toWire(Conditions.both(given, new Filter.Not(Conditions.isEmpty(field)))));
    }
    ReadParams read = Database.reading(call, query.getReadConsistency());
    var hits = new LinkedHashMap<Object, List<Point>>();
    for (QueryHit hit : run(call, query.getCollectionName(), tree, read).getHitsList()) {
      Trees.discrete(WireFilters.fromWire(hit.getGroup()))
          .ifPresent(id -> hits.computeIfAbsent(id, _ -> new ArrayList<>()).add(page.point(hit)));
    }
    return hits;
  }

  /** The points that have the ids of groups, by id. */
  private Map<String, Point> related(
      QdrantCall call, WithLookup lookup, List<Object> groups, QueryPoints query) {
    String name = database.permitted(call, lookup.getCollection());
    var selection =
        new Selection(
            database.find(call, name), lookup.getWithPayload(), lookup.getWithVectors(), true);
    List<String> ids =
        groups.stream().map(QueryCalls::pointId).filter(id -> !id.isEmpty()).distinct().toList();
    var byId = new HashMap<String, Point>();
    reads
        .get(call, name, ids, selection, Database.reading(call, query.getReadConsistency()))
        .forEach(point -> byId.put(point.id(), point));
    return byId;
  }

  /** Empty for a value that is the id of no point. */
  private static String pointId(Object group) {
    String id = group.toString();
    return (group instanceof Long) == PointIds.isNumber(id) ? PointIds.canonical(id) : "";
  }
}
