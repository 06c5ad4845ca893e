package io.vecraft.coordinator.read.rpc;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.SearchAnswer;
import io.vecraft.coordinator.read.SearchManyAnswer;
import io.vecraft.coordinator.read.SearchManySpec;
import io.vecraft.proto.query.CollectionSearchMany;
import io.vecraft.proto.query.SearchManyResult;
import io.vecraft.storage.read.OlderProcess;
import io.vecraft.storage.read.SearchSpec;
import io.vecraft.storage.rpc.WireBytes;
import io.vecraft.storage.rpc.WireSearches;
import java.util.ArrayList;
import java.util.List;

/** Batches of searches and their answers as messages. */
final class WireSearchMany {
  private WireSearchMany() {}

  static CollectionSearchMany toWire(SearchManySpec request) {
    var wire =
        CollectionSearchMany.newBuilder()
            .setCollection(request.collection())
            .setOptions(WireQueries.toWire(request.options()));
    List<SearchSpec> searches = request.searches();
    for (int row = 0; row < searches.size(); ) {
      SearchSpec first = searches.get(row++);
      var series = wire.addSeriesBuilder().setFirst(WireSearches.toWire(first));
      while (row < searches.size() && alike(first, searches.get(row))) {
        series.addVectors(WireBytes.of(searches.get(row++).vector()));
      }
    }
    return wire.build();
  }

  private static boolean alike(SearchSpec a, SearchSpec b) {
    return a.filter().equals(b.filter()) && a.options().equals(b.options());
  }

  static SearchManySpec fromWire(CollectionSearchMany request, Deadline deadline) {
    OlderProcess.refuseUnknownFields(WireQueries.PROCESS, request);
    var searches = new ArrayList<SearchSpec>();
    for (CollectionSearchMany.Series series : request.getSeriesList()) {
      OlderProcess.refuseUnknownFields(WireQueries.PROCESS, series);
      SearchSpec first = WireSearches.fromWire(series.getFirst(), WireQueries.PROCESS);
      searches.add(first);
      series.getVectorsList().forEach(bytes -> searches.add(first.with(WireBytes.floats(bytes))));
    }
    if (searches.isEmpty()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT, "at least one is needed", SearchManySpec.FIELD);
    }
    return new SearchManySpec(
        request.getCollection(), searches, WireQueries.fromWire(request.getOptions(), deadline));
  }

  static SearchManyResult toWire(SearchManyAnswer answer) {
    var hits = new ArrayList<SearchAnswer.ScoredHit>();
    var wire = SearchManyResult.newBuilder();
    for (List<SearchAnswer.ScoredHit> row : answer.rows()) {
      hits.addAll(row);
      wire.addCounts(row.size());
    }
    var all = new SearchAnswer(hits, answer.consistency(), answer.info(), answer.warnings());
    return wire.setAll(WireAnswers.toWire(all)).build();
  }

  static SearchManyAnswer fromWire(SearchManyResult answer) {
    SearchAnswer all = WireAnswers.fromWire(answer.getAll());
    var rows = new ArrayList<List<SearchAnswer.ScoredHit>>(answer.getCountsCount());
    int from = 0;
    for (int count : answer.getCountsList()) {
      rows.add(all.hits().subList(from, from + count));
      from += count;
    }
    return new SearchManyAnswer(rows, all.consistency(), all.info(), all.warnings());
  }
}
