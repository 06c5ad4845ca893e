package io.vecraft.qdrant.grpc;

import static io.vecraft.qdrant.grpc.PointMessages.batches;
import static io.vecraft.qdrant.grpc.PointMessages.groups;
import static io.vecraft.qdrant.grpc.PointMessages.retrieved;
import static io.vecraft.qdrant.grpc.PointMessages.scored;

import io.qdrant.client.grpc.Points.CountResponse;
import io.qdrant.client.grpc.Points.CountResult;
import io.qdrant.client.grpc.Points.FacetResponse;
import io.qdrant.client.grpc.Points.GetResponse;
import io.qdrant.client.grpc.Points.PointsOperationResponse;
import io.qdrant.client.grpc.Points.QueryBatchResponse;
import io.qdrant.client.grpc.Points.QueryGroupsResponse;
import io.qdrant.client.grpc.Points.QueryResponse;
import io.qdrant.client.grpc.Points.RecommendBatchResponse;
import io.qdrant.client.grpc.Points.RecommendGroupsResponse;
import io.qdrant.client.grpc.Points.RecommendResponse;
import io.qdrant.client.grpc.Points.ScrollResponse;
import io.qdrant.client.grpc.Points.SearchBatchResponse;
import io.qdrant.client.grpc.Points.SearchGroupsResponse;
import io.qdrant.client.grpc.Points.SearchResponse;
import io.qdrant.client.grpc.Points.UpdateBatchResponse;
import io.qdrant.client.grpc.Points.UpdateResult;
import io.qdrant.client.grpc.PointsGrpc;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.qdrant.PointIds;
import io.vecraft.qdrant.Qdrant;
import io.vecraft.qdrant.QueryCalls;
import io.vecraft.qdrant.ReadCalls;
import io.vecraft.qdrant.Scrolled;
import io.vecraft.qdrant.WriteCalls;

/** The service {@code Points}. */
@SuppressWarnings("deprecation")
final class PointMethods {
  private static final Methods.Reply<UpdateResult, PointsOperationResponse> UPDATED =
      (result, time) ->
          PointsOperationResponse.newBuilder().setResult(result).setTime(time).build();

  private PointMethods() {}

  static void bind(Methods methods, Qdrant qdrant) {
    bind(methods, qdrant.writes());
    bind(methods, qdrant.reads());
    bind(methods, qdrant.queries());
    methods.blocking(
        PointsGrpc.getCreateFieldIndexMethod(),
        Endpoint.ALTER_COLLECTION,
        qdrant.indexes()::create,
        UPDATED);
    methods.blocking(
        PointsGrpc.getDeleteFieldIndexMethod(),
        Endpoint.ALTER_COLLECTION,
        qdrant.indexes()::delete,
        UPDATED);
    methods.blocking(
        PointsGrpc.getCreateVectorNameMethod(),
        Endpoint.ALTER_COLLECTION,
        qdrant.collections()::createVectorName,
        UPDATED);
    methods.blocking(
        PointsGrpc.getDeleteVectorNameMethod(),
        Endpoint.ALTER_COLLECTION,
        qdrant.collections()::deleteVectorName,
        UPDATED);
    methods.refuse(PointsGrpc.getDiscoverMethod(), "use a recommendation");
    methods.refuse(PointsGrpc.getDiscoverBatchMethod(), "use recommendations");
    methods.refuse(PointsGrpc.getSearchMatrixPairsMethod(), "use a batch of queries by id");
    methods.refuse(PointsGrpc.getSearchMatrixOffsetsMethod(), "use a batch of queries by id");
  }

  private static void bind(Methods methods, WriteCalls writes) {
    methods.blocking(PointsGrpc.getUpsertMethod(), Endpoint.UPSERT, writes::upsert, UPDATED);
    methods.blocking(
        PointsGrpc.getDeleteMethod(), Endpoint.DELETE_RECORDS, writes::delete, UPDATED);
    methods.blocking(
        PointsGrpc.getSetPayloadMethod(), Endpoint.PATCH_RECORD, writes::setPayload, UPDATED);
    methods.blocking(
        PointsGrpc.getOverwritePayloadMethod(),
        Endpoint.PATCH_RECORD,
        writes::overwritePayload,
        UPDATED);
    methods.blocking(
        PointsGrpc.getDeletePayloadMethod(), Endpoint.PATCH_RECORD, writes::deletePayload, UPDATED);
    methods.blocking(
        PointsGrpc.getClearPayloadMethod(), Endpoint.PATCH_RECORD, writes::clearPayload, UPDATED);
    methods.blocking(
        PointsGrpc.getUpdateVectorsMethod(), Endpoint.PATCH_RECORD, writes::updateVectors, UPDATED);
    methods.blocking(
        PointsGrpc.getDeleteVectorsMethod(), Endpoint.PATCH_RECORD, writes::deleteVectors, UPDATED);
    methods.blocking(
        PointsGrpc.getUpdateBatchMethod(),
        Endpoint.WRITE_BATCH,
        writes::batch,
        (result, time) ->
            UpdateBatchResponse.newBuilder().addAllResult(result).setTime(time).build());
  }

