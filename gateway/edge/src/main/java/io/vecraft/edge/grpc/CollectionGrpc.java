package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.CollectionResponses.ALIASES;
import static io.vecraft.edge.response.CollectionResponses.ALIASES_CHANGED;
import static io.vecraft.edge.response.CollectionResponses.CHANGED;
import static io.vecraft.edge.response.CollectionResponses.DESCRIPTION;
import static io.vecraft.edge.response.CollectionResponses.DROPPED;
import static io.vecraft.edge.response.CollectionResponses.LIST;
import static io.vecraft.edge.response.CollectionResponses.SWAPPED;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import io.grpc.stub.StreamObserver;
import io.vecraft.edge.body.AliasBody;
import io.vecraft.edge.body.CollectionBody;
import io.vecraft.edge.body.MessageFields;
import io.vecraft.edge.body.SwapBody;
import io.vecraft.edge.call.AliasService;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.CollectionParams;
import io.vecraft.edge.call.CollectionService;
import io.vecraft.edge.call.Reads;
import io.vecraft.edge.response.CollectionResponses;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.ChangeAliasesRequest;
import io.vecraft.proto.api.ChangeAliasesResponse;
import io.vecraft.proto.api.CollectionDescription;
import io.vecraft.proto.api.CollectionResponse;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.CompactCollectionRequest;
import io.vecraft.proto.api.CompactCollectionResponse;
import io.vecraft.proto.api.CreateCollectionRequest;
import io.vecraft.proto.api.DropCollectionRequest;
import io.vecraft.proto.api.DropCollectionResponse;
import io.vecraft.proto.api.GetCollectionRequest;
import io.vecraft.proto.api.ListAliasesRequest;
import io.vecraft.proto.api.ListAliasesResponse;
import io.vecraft.proto.api.ListCollectionsRequest;
import io.vecraft.proto.api.ListCollectionsResponse;
import io.vecraft.proto.api.SwapCollectionsRequest;
import io.vecraft.proto.api.SwapCollectionsResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code CollectionService}. */
final class CollectionGrpc extends CollectionServiceGrpc.CollectionServiceImplBase {
  private static final MessageFields<CollectionParams> CREATION =
      new MessageFields<>(
          CollectionBody.TABLE, CreateCollectionRequest.getDescriptor(), "embedding");
  private static final MessageFields<CollectionParams> CHANGE =
      new MessageFields<>(
          CollectionBody.CHANGES,
          AlterCollectionRequest.getDescriptor(),
          "embedding",
          "standby_embedding");

  private final GrpcRunner runner;
  private final Convert convert;
  private final CollectionService collections;
  private final Reads reads;

  CollectionGrpc(GrpcRunner runner, Convert convert, CollectionService collections, Reads reads) {
    this.runner = runner;
    this.convert = convert;
    this.collections = collections;
    this.reads = reads;
  }

  @Override
  public void createCollection(
      CreateCollectionRequest request, StreamObserver<CollectionResponse> out) {
    runner.write(
        out,
        call -> {
          String name = name(request.getName());
          return changed(call, collections.create(call.call(), name, definition(request)));
        });
  }

  private CollectionParams definition(CreateCollectionRequest request) {
    CollectionParams params = read(CREATION, request);
    if (request.hasEmbedding()) {
      params.embedding(json(request.getEmbedding(), "embedding"));
    }
    return params;
  }

  private CollectionParams change(AlterCollectionRequest request) {
    if (request.hasTtl() && request.getRemoveTtl()) {
      throw Checks.invalid("ttl and remove_ttl exclude each other", "remove_ttl");
    }
    if (request.hasStandbyEmbedding() && request.getRemoveStandbyEmbedding()) {
      throw Checks.invalid(
          "standby_embedding and remove_standby_embedding exclude each other",
          "remove_standby_embedding");
    }
    CollectionParams params = read(CHANGE, request);
    if (request.hasEmbedding()) {
      params.embedding(json(request.getEmbedding(), "embedding"));
    }
    if (request.hasStandbyEmbedding()) {
      params.standbyEmbedding(
          Optional.of(json(request.getStandbyEmbedding(), "standby_embedding")));
    } else if (request.getRemoveStandbyEmbedding()) {
      params.standbyEmbedding(Optional.empty());
    }
    for (String name : request.getRemoveVectorsList()) {
      if (request.containsVectors(name)) {
        throw Checks.invalid("the vector " + name + " is also in vectors", "remove_vectors");
      }
      params.vectors(Map.of(name, CollectionParams.DROPPED));
    }
    if (request.getRemoveReranker()) {
      if (request.hasReranker()) {
        throw Checks.invalid("reranker and remove_reranker exclude each other", "remove_reranker");
      }
      params.reranker(Optional.empty());
    }
    for (String name : request.getRemoveTenantQuotasList()) {
      if (request.containsTenantQuotas(name)) {
        throw Checks.invalid(name + " is also in tenant_quotas", "remove_tenant_quotas");
      }
      params.tenantQuotas(Map.of(name, TenantQuotas.REMOVED));
    }
    if (request.getRemoveTtl()) {
      params.ttl(Optional.empty());
    }
    return params;
  }

