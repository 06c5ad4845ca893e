package io.vecraft.coordinator.read.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.SearchInfo;
import io.vecraft.proto.query.CollectionQuery;
import io.vecraft.proto.query.CollectionSearch;
import io.vecraft.proto.query.CollectionSearchMany;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryResult;
import io.vecraft.proto.query.QueryServiceGrpc;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.ReadRequest;
import io.vecraft.proto.query.ReadResult;
import io.vecraft.proto.query.SearchManyResult;
import io.vecraft.proto.query.SearchResult;
import io.vecraft.proto.storage.SearchOptions;
import io.vecraft.proto.storage.SearchParameters;
import io.vecraft.storage.read.OlderProcess;
import io.vecraft.storage.rpc.OlderSearches;
import io.vecraft.storage.rpc.RpcServerCalls;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Serves gateways of releases up to eafcbf78, which have a call for each kind of read and two for
 * plain searches. Each becomes a {@link ReadRequest}. This file and {@link OlderProcessor} go when
 * no such release has to be upgraded any more.
 */
final class OlderCallers {
  private OlderCallers() {}

  /** Adds the older calls to the service. */
  static void serve(
      ServerServiceDefinition.Builder service,
      RpcServerCalls calls,
      BiFunction<ReadRequest, Deadline, ReadResult> reads) {
    for (FieldDescriptor kind : ReadRequest.getDescriptor().getFields()) {
      FieldDescriptor result = ReadResult.getDescriptor().findFieldByName(kind.getName());
      method(kind)
          .ifPresent(method ->
              add(
                  service,
                  calls,
                  method,
                  (request, deadline) -> {
                    ReadRequest read = ReadRequest.newBuilder().setField(kind, request).build();
                    return (Message) reads.apply(read, deadline).getField(result);
                  }));
    }
    add(
        service,
        calls,
        QueryServiceGrpc.getSearchMethod(),
        (search, deadline) -> hits(searched(() -> reads.apply(read(search), deadline))));
    add(
        service,
        calls,
        QueryServiceGrpc.getSearchManyMethod(),
        (batch, deadline) -> {
          QueryResult result = searched(() -> reads.apply(read(batch), deadline));
          var answer = SearchManyResult.newBuilder().setAll(hits(result));
          result.getPagesList().forEach(page -> answer.addCounts(page.getHitsCount()));
          return answer.build();
        });
  }

  /** The older call for a field of {@link ReadRequest}, which has its name and its messages. */
  @SuppressWarnings("unchecked")
  static Optional<MethodDescriptor<Message, Message>> method(FieldDescriptor kind) {
    return QueryServiceGrpc.getServiceDescriptor().getMethods().stream()
        .filter(method -> kind.getName().equalsIgnoreCase(method.getBareMethodName()))
        .findFirst()
        .map(method -> (MethodDescriptor<Message, Message>) method);
  }

  private static <Q, A> void add(
      ServerServiceDefinition.Builder service,
      RpcServerCalls calls,
      MethodDescriptor<Q, A> method,
      BiFunction<Q, Deadline, A> answer) {
    service.addMethod(
        method,
        ServerCalls.asyncUnaryCall((request, observer) ->
            calls.answer(observer, deadline -> answer.apply(request, deadline))));
  }

  /** Older callers know the vector of a search as {@code vector}, those of a batch as a list. */
  private static QueryResult searched(Supplier<ReadResult> read) {
    try {
      return read.get().getQuery();
    } catch (VecraftException e) {
      String place = e.field().orElse("");
      if (place.startsWith("queries")) {
        int dot = place.indexOf('.');
        throw e.about(
            "vectors" + place.substring("queries".length(), dot < 0 ? place.length() : dot));
      }
      throw place.startsWith("query.") ? e.about("vector") : e;
    }
  }

  private static ReadRequest read(CollectionSearch search) {
    QueryTree.Builder tree = tree(search.getSearch());
    // Releases up to 38647442 have the threshold outside the search.
    if (search.hasScoreThreshold()) {
      tree.getQueryBuilder().setMinScore(search.getScoreThreshold());
    }
    var read = ReadRequest.newBuilder();
    read.getQueryBuilder()
        .setCollection(search.getCollection())
        .setOptions(search.getOptions())
        .setForm(QueryForm.PLAIN_SEARCH)
        .addTrees(tree);
    return read.build();
  }

  private static ReadRequest read(CollectionSearchMany batch) {
    OlderProcess.refuseAnythingUnknown(WireQueries.PROCESS, batch);
    var query =
        CollectionQuery.newBuilder()
            .setCollection(batch.getCollection())
            .setOptions(batch.getOptions())
            .setForm(QueryForm.PLAIN_BATCH);
    for (CollectionSearchMany.Series series : batch.getSeriesList()) {
      QueryTree.Builder tree = tree(series.getFirst());
      if (tree.hasFilter() && batch.getSeriesCount() == 1) {
        query.setFilter(tree.getFilter());
        tree.clearFilter();
      }
      query.addTrees(tree.build());
      for (ByteString vector : series.getVectorsList()) {
        tree.getQueryBuilder().getNearestBuilder().getVectorBuilder().setDense(vector);
        query.addTrees(tree.build());
      }
    }
    return ReadRequest.newBuilder().setQuery(query).build();
  }

  /** The tree of a plain search. */
  static QueryTree.Builder tree(SearchParameters search) {
    SearchOptions options = OlderSearches.options(search, WireQueries.PROCESS);
    QueryTree.Builder tree =
        QueryTree.newBuilder()
            .setK(options.getK())
            .setInclude(options.getInclude())
            .setShortFirstPage(true);
    NearestSource.Builder nearest = tree.getQueryBuilder().getNearestBuilder();
    nearest.setEf(options.getEf()).setExact(options.getExact());
    nearest.getVectorBuilder().setDense(search.getVector());
    if (options.hasScoreThreshold()) {
      tree.getQueryBuilder().setMinScore(options.getScoreThreshold());
    }
    return search.hasFilter() ? tree.setFilter(search.getFilter()) : tree;
  }

  /** The hits of one page after the other. */
  private static SearchResult hits(QueryResult result) {
    SearchInfo info = WireAnswers.fromWire(result).info();
    var answer =
        SearchResult.newBuilder()
            .setOptionsRead(true)
            .setConsistency(result.getConsistency())
            .addAllWarnings(result.getWarningsList())
            .setExact(info.exact())
            .setStrategy(info.strategy())
            .setVisited(info.visited())
            .setTookMicros(info.tookMicros());
    for (QueryPage page : result.getPagesList()) {
      for (QueryHit hit : page.getHitsList()) {
        answer
            .addHitsBuilder()
            .setRecord(hit.getRecord())
            .setScore(hit.getScore())
            .setDistance(hit.getScores(0).getDistance());
      }
    }
    return answer.build();
  }
}
