package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.IdentityMessages.ifSet;
import static io.vecraft.edge.grpc.IdentityMessages.listIfSet;
import static io.vecraft.edge.grpc.IdentityMessages.message;
import static io.vecraft.edge.grpc.IdentityMessages.spec;

import io.grpc.stub.StreamObserver;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.IdentityService;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.call.TokenService;
import io.vecraft.edge.limits.LoginLimit;
import io.vecraft.proto.api.AccessDocument;
import io.vecraft.proto.api.AccessReceipt;
import io.vecraft.proto.api.ApplyAccessRequest;
import io.vecraft.proto.api.ApplyAccessResponse;
import io.vecraft.proto.api.CreateTokenRequest;
import io.vecraft.proto.api.CustomRole;
import io.vecraft.proto.api.DeleteIdentityRequest;
import io.vecraft.proto.api.DeleteRoleRequest;
import io.vecraft.proto.api.ExportAccessRequest;
import io.vecraft.proto.api.GetIdentityRequest;
import io.vecraft.proto.api.GetRoleRequest;
import io.vecraft.proto.api.IdentityDescription;
import io.vecraft.proto.api.IdentityResponse;
import io.vecraft.proto.api.IdentityServiceGrpc;
import io.vecraft.proto.api.ListIdentitiesRequest;
import io.vecraft.proto.api.ListIdentitiesResponse;
import io.vecraft.proto.api.ListRolesRequest;
import io.vecraft.proto.api.ListRolesResponse;
import io.vecraft.proto.api.ListTokensRequest;
import io.vecraft.proto.api.ListTokensResponse;
import io.vecraft.proto.api.LoginRequest;
import io.vecraft.proto.api.MemberRequest;
import io.vecraft.proto.api.NewToken;
import io.vecraft.proto.api.PutIdentityRequest;
import io.vecraft.proto.api.PutRoleResponse;
import io.vecraft.proto.api.RevokeTokenRequest;
import io.vecraft.proto.api.RevokeTokenResponse;
import io.vecraft.proto.api.RoleDescription;
import io.vecraft.proto.api.SetPasswordRequest;

/** {@code IdentityService}. */
final class IdentityGrpc extends IdentityServiceGrpc.IdentityServiceImplBase {
  private final GrpcRunner runner;
  private final Services services;

  IdentityGrpc(GrpcRunner runner, Services services) {
    this.runner = runner;
    this.services = services;
  }

  private IdentityService identities() {
    return services.access().identities();
  }

  private TokenService tokens() {
    return services.access().tokens();
  }

  @Override
  public void listRoles(ListRolesRequest request, StreamObserver<ListRolesResponse> out) {
    runner.read(
        out,
        call ->
            ListRolesResponse.newBuilder()
                .addAllRoles(
                    identities().roles(call.call()).stream()
                        .map(IdentityMessages::message)
                        .toList())
                .build());
  }

  @Override
  public void getRole(GetRoleRequest request, StreamObserver<RoleDescription> out) {
    runner.read(out, call -> message(identities().role(call.call(), request.getName())));
  }

  @Override
  public void putRole(CustomRole request, StreamObserver<PutRoleResponse> out) {
    runner.write(
        out,
        call -> {
          var done = identities().putRole(call.call(), spec(request));
          return PutRoleResponse.newBuilder()
              .setRole(message(done.value()))
              .setReceipt(receipt(call, done.stamp()))
              .build();
        });
  }

  @Override
  public void deleteRole(DeleteRoleRequest request, StreamObserver<AccessReceipt> out) {
    runner.write(
        out, call -> receipt(call, identities().deleteRole(call.call(), request.getName())));
  }

  @Override
  public void listIdentities(
      ListIdentitiesRequest request, StreamObserver<ListIdentitiesResponse> out) {
    runner.read(
        out,
        call -> {
          var found =
              identities()
                  .identities(call.call(), ifSet(!request.getKind().isEmpty(), request.getKind()));
          return ListIdentitiesResponse.newBuilder()
              .addAllIdentities(found.stream().map(IdentityMessages::message).toList())
              .build();
        });
  }