  private CollectionParams read(MessageFields<CollectionParams> fields, Message request) {
    return fields.read(request, convert.checks(), CollectionBody.params(convert.checks()));
  }

  @Override
  public void alterCollection(
      AlterCollectionRequest request, StreamObserver<CollectionResponse> out) {
    runner.write(
        out,
        call -> {
          String name = name(request.getName());
          return changed(call, collections.alter(call.call(), name, change(request)));
        });
  }

  private CollectionResponse changed(GrpcCall call, CollectionService.Changed done) {
    var result = convert.written(call, done, done.stamp());
    return fill(CollectionResponse.newBuilder(), CHANGED, result).build();
  }

  @Override
  public void getCollection(
      GetCollectionRequest request, StreamObserver<CollectionDescription> out) {
    runner.read(
        out,
        call -> {
          var found =
              collections.withModelWarnings(reads.describe(call.call(), name(request.getName())));
          return fill(CollectionDescription.newBuilder(), DESCRIPTION, found).build();
        });
  }

  @Override
  public void listCollections(
      ListCollectionsRequest request, StreamObserver<ListCollectionsResponse> out) {
    runner.read(
        out,
        call -> {
          var all =
              new CollectionResponses.Listing(
                  reads.list(call.call()), /* summary= */ false, Optional.empty());
          return fill(ListCollectionsResponse.newBuilder(), LIST, all).build();
        });
  }

  @Override
  public void dropCollection(
      DropCollectionRequest request, StreamObserver<DropCollectionResponse> out) {
    runner.write(
        out,
        call -> {
          String name = name(request.getName());
          var result = convert.written(call, name, collections.drop(call.call(), name));
          return fill(DropCollectionResponse.newBuilder(), DROPPED, result).build();
        });
  }

  @Override
  public void swapCollections(
      SwapCollectionsRequest request, StreamObserver<SwapCollectionsResponse> out) {
    runner.write(
        out,
        call -> {
          var pair = SwapBody.checked(request.getA(), request.getB(), convert.checks());
          var result =
              convert.written(call, pair, collections.swap(call.call(), pair.a(), pair.b()));
          return fill(SwapCollectionsResponse.newBuilder(), SWAPPED, result).build();
        });
  }

  @Override
  public void changeAliases(
      ChangeAliasesRequest request, StreamObserver<ChangeAliasesResponse> out) {
    runner.write(
        out,
        call -> {
          List<AliasService.Action> actions = AliasBody.read(request, convert.checks());
          long stamp = collections.aliases().change(call.call(), actions);
          return fill(
                  ChangeAliasesResponse.newBuilder(),
                  ALIASES_CHANGED,
                  convert.written(call, actions, stamp))
              .build();
        });
  }

  @Override
  public void listAliases(ListAliasesRequest request, StreamObserver<ListAliasesResponse> out) {
    runner.read(
        out,
        call -> {
          Map<String, String> aliases = collections.aliases().list(call.call());
          return fill(ListAliasesResponse.newBuilder(), ALIASES, aliases).build();
        });
  }

  @Override
  public void compactCollection(
      CompactCollectionRequest request, StreamObserver<CompactCollectionResponse> out) {
    runner.write(
        out,
        call -> {
          collections.compact(call.call(), name(request.getName()));
          return CompactCollectionResponse.newBuilder()
              .setRequestId(call.call().requestId())
              .build();
        });
  }

  private String name(String given) {
    return convert.checks().collection(given, "name");
  }

  private static String json(Struct settings, String field) {
    return new String(Structs.json(settings, field), StandardCharsets.UTF_8);
  }
}
