package io.vecraft.qdrant;

import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.FacetCounts;
import io.qdrant.client.grpc.Points.FacetHit;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.vecraft.coordinator.read.CountAnswer;
import io.vecraft.coordinator.read.GetAnswer;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.read.Pages;
import io.vecraft.edge.search.QueryParams;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.WireFilters;
import java.util.List;
import java.util.Optional;

/** The calls that read points without ranking them. */
public final class ReadCalls {
  private static final String FILTER = "filter";

  private final Database database;
  private final Checks checks;

  ReadCalls(Database database) {
    this.database = database;
    this.checks = database.checks();
  }

  /** Those that exist, in the order of the request. */
  public List<Point> get(QdrantCall call, GetPoints request) {
    QdrantErrors.refuseShardKey(request.hasShardKeySelector());
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    Shape shape = database.find(call, name);
    var selection = new Selection(shape, request.getWithPayload(), request.getWithVectors(), true);
    database.limits().check(Limit.BATCH_ITEMS, request.getIdsCount(), "ids");
    List<String> ids = PointIds.read(request.getIdsList(), checks, "ids");
    return get(call, name, ids, selection, Database.reading(call, request.getReadConsistency()));
  }

  List<Point> get(
      QdrantCall call, String name, List<String> ids, Selection selection, ReadParams read) {
    if (ids.isEmpty()) {
      return List.of();
    }
    GetAnswer answer =
        database
            .services()
            .records()
            .reads()
            .get(call.call(), name, ids, selection.include(), read);
    call.hasRead(answer.consistency());
    return answer.records().stream().map(record -> selection.point(record, 0)).toList();
  }

  public Scrolled scroll(QdrantCall call, ScrollPoints request) {
    QdrantErrors.refuseShardKey(request.hasShardKeySelector());
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    Shape shape = database.find(call, name);
    var selection = new Selection(shape, request.getWithPayload(), request.getWithVectors(), true);
    Optional<Filter> filter = Conditions.of(request.getFilter(), shape, checks, FILTER);
    ReadParams read = Database.reading(call, request.getReadConsistency());
    int limit =
        Counts.positive(request.hasLimit(), request.getLimit(), Counts.LIMIT_DEFAULT, "limit");
    if (!request.hasOrderBy()) {
      var pages = new IdPages(database, call, name, filter, read);
      if (request.hasOffset()) {
        pages.from(offset(call, name, request.getOffset(), read));
      }
      return pages.take(limit, selection);
    }
    if (request.hasOffset()) {
      throw Checks.invalid("it cannot be combined with order_by; use its start_from", "offset");
    }
    QueryTree.Builder tree =
        QueryTree.newBuilder()
            .setK(Math.min(limit, Trees.hitsMax(database.limits())))
            .setInclude(selection.include().message())
            .addOrderBy(Orders.sortKey(request.getOrderBy()));
    Orders.typed(filter, request.getOrderBy(), shape)
        .ifPresent(given -> tree.setFilter(WireFilters.toWire(given)));
    QueryPage page = page(call, name, tree, read);
    if (Orders.dropsFractions(tree, page, request.getOrderBy(), shape)) {
      page = page(call, name, tree, read);
    }
    Trees.requireUncut(page, tree.getK(), limit, database.limits());
    return new Scrolled(
        page.getHitsList().stream().map(hit -> selection.point(hit, 1)).toList(), Optional.empty());
  }

  /** A native record may have an id that is another spelling of a UUID, and has its own place. */
  private String offset(QdrantCall call, String name, PointId given, ReadParams read) {
    String id = PointIds.read(given, checks, "offset");
    String text = given.getUuid();
    if (text.isEmpty() || text.equals(id)) {
      return id;
    }
    GetAnswer own =
        database
            .services()
            .records()
            .reads()
            .get(call.call(), name, List.of(text), Include.NOTHING, read);
    return own.records().isEmpty() ? id : text;
  }

  /** The count is always exact. */
  public long count(QdrantCall call, CountPoints request) {
    QdrantErrors.refuseShardKey(request.hasShardKeySelector());
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    Optional<Filter> filter =
        Conditions.of(request.getFilter(), database.find(call, name), checks, FILTER);
    ReadParams read = Database.reading(call, request.getReadConsistency());
    CountAnswer answer =
        database.services().records().reads().count(call.call(), name, filter, read);
    call.hasRead(answer.consistency());
    return answer.count();
  }

  /** The most frequent texts, whole numbers and booleans of a field. */
  public List<FacetHit> facet(QdrantCall call, FacetCounts request) {
    QdrantErrors.refuseShardKey(request.hasShardKeySelector());
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    Shape shape = database.find(call, name);
    Optional<Filter> filter = Conditions.of(request.getFilter(), shape, checks, FILTER);
    int limit =
        Counts.positive(request.hasLimit(), request.getLimit(), Counts.LIMIT_DEFAULT, "limit");
    ReadParams read = Database.reading(call, request.getReadConsistency());
    PayloadPath key = PayloadPath.parse(request.getKey(), "key");
    return new FacetCount(shape, key, filter, tree -> page(call, name, tree, read))
        .mostFrequent(limit, request.getExact());
  }

  /** Later pages of the same reading have the timestamp of the first. */
  private QueryPage page(QdrantCall call, String name, QueryTree.Builder tree, ReadParams read) {
    var params = new QueryParams();
    params.only(tree);
    Pages answer = database.services().records().queries().run(call.call(), name, params, read);
    if (call.consistency().isEmpty()) {
      call.hasRead(answer.consistency());
    }
    read.asOf(answer.consistency().asOf());
    return answer.pages().getFirst();
  }
}
