package io.vecraft.edge.body;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import io.vecraft.edge.admin.CollectionParams;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.Structs;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.CreateCollectionRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** The definitions of collections in gRPC messages. */
public final class CollectionMessages {
  private static final MessageFields<CollectionParams> CREATION =
      new MessageFields<>(
          CollectionBody.TABLE, CreateCollectionRequest.getDescriptor(), "embedding");
  private static final MessageFields<CollectionParams> CHANGE =
      new MessageFields<>(
          CollectionBody.CHANGES,
          AlterCollectionRequest.getDescriptor(),
          "embedding",
          "standby_embedding");

  private CollectionMessages() {}

  public static CollectionParams definition(CreateCollectionRequest request, Checks checks) {
    CollectionParams params = read(CREATION, request, checks);
    if (request.hasEmbedding()) {
      params.embedding(json(request.getEmbedding(), "embedding"));
    }
    return params;
  }

  public static CollectionParams change(AlterCollectionRequest request, Checks checks) {
    if (request.hasTtl() && request.getRemoveTtl()) {
      throw Checks.invalid("ttl and remove_ttl exclude each other", "remove_ttl");
    }
    if (request.hasStandbyEmbedding() && request.getRemoveStandbyEmbedding()) {
      throw Checks.invalid(
          "standby_embedding and remove_standby_embedding exclude each other",
          "remove_standby_embedding");
    }
    CollectionParams params = read(CHANGE, request, checks);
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

  private static CollectionParams read(
      MessageFields<CollectionParams> fields, Message request, Checks checks) {
    return fields.read(request, checks, CollectionBody.params(checks));
  }

  private static String json(Struct settings, String field) {
    return new String(Structs.json(settings, field), StandardCharsets.UTF_8);
  }
}
