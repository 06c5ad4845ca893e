package io.vecraft.coordinator.read.rpc;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.BatchRows;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.Read;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.query.CollectionQuery;
import io.vecraft.proto.query.CollectionSearch;
import io.vecraft.proto.query.NearestSource;
import io.vecraft.proto.query.QueryForm;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryResult;
import io.vecraft.proto.query.QueryServiceGrpc;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.ReadRequest;
import io.vecraft.proto.query.ReadResult;
import io.vecraft.proto.query.ScoredRecord;
import io.vecraft.proto.query.SearchResult;
import io.vecraft.proto.storage.SearchOptions;
import io.vecraft.proto.storage.SearchParameters;
import io.vecraft.storage.read.OlderProcess;
import io.vecraft.storage.rpc.OlderSearches;
import java.util.Optional;

/**
 * A query processor of a release up to eafcbf78, which lacks the call {@code Read}. It is asked
 * with the calls that {@link OlderCallers} serves, and never for what it would ignore.
 */
record OlderProcessor(QueryPeers.Peer peer, CatalogSource catalogs, Deadline deadline) {
  ReadResult read(Read<?> read, ReadRequest request) {
    if (read instanceof Read.OfRecords<?> records) {
      checkTenant(records.collection(), records.options());
    }
    if (request.getCount().getDeleteTimes()) {
      throw OlderProcess.doesNotKnow(WireQueries.PROCESS, "delete_times");
    }
    if (read instanceof QuerySpec query && query.form() != QueryForm.TREES) {
      return WireAnswers.of(
          query.form() == QueryForm.PLAIN_BATCH ? batch(query) : search(query, 0, query.options()));
    }
    FieldDescriptor kind = Iterables.getOnlyElement(request.getAllFields().keySet());
    MethodDescriptor<Message, Message> method =
        OlderCallers.method(kind)
            .orElseThrow(() -> OlderProcess.doesNotKnow(peer.name(), "the read " + kind.getName()));
    return ReadResult.newBuilder()
        .setField(
            ReadResult.getDescriptor().findFieldByName(kind.getName()),
            call(
                method,
                request.hasQuery() ? known(request.getQuery()) : (Message) request.getField(kind)))
        .build();
  }

  /**
   * Below the level of tenants the process may be one that ignores them, and no collection has any.
   */
  private void checkTenant(String collection, ReadOptions options) {
    if (options.tenant().isPresent() && catalogs.current().featureLevel() < FeatureLevels.ACCESS) {
      Catalog catalog = catalogs.refresh();
      if (catalog.featureLevel() < FeatureLevels.ACCESS) {
        CollectionState found =
            options.aliases().check(collection, catalog.requireResolved(collection));
        Tenants.requireFit(options.tenant(), collection, found.getDefinition());
      }
    }
  }

  /** Without this hint the process only looks for more records. */
  private static CollectionQuery known(CollectionQuery query) {
    CollectionQuery.Builder known = query.toBuilder();
    known.getTreesBuilderList().forEach(QueryTree.Builder::clearShortFirstPage);
    return known.build();
  }

  /** The first search is read as the request says, and the others as of its stamp. */
  private QueryAnswer batch(QuerySpec query) {
    QueryAnswer first = search(query, 0, query.options());
    ReadOptions then = query.options().at(first.consistency().asOf());
    return BatchRows.run(query, true, row -> row == 0 ? first : search(query, row, then));
  }

  private QueryAnswer search(QuerySpec query, int row, ReadOptions options) {
    CollectionSearch.Builder request = request(query.trees().get(row));
    request.setCollection(query.collection()).setOptions(WireQueries.toWire(options));
    SearchResult found;
    try {
      found = call(QueryServiceGrpc.getSearchMethod(), request.build());
    } catch (VecraftException e) {
      boolean ofRow =
          query.form() == QueryForm.PLAIN_BATCH && e.field().equals(Optional.of("vector"));
      throw ofRow ? e.about(BatchRows.vectorOf(row)) : e;
    }
    var page = QueryPage.newBuilder().setExact(found.getExact()).setVisited(found.getVisited());
    page.addAllStrategies(Splitter.on('+').split(found.getStrategy()));
    for (ScoredRecord hit : found.getHitsList()) {
      page.addHitsBuilder()
          .setRecord(hit.getRecord())
          .setScore(hit.getScore())
          .addScoresBuilder()
          .setSource("vector")
          .setScore(hit.getScore())
          .setDistance(hit.getDistance());
    }
    return WireAnswers.fromWire(
        QueryResult.newBuilder()
            .addPages(page)
            .setConsistency(found.getConsistency())
            .setTookMicros(found.getTookMicros())
            .addAllWarnings(found.getWarningsList())
            .build());
  }

  private static CollectionSearch.Builder request(QueryTree tree) {
    NearestSource nearest = tree.getQuery().getNearest();
    var options = SearchOptions.newBuilder().setK(tree.getK()).setInclude(tree.getInclude());
    options.setEf(nearest.getEf()).setExact(nearest.getExact());
    var request = CollectionSearch.newBuilder();
    if (tree.getQuery().hasMinScore()) {
      options.setScoreThreshold(tree.getQuery().getMinScore());
      request.setScoreThreshold(tree.getQuery().getMinScore());
    }
    SearchParameters.Builder search =
        OlderSearches.parameters(nearest.getVector().getDense(), options.build());
    request.setSearch(tree.hasFilter() ? search.setFilter(tree.getFilter()) : search);
    if (!OlderCallers.tree(request.getSearch()).build().equals(tree)) {
      throw OlderProcess.doesNotKnow(WireQueries.PROCESS, "an option of this search");
    }
    return request;
  }

  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    try {
      return peer.call(method, request, deadline);
    } catch (StatusRuntimeException e) {
      throw peer.failure(method, e);
    }
  }
}
