package io.vecraft.edge.operation;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.response.RequestResponses;
import java.util.List;

/** The requests that are running. */
final class RequestOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "GET /v1/requests",
                  Endpoint.LIST_REQUESTS,
                  "requests",
                  "The requests that have run for more than a second, on all gateways")
              .returns(
                  200,
                  () -> RequestResponses.REQUESTS,
                  a -> a.services().admin().requests().list(a.call())),
          new Operation(
                  "DELETE /v1/requests/{request}",
                  Endpoint.CANCEL_REQUEST,
                  "cancelRequest",
                  "Cancel a running read")
              .about("Its client gets the error cancelled. A write is refused with conflict.")
              .returns(
                  200,
                  () -> RequestResponses.REQUEST,
                  a -> a.services().admin().requests().cancel(a.call(), a.path(0, "request"))));

  private RequestOperations() {}
}
