package io.vecraft.edge.grpc;

import static io.vecraft.edge.grpc.ResponseMessages.fill;
import static io.vecraft.edge.response.IdentityResponses.APPLIED;
import static io.vecraft.edge.response.IdentityResponses.DELETED;
import static io.vecraft.edge.response.IdentityResponses.DOCUMENT;
import static io.vecraft.edge.response.IdentityResponses.IDENTITIES;
import static io.vecraft.edge.response.IdentityResponses.IDENTITY;
import static io.vecraft.edge.response.IdentityResponses.IDENTITY_CHANGED;
import static io.vecraft.edge.response.IdentityResponses.ROLE;
import static io.vecraft.edge.response.IdentityResponses.ROLES;
import static io.vecraft.edge.response.IdentityResponses.ROLE_CHANGED;
import static io.vecraft.edge.response.KeyResponses.NEW_TOKEN;
import static io.vecraft.edge.response.KeyResponses.TOKENS;

import io.grpc.stub.StreamObserver;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.body.IdentityBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.IdentityService;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.call.TokenService;
import io.vecraft.edge.limits.LoginLimit;
import io.vecraft.edge.response.IdentityResponses;
import io.vecraft.edge.response.Written;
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
  private final Convert convert;
  private final Services services;

  IdentityGrpc(GrpcRunner runner, Convert convert, Services services) {
    this.runner = runner;
    this.convert = convert;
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
            fill(ListRolesResponse.newBuilder(), ROLES, identities().roles(call.call())).build());
  }

  @Override
  public void getRole(GetRoleRequest request, StreamObserver<RoleDescription> out) {
    runner.read(
        out,
        call -> {
          var role = identities().role(call.call(), request.getName());
          return fill(RoleDescription.newBuilder(), ROLE, role).build();
        });
  }

  @Override
  public void putRole(CustomRole request, StreamObserver<PutRoleResponse> out) {
    runner.write(
        out,
        call -> {
          var done =
              identities().putRole(call.call(), IdentityBody.role(request, convert.checks()));
          var result = written(call, done.value(), done.stamp());
          return fill(PutRoleResponse.newBuilder(), ROLE_CHANGED, result).build();
        });
  }

  @Override
  public void deleteRole(DeleteRoleRequest request, StreamObserver<AccessReceipt> out) {
    runner.write(
        out,
        call ->
            deleted(
                call, request.getName(), identities().deleteRole(call.call(), request.getName())));
  }

  @Override
  public void listIdentities(
      ListIdentitiesRequest request, StreamObserver<ListIdentitiesResponse> out) {
    runner.read(
        out,
        call -> {
          var found = identities().identities(call.call(), Convert.given(request.getKind()));
          return fill(ListIdentitiesResponse.newBuilder(), IDENTITIES, found).build();
        });
  }

  @Override
  public void getIdentity(GetIdentityRequest request, StreamObserver<IdentityDescription> out) {
    runner.read(
        out,
        call -> {
          var found = identities().identity(call.call(), request.getName());
          return fill(IdentityDescription.newBuilder(), IDENTITY, found).build();
        });
  }

  @Override
  public void putIdentity(PutIdentityRequest request, StreamObserver<IdentityResponse> out) {
    runner.write(
        out,
        call -> {
          IdentityBody.Parts p = IdentityBody.identity(request, convert.checks());
          return changed(call, identities().putIdentity(call.call(), p.identity(), p.password()));
        });
  }

  @Override
  public void deleteIdentity(DeleteIdentityRequest request, StreamObserver<AccessReceipt> out) {
    runner.write(
        out,
        call ->
            deleted(
                call,
                request.getName(),
                identities().deleteIdentity(call.call(), request.getName())));
  }

  @Override
  public void setPassword(SetPasswordRequest request, StreamObserver<IdentityResponse> out) {
    runner.write(
        out,
        call -> {
          IdentityBody.Parts p = IdentityBody.passwordChange(request, convert.checks());
          String password = p.password().orElse("");
          return changed(
              call,
              identities()
                  .setPassword(call.call(), request.getName(), password, p.currentPassword()));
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
    runner.read(
        out,
        call ->
            fill(AccessDocument.newBuilder(), DOCUMENT, identities().export(call.call())).build());
  }

  @Override
  public void applyAccess(ApplyAccessRequest request, StreamObserver<ApplyAccessResponse> out) {
    runner.write(
        out,
        call -> {
          if (!request.hasDocument()) {
            throw Checks.invalid("a document is needed; an empty one deletes all", "document");
          }
          Document document = IdentityBody.document(request.getDocument(), convert.checks());
          var done = identities().apply(call.call(), document, request.getDryRun());
          var applied = new IdentityResponses.Applied(request.getDryRun(), done.value());
          return fill(
                  ApplyAccessResponse.newBuilder(), APPLIED, written(call, applied, done.stamp()))
              .build();
        });
  }

  @Override
  public void login(LoginRequest request, StreamObserver<NewToken> out) {
    runner.write(
        out,
        call -> {
          LoginLimit.check(request.getSerializedSize());
          IdentityBody.Parts p = IdentityBody.login(request, convert.checks());
          var made = tokens().login(call.call(), p.name(), p.password().orElse(""), p.ttlS());
          return fill(NewToken.newBuilder(), NEW_TOKEN, made).build();
        });
  }

  @Override
  public void createToken(CreateTokenRequest request, StreamObserver<NewToken> out) {
    runner.write(
        out,
        call -> {
          IdentityBody.Parts p = IdentityBody.token(request, convert.checks());
          var made = tokens().create(call.call(), p.name(), p.grants(), p.ttlS());
          return fill(NewToken.newBuilder(), NEW_TOKEN, made).build();
        });
  }

  @Override
  public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> out) {
    runner.read(
        out,
        call -> {
          var found = tokens().list(call.call(), request.getAll());
          return fill(ListTokensResponse.newBuilder(), TOKENS, found).build();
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
    var result = written(call, done.value(), done.stamp());
    return fill(IdentityResponse.newBuilder(), IDENTITY_CHANGED, result).build();
  }

  private AccessReceipt deleted(GrpcCall call, String name, long stamp) {
    return fill(AccessReceipt.newBuilder(), DELETED, written(call, name, stamp)).build();
  }

  private <T> Written<T> written(GrpcCall call, T value, long stamp) {
    return convert.written(call, value, stamp, Math.max(stamp, call.call().sessionStamp()));
  }
}
