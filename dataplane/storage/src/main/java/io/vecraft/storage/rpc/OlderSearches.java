package io.vecraft.storage.rpc;

import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.FetchedRecords;
import io.vecraft.proto.storage.Hit;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.RunRequest;
import io.vecraft.proto.storage.RunResponse;
import io.vecraft.proto.storage.SearchOptions;
import io.vecraft.proto.storage.SearchParameters;
import io.vecraft.proto.storage.SearchRequest;
import io.vecraft.proto.storage.SearchResponse;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.StorageServiceGrpc;
import io.vecraft.storage.read.OlderProcess;
import java.util.Optional;
import java.util.function.Function;

/**
 * The call {@code Search} of storage nodes, with which releases up to eafcbf78 search the default
 * vector. Today that is a round of two tasks: the nearest records, and their contents. Both ways
 * are translated here, and this file goes when no such release has to be upgraded any more.
 */
public final class OlderSearches {
  private OlderSearches() {}

  /** Serves an older caller by a round. */
  static SearchResponse answer(
      SearchRequest request, Catalog catalog, Function<RunRequest, RunResponse> run) {
    RunResponse answer = run.apply(round(request));
    // A shard without vectors has not looked at the query.
    catalog
        .collection(request.getShard().getCollectionId())
        .ifPresent(state -> requireDimension(request, state.getDefinition().getDimension()));
    RankedIds ranked = answer.getResults().getResults(0).getRanked();
    FetchedRecords records = answer.getResults().getResults(1).getRecords();
    var response =
        SearchResponse.newBuilder()
            .setOptionsRead(true)
            .setPosition(answer.getPosition())
            .setExact(ranked.getExact())
            .setStrategy(ranked.getStrategy())
            .setVisited(ranked.getVisited());
    for (int i = 0; i < ranked.getIdsCount(); i++) {
      response
          .addHitsBuilder()
          .setRecord(records.getRecords(i))
          .setDistance(ranked.getDistances(i));
    }
    return (ranked.hasEstimates() ? response.setEstimates(ranked.getEstimates()) : response)
        .build();
  }

  private static void requireDimension(SearchRequest request, int dimension) {
    int given = WireBytes.floats(request.getSearch().getVector()).length;
    if (given != dimension) {
      throw new VecraftException(
          ErrorCode.DIMENSION_MISMATCH,
          "vector has %d dimensions, the collection has %d".formatted(given, dimension),
          "vector");
    }
  }

  /** Runs a round on an older node: as a search if that loses nothing of it. */
  static RunResponse ask(
      RemoteStorageNode node, RemoteReplica replica, RunRequest round, Deadline deadline) {
    Optional<SearchRequest> search = search(round).filter(made -> round(made).equals(round));
    if (search.isEmpty()) {
      return node.call(replica, StorageServiceGrpc.getRunMethod(), withoutHints(round), deadline);
    }
    SearchResponse found =
        node.call(replica, StorageServiceGrpc.getSearchMethod(), search.get(), deadline);
    var answer = RunResponse.newBuilder().setPosition(found.getPosition());
    RankedIds.Builder ranked = answer.getResultsBuilder().addResultsBuilder().getRankedBuilder();
    FetchedRecords.Builder records =
        answer.getResultsBuilder().addResultsBuilder().getRecordsBuilder();
    ranked
        .setExact(found.getExact())
        .setStrategy(found.getStrategy())
        .setVisited(found.getVisited());
    if (found.hasEstimates()) {
      ranked.setEstimates(found.getEstimates());
    }
    for (Hit hit : found.getHitsList()) {
      ranked.addIds(hit.getRecord().getId()).addDistances(hit.getDistance());
      records.addRecords(hit.getRecord());
    }
    return answer.build();
  }

  /** These fields only allow something, so an older node answers rightly without them. */
  private static RunRequest withoutHints(RunRequest round) {
    RunRequest.Builder known = round.toBuilder();
    for (ShardTask.Builder task : known.getTasksBuilder().getTasksBuilderList()) {
      if (task.hasNearest()) {
        task.getNearestBuilder().clearEstimatesSuffice();
      } else if (task.hasFetch()) {
        task.getFetchBuilder().clearOnlyLargeCount();
      }
    }
    return known.build();
  }

  private static RunRequest round(SearchRequest request) {
    SearchParameters search = request.getSearch();
    SearchOptions options = options(search, "a storage node");
    var round = RunRequest.newBuilder().setShard(request.getShard()).setAsOf(request.getAsOf());
    NearestTask.Builder nearest = round.getTasksBuilder().addTasksBuilder().getNearestBuilder();
    nearest.setLimit(options.getK()).setEf(options.getEf()).setExact(options.getExact());
    nearest.setEstimatesSuffice(request.getEstimatesSuffice());
    nearest.getQueryBuilder().getVectorBuilder().setDense(search.getVector());
    if (search.hasFilter()) {
      nearest.setFilter(search.getFilter());
    }
    round
        .getTasksBuilder()
        .addTasksBuilder()
        .getFetchBuilder()
        .setMetadata(options.getInclude().getMetadata())
        .setVectors(options.getInclude().getVector())
        .setOnlyLargeCount(true);
    return round.build();
  }

  private static Optional<SearchRequest> search(RunRequest round) {
    if (round.getTasks().getTasksCount() != 2) {
      return Optional.empty();
    }
    NearestTask nearest = round.getTasks().getTasks(0).getNearest();
    FetchTask fetch = round.getTasks().getTasks(1).getFetch();
    var options = SearchOptions.newBuilder().setK(nearest.getLimit()).setEf(nearest.getEf());
    options.setExact(nearest.getExact());
    options.getIncludeBuilder().setMetadata(fetch.getMetadata()).setVector(fetch.getVectors());
    SearchParameters.Builder search =
        parameters(nearest.getQuery().getVector().getDense(), options.build());
    return Optional.of(
        SearchRequest.newBuilder()
            .setShard(round.getShard())
            .setAsOf(round.getAsOf())
            .setSearch(nearest.hasFilter() ? search.setFilter(nearest.getFilter()) : search)
            .setEstimatesSuffice(nearest.getEstimatesSuffice())
            .build());
  }

  /** A search without its filter. Releases up to 38647442 read the copies of the options. */
  public static SearchParameters.Builder parameters(ByteString vector, SearchOptions options) {
    return SearchParameters.newBuilder()
        .setVector(vector)
        .setOptions(options)
        .setK(options.getK())
        .setEf(options.getEf())
        .setExact(options.getExact())
        .setInclude(options.getInclude());
  }

  /**
   * The options of a search, from wherever its release puts them.
   *
   * @param process the one that was called, for the message of a refusal
   */
  public static SearchOptions options(SearchParameters search, String process) {
    OlderProcess.refuseAnythingUnknown(process, search);
    return search.hasOptions()
        ? search.getOptions()
        : SearchOptions.newBuilder()
            .setK(search.getK())
            .setEf(search.getEf())
            .setExact(search.getExact())
            .setInclude(search.getInclude())
            .build();
  }
}
