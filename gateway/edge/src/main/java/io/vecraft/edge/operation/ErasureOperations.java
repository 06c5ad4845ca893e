package io.vecraft.edge.operation;

import io.vecraft.coordinator.erasure.ErasureRequest;
import io.vecraft.edge.admin.ErasureService;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.ErasureBody;
import io.vecraft.edge.response.ErasureResponses;
import io.vecraft.proto.api.EraseRequest;
import java.util.List;

/** Erasures. */
final class ErasureOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "POST /v1/erasures",
                  Endpoint.ERASE,
                  "erase",
                  "Erase records, a tenant or a collection from every moment and file")
              .takes(() -> ErasureBody.TABLE)
              .returns(
                  201, () -> ErasureResponses.ERASURE, a -> service(a).erase(a.call(), request(a))),
          new Operation(
                  "POST /v1/erasures/preview",
                  Endpoint.ERASE,
                  "previewErasure",
                  "What an erasure would cover")
              .takes(() -> ErasureBody.TABLE)
              .asMethod("PreviewErasure")
              .returns(
                  200,
                  () -> ErasureResponses.PREVIEW,
                  a -> service(a).preview(a.call(), request(a))),
          new Operation(
                  "GET /v1/erasures",
                  Endpoint.LIST_ERASURES,
                  "erasures",
                  "The erasures, the newest first")
              .knows("limit", "cursor")
              .returns(
                  200,
                  () -> ErasureResponses.ERASURES,
                  a -> service(a).list(a.call(), a.limit(), a.text("cursor"))),
          new Operation(
                  "GET /v1/erasures/{erasure}",
                  Endpoint.GET_ERASURE,
                  "erasure",
                  "How far an erasure has come")
              .returns(
                  200,
                  () -> ErasureResponses.ERASURE,
                  a -> service(a).get(a.call(), a.path(0, "id"))),
          new Operation(
                  "GET /v1/erasures/{erasure}/verify",
                  Endpoint.GET_ERASURE,
                  "verifyErasure",
                  "Inspect every place of an erasure again")
              .asMethod("VerifyErasure")
              .returns(
                  200,
                  () -> ErasureResponses.ERASURE,
                  a -> service(a).verify(a.call(), a.path(0, "id"))));

  private ErasureOperations() {}

  private static ErasureService service(Arguments a) {
    return a.services().admin().erasures();
  }

  private static ErasureRequest request(Arguments a) {
    return a.body(
        ErasureBody::read,
        EraseRequest.class,
        (m, checks) ->
            ErasureBody.read(checks, m, checks.filterOfMessage(m.getFilter(), m.getFiltersMap())));
  }
}
