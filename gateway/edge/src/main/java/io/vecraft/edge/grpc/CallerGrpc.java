package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.Convert.given;
import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.CallerResponses.CALLER;
import static io.vecraft.edge.response.CallerResponses.CHECK;

import io.grpc.stub.StreamObserver;
import io.vecraft.edge.auth.AccessCheck;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.identity.Callers;
import io.vecraft.edge.response.CallerResponses;
import io.vecraft.proto.api.AccessCheckRequest;
import io.vecraft.proto.api.AccessCheckResponse;
import io.vecraft.proto.api.CallerDescription;
import io.vecraft.proto.api.CallerServiceGrpc;
import io.vecraft.proto.api.WhoAmIRequest;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** {@code CallerService}. */
final class CallerGrpc extends CallerServiceGrpc.CallerServiceImplBase {
  private final GrpcRunner runner;
  private final Callers callers;

  CallerGrpc(GrpcRunner runner, Callers callers) {
    this.runner = runner;
    this.callers = callers;
  }

  @Override
  public void whoAmI(WhoAmIRequest request, StreamObserver<CallerDescription> out) {
    runner.read(
        out,
        call -> {
          var caller = new CallerResponses.Caller(callers.whoami(call.call()), Optional.empty());
          return fill(CallerDescription.newBuilder(), CALLER, caller).build();
        });
  }

  @Override
  public void checkAccess(AccessCheckRequest request, StreamObserver<AccessCheckResponse> out) {
    var question =
        new Callers.Question(
            given(request.getPrincipal()),
            request.getOperation(),
            given(request.getCollection()),
            given(request.getTenant()));
    runner.read(
        out,
        call -> {
          AccessCheck check = callers.check(call.call(), question, CallerGrpc::method);
          return fill(AccessCheckResponse.newBuilder(), CHECK, check).build();
        });
  }

  /** By its full name or its last part, in any case. */
  private static Optional<Endpoint> method(String name) {
    String end = "/" + name.toLowerCase(Locale.ROOT);
    return Arrays.stream(Endpoint.values())
        .filter(row ->
            row.grpcMethods().stream()
                .anyMatch(full -> ("/" + full).toLowerCase(Locale.ROOT).endsWith(end)))
        .findFirst();
  }
}
