package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.ReadResponses.TENANTS;

import io.grpc.stub.StreamObserver;
import io.vecraft.coordinator.read.TenantsAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.edge.identity.TenantGrants;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.write.Writes;
import io.vecraft.proto.api.DeleteManyResponse;
import io.vecraft.proto.api.DeleteTenantRequest;
import io.vecraft.proto.api.ListTenantsRequest;
import io.vecraft.proto.api.ListTenantsResponse;
import io.vecraft.proto.api.TenantServiceGrpc;
import java.util.function.Supplier;

/** {@code TenantService}. */
final class TenantGrpc extends TenantServiceGrpc.TenantServiceImplBase {
  private final GrpcRunner runner;
  private final Convert convert;
  private final Writes writes;
  private final Reads reads;
  private final Supplier<TenantGrants> grants;

  TenantGrpc(
      GrpcRunner runner,
      Convert convert,
      Writes writes,
      Reads reads,
      Supplier<TenantGrants> grants) {
    this.runner = runner;
    this.convert = convert;
    this.writes = writes;
    this.reads = reads;
    this.grants = grants;
  }

  @Override
  public void listTenants(ListTenantsRequest request, StreamObserver<ListTenantsResponse> out) {
    runner.read(out, call -> list(call, request));
  }

  private ListTenantsResponse list(GrpcCall call, ListTenantsRequest request) {
    TenantsAnswer answer =
        reads.tenants(
            call.call().inSession(convert.token(request.getRead().getSessionToken())),
            convert.collection(request.getCollection(), "collection"),
            convert.limit(request.getLimit()),
            Convert.given(request.getCursor()),
            convert.read(request.getRead(), call.headers()));
    var found = convert.found(call, answer, answer.consistency(), answer.warnings());
    return fill(ListTenantsResponse.newBuilder(), TENANTS, found).build();
  }

  @Override
  public void deleteTenant(DeleteTenantRequest request, StreamObserver<DeleteManyResponse> out) {
    runner.write(
        out,
        call -> {
          String collection = convert.collection(request.getCollection(), "collection");
          FilterAnswer answer = writes.deleteTenant(call.call(), collection, request.getTenant());
          grants.get().warn(call.call(), request.getTenant());
          return DeleteManyResponse.newBuilder()
              .addAllWarnings(Convert.warnings(call.call().warnings().and(answer.warnings()), ""))
              .setAsOf(answer.asOf())
              .setDeleted(answer.changed())
              .setSkipped(answer.skipped())
              .setHlc(answer.stamp())
              .setRequestId(call.call().requestId())
              .setSessionToken(call.token(convert.tokens().encode(answer.sessionStamp())))
              .build();
        });
  }
}