  @Override
  public void getIdentity(GetIdentityRequest request, StreamObserver<IdentityDescription> out) {
    runner.read(out, call -> message(identities().identity(call.call(), request.getName())));
  }

  @Override
  public void putIdentity(PutIdentityRequest request, StreamObserver<IdentityResponse> out) {
    runner.write(
        out,
        call -> {
          var password = ifSet(request.hasPassword(), request.getPassword());
          return changed(call, identities().putIdentity(call.call(), spec(request), password));
        });
  }

  @Override
  public void deleteIdentity(DeleteIdentityRequest request, StreamObserver<AccessReceipt> out) {
    runner.write(
        out, call -> receipt(call, identities().deleteIdentity(call.call(), request.getName())));
  }

  @Override
  public void setPassword(SetPasswordRequest request, StreamObserver<IdentityResponse> out) {
    runner.write(
        out,
        call -> {
          var current = ifSet(request.hasCurrentPassword(), request.getCurrentPassword());
          return changed(
              call,
              identities()
                  .setPassword(call.call(), request.getName(), request.getPassword(), current));
        });
  }

  @Override
  public void addMember(MemberRequest request, StreamObserver<IdentityResponse> out) {
    runner.write(out, call -> setMember(call, request, true));
  }

  @Override
  public void removeMember(MemberRequest request, StreamObserver<IdentityResponse> out) {
    runner.write(out, call -> setMember(call, request, false));
  }

  private IdentityResponse setMember(GrpcCall call, MemberRequest request, boolean wanted) {
    return changed(
        call, identities().setMember(call.call(), request.getGroup(), request.getMember(), wanted));
  }

  @Override
  public void exportAccess(ExportAccessRequest request, StreamObserver<AccessDocument> out) {
    runner.read(out, call -> message(identities().export(call.call())));
  }

  @Override
  public void applyAccess(ApplyAccessRequest request, StreamObserver<ApplyAccessResponse> out) {
    runner.write(
        out,
        call -> {
          if (!request.hasDocument()) {
            throw Checks.invalid("a document is needed; an empty one deletes all", "document");
          }
          var done =
              identities().apply(call.call(), spec(request.getDocument()), request.getDryRun());
          return ApplyAccessResponse.newBuilder()
              .addAllChanges(done.value().stream().map(IdentityMessages::message).toList())
              .setReceipt(receipt(call, done.stamp()))
              .build();
        });
  }

  @Override
  public void login(LoginRequest request, StreamObserver<NewToken> out) {
    runner.write(
        out,
        call -> {
          LoginLimit.check(request.getSerializedSize());
          var ttlS = ifSet(request.hasTtlS(), request.getTtlS());
          return message(
              tokens().login(call.call(), request.getName(), request.getPassword(), ttlS));
        });
  }

  @Override
  public void createToken(CreateTokenRequest request, StreamObserver<NewToken> out) {
    runner.write(
        out,
        call -> {
          var grants = listIfSet(request.hasGrants(), request.getGrants());
          var ttlS = ifSet(request.hasTtlS(), request.getTtlS());
          return message(tokens().create(call.call(), request.getName(), grants, ttlS));
        });
  }

  @Override
  public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> out) {
    runner.read(
        out,
        call -> {
          var found = tokens().list(call.call(), request.getAll());
          return ListTokensResponse.newBuilder()
              .addAllTokens(found.stream().map(IdentityMessages::message).toList())
              .build();
        });
  }

  @Override
  public void revokeToken(RevokeTokenRequest request, StreamObserver<RevokeTokenResponse> out) {
    runner.write(
        out,
        call -> {
          tokens().revoke(call.call(), request.getId());
          return RevokeTokenResponse.getDefaultInstance();
        });
  }

  private IdentityResponse changed(
      GrpcCall call, IdentityService.Changed<IdentityService.Described> done) {
    return IdentityResponse.newBuilder()
        .setIdentity(message(done.value()))
        .setReceipt(receipt(call, done.stamp()))
        .build();
  }

  private AccessReceipt receipt(GrpcCall call, long stamp) {
    long seen = Math.max(stamp, call.call().sessionStamp());
    return AccessReceipt.newBuilder()
        .setHlc(stamp)
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(services.tokens().encode(seen)))
        .build();
  }
}
