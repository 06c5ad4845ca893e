package io.vecraft.edge.operation;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.body.AccessCheckBody;
import io.vecraft.edge.identity.Callers;
import io.vecraft.edge.response.CallerResponses;
import io.vecraft.proto.api.AccessCheckRequest;
import java.util.List;

/** What a caller is and may do. */
final class CallerOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation("GET /v1/whoami", Endpoint.WHOAMI, "whoami", "The caller and its rights")
              .about(
                  "The rights are what the grants give, within those of the owner of a key or the issuer of a token.")
              .returns(200, () -> CallerResponses.CALLER, CallerOperations::caller),
          new Operation(
                  "POST /v1/access/check",
                  Endpoint.CHECK_ACCESS,
                  "checkAccess",
                  "Decide a call without making it")
              .about(
                  "The answer does not depend on whether the collection exists. A refusal is an answer with status 200.")
              .takes(() -> AccessCheckBody.Parts.TABLE)
              .onlyReads()
              .returns(
                  200,
                  () -> CallerResponses.CHECK,
                  a -> a.services().callers().check(a.call(), question(a), a::endpointNamed)));

  private CallerOperations() {}

  private static CallerResponses.Caller caller(Arguments a) {
    Callers callers = a.services().callers();
    Principal principal = callers.whoami(a.call());
    return new CallerResponses.Caller(principal, callers.names(a.call()).of(principal.name()));
  }

  private static Callers.Question question(Arguments a) {
    return a.body(
        (bodies, json) -> new AccessCheckBody(bodies).read(json),
        AccessCheckRequest.class,
        (m, _) ->
            new Callers.Question(
                a.text("principal"), m.getOperation(), a.text("collection"), a.text("tenant")));
  }
}