  private static void bind(Methods methods, ReadCalls reads) {
    methods.blocking(
        PointsGrpc.getGetMethod(),
        Endpoint.GET_RECORDS,
        reads::get,
        (result, time) ->
            GetResponse.newBuilder().addAllResult(retrieved(result)).setTime(time).build());
    methods.blocking(
        PointsGrpc.getScrollMethod(), Endpoint.SCROLL, reads::scroll, PointMethods::scrolled);
    methods.blocking(
        PointsGrpc.getCountMethod(),
        Endpoint.COUNT,
        reads::count,
        (result, time) ->
            CountResponse.newBuilder()
                .setResult(CountResult.newBuilder().setCount(result))
                .setTime(time)
                .build());
    methods.blocking(
        PointsGrpc.getFacetMethod(),
        Endpoint.SEARCH,
        reads::facet,
        (result, time) -> FacetResponse.newBuilder().addAllHits(result).setTime(time).build());
  }

  private static ScrollResponse scrolled(Scrolled page, double time) {
    ScrollResponse.Builder response =
        ScrollResponse.newBuilder().addAllResult(retrieved(page.points())).setTime(time);
    page.next().map(PointIds::message).ifPresent(response::setNextPageOffset);
    return response.build();
  }

  private static void bind(Methods methods, QueryCalls queries) {
    methods.staged(
        PointsGrpc.getQueryMethod(),
        Endpoint.SEARCH,
        queries::query,
        (result, time) ->
            QueryResponse.newBuilder().addAllResult(scored(result)).setTime(time).build());
    methods.blocking(
        PointsGrpc.getQueryBatchMethod(),
        Endpoint.SEARCH,
        queries::queryBatch,
        (result, time) ->
            QueryBatchResponse.newBuilder().addAllResult(batches(result)).setTime(time).build());
    methods.blocking(
        PointsGrpc.getQueryGroupsMethod(),
        Endpoint.SEARCH,
        queries::queryGroups,
        (result, time) ->
            QueryGroupsResponse.newBuilder().setResult(groups(result)).setTime(time).build());
    methods.staged(
        PointsGrpc.getSearchMethod(),
        Endpoint.SEARCH,
        queries::search,
        (result, time) ->
            SearchResponse.newBuilder().addAllResult(scored(result)).setTime(time).build());
    methods.blocking(
        PointsGrpc.getSearchBatchMethod(),
        Endpoint.SEARCH,
        queries::searchBatch,
        (result, time) ->
            SearchBatchResponse.newBuilder().addAllResult(batches(result)).setTime(time).build());
    methods.blocking(
        PointsGrpc.getSearchGroupsMethod(),
        Endpoint.SEARCH,
        queries::searchGroups,
        (result, time) ->
            SearchGroupsResponse.newBuilder().setResult(groups(result)).setTime(time).build());
    methods.blocking(
        PointsGrpc.getRecommendMethod(),
        Endpoint.SEARCH,
        queries::recommend,
        (result, time) ->
            RecommendResponse.newBuilder().addAllResult(scored(result)).setTime(time).build());
    methods.blocking(
        PointsGrpc.getRecommendBatchMethod(),
        Endpoint.SEARCH,
        queries::recommendBatch,
        (result, time) ->
            RecommendBatchResponse.newBuilder()
                .addAllResult(batches(result))
                .setTime(time)
                .build());
    methods.blocking(
        PointsGrpc.getRecommendGroupsMethod(),
        Endpoint.SEARCH,
        queries::recommendGroups,
        (result, time) ->
            RecommendGroupsResponse.newBuilder().setResult(groups(result)).setTime(time).build());
  }
}
