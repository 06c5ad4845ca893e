package io.vecraft.qdrant.grpc;

import io.qdrant.client.grpc.Collections.AliasDescription;
import io.qdrant.client.grpc.Collections.CollectionExists;
import io.qdrant.client.grpc.Collections.CollectionExistsResponse;
import io.qdrant.client.grpc.Collections.CollectionOperationResponse;
import io.qdrant.client.grpc.Collections.GetCollectionInfoResponse;
import io.qdrant.client.grpc.Collections.ListAliasesResponse;
import io.qdrant.client.grpc.Collections.ListCollectionsResponse;
import io.qdrant.client.grpc.CollectionsGrpc;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.qdrant.AliasCalls;
import io.vecraft.qdrant.CollectionCalls;
import java.util.List;

/** The service {@code Collections}. */
final class CollectionMethods {
  private static final String NO_SHARD_KEYS =
      "filter by a payload field, or use a collection with tenancy";
  private static final Methods.Reply<Boolean, CollectionOperationResponse> DONE =
      (result, time) ->
          CollectionOperationResponse.newBuilder().setResult(result).setTime(time).build();
  private static final Methods.Reply<List<AliasDescription>, ListAliasesResponse> ALIASES =
      (result, time) ->
          ListAliasesResponse.newBuilder().addAllAliases(result).setTime(time).build();

  private CollectionMethods() {}

  static void bind(Methods methods, CollectionCalls collections, AliasCalls aliases) {
    methods.blocking(
        CollectionsGrpc.getListMethod(),
        Endpoint.LIST_COLLECTIONS,
        (call, _) -> collections.list(call),
        CollectionMethods::listed);
    methods.blocking(
        CollectionsGrpc.getGetMethod(),
        Endpoint.GET_COLLECTION,
        (call, request) -> collections.get(call, request.getCollectionName()),
        (result, time) ->
            GetCollectionInfoResponse.newBuilder().setResult(result).setTime(time).build());
    methods.blocking(
        CollectionsGrpc.getCollectionExistsMethod(),
        Endpoint.GET_COLLECTION,
        (call, request) -> collections.exists(call, request.getCollectionName()),
        (result, time) ->
            CollectionExistsResponse.newBuilder()
                .setResult(CollectionExists.newBuilder().setExists(result))
                .setTime(time)
                .build());
    methods.blocking(
        CollectionsGrpc.getCreateMethod(), Endpoint.CREATE_COLLECTION, collections::create, DONE);
    methods.blocking(
        CollectionsGrpc.getUpdateMethod(), Endpoint.ALTER_COLLECTION, collections::update, DONE);
    methods.blocking(
        CollectionsGrpc.getDeleteMethod(), Endpoint.DROP_COLLECTION, collections::delete, DONE);
    methods.blocking(
        CollectionsGrpc.getUpdateAliasesMethod(), Endpoint.CHANGE_ALIASES, aliases::change, DONE);
    methods.blocking(
        CollectionsGrpc.getListAliasesMethod(),
        Endpoint.LIST_ALIASES,
        (call, _) -> aliases.list(call),
        ALIASES);
    methods.blocking(
        CollectionsGrpc.getListCollectionAliasesMethod(),
        Endpoint.LIST_ALIASES,
        (call, request) -> aliases.of(call, request.getCollectionName()),
        ALIASES);
    methods.refuse(
        CollectionsGrpc.getCollectionClusterInfoMethod(), "use vecraft collection describe");
    methods.refuse(
        CollectionsGrpc.getUpdateCollectionClusterSetupMethod(),
        "the controller places the shards");
    methods.refuse(CollectionsGrpc.getCreateShardKeyMethod(), NO_SHARD_KEYS);
    methods.refuse(CollectionsGrpc.getDeleteShardKeyMethod(), NO_SHARD_KEYS);
    methods.refuse(CollectionsGrpc.getListShardKeysMethod(), NO_SHARD_KEYS);
  }

  private static ListCollectionsResponse listed(List<String> names, double time) {
    ListCollectionsResponse.Builder response = ListCollectionsResponse.newBuilder().setTime(time);
    names.forEach(name -> response.addCollectionsBuilder().setName(name));
    return response.build();
  }
}
