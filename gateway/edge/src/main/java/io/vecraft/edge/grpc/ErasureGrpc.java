package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;

import io.grpc.stub.StreamObserver;
import io.vecraft.coordinator.write.ErasureRequest;
import io.vecraft.edge.body.ErasureBody;
import io.vecraft.edge.call.ErasureService;
import io.vecraft.edge.response.ErasureResponses;
import io.vecraft.proto.api.EraseRequest;
import io.vecraft.proto.api.Erasure;
import io.vecraft.proto.api.ErasurePreview;
import io.vecraft.proto.api.ErasureServiceGrpc;
import io.vecraft.proto.api.GetErasureRequest;
import io.vecraft.proto.api.ListErasuresRequest;
import io.vecraft.proto.api.ListErasuresResponse;

/** {@code ErasureService}. */
final class ErasureGrpc extends ErasureServiceGrpc.ErasureServiceImplBase {

  private final GrpcRunner runner;
  private final Convert convert;
  private final ErasureService erasures;

  ErasureGrpc(GrpcRunner runner, Convert convert, ErasureService erasures) {
    this.runner = runner;
    this.convert = convert;
    this.erasures = erasures;
  }

  @Override
  public void erase(EraseRequest request, StreamObserver<Erasure> out) {
    runner.write(out, call -> message(erasures.erase(call.call(), read(request))));
  }

  @Override
  public void previewErasure(EraseRequest request, StreamObserver<ErasurePreview> out) {
    runner.read(
        out,
        call ->
            fill(
                    ErasurePreview.newBuilder(),
                    ErasureResponses.PREVIEW,
                    erasures.preview(call.call(), read(request)))
                .build());
  }

  @Override
  public void getErasure(GetErasureRequest request, StreamObserver<Erasure> out) {
    runner.read(out, call -> message(erasures.get(call.call(), request.getId())));
  }

  @Override
  public void verifyErasure(GetErasureRequest request, StreamObserver<Erasure> out) {
    runner.read(out, call -> message(erasures.verify(call.call(), request.getId())));
  }

  @Override
  public void listErasures(ListErasuresRequest request, StreamObserver<ListErasuresResponse> out) {
    runner.read(
        out,
        call -> {
          ErasureService.Page page =
              erasures.list(
                  call.call(),
                  convert.limit(request.getLimit()),
                  Convert.given(request.getCursor()));
          return fill(ListErasuresResponse.newBuilder(), ErasureResponses.ERASURES, page).build();
        });
  }

  private ErasureRequest read(EraseRequest request) {
    return ErasureBody.read(
        convert.checks(), request, convert.filter(request.getFilter(), request.getFiltersMap()));
  }

  private static Erasure message(ErasureService.Shown shown) {
    return fill(Erasure.newBuilder(), ErasureResponses.ERASURE, shown).build();
  }
}
