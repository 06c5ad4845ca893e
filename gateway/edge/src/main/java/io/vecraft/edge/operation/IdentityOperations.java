package io.vecraft.edge.operation;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.IdentityBody;
import io.vecraft.edge.identity.IdentityService;
import io.vecraft.edge.response.IdentityResponses;
import io.vecraft.edge.response.Written;
import io.vecraft.proto.api.ApplyAccessRequest;
import io.vecraft.proto.api.CustomRole;
import io.vecraft.proto.api.PutIdentityRequest;
import io.vecraft.proto.api.SetPasswordRequest;
import java.util.List;

/** Roles, users, subjects and groups, one by one and as a document. */
final class IdentityOperations {
  static final List<Operation> ALL =
      List.of(
          new Operation(
                  "GET /v1/roles",
                  Endpoint.LIST_ROLES,
                  "roles",
                  "The predefined and the custom roles")
              .returns(200, () -> IdentityResponses.ROLES, a -> service(a).roles(a.call())),
          new Operation("GET /v1/roles/{role}", Endpoint.GET_ROLE, "getRole", "A role")
              .returns(200, () -> IdentityResponses.ROLE, a -> service(a).role(a.call(), name(a))),
          new Operation(
                  "PUT /v1/roles/{role}",
                  Endpoint.PUT_ROLE,
                  "putRole",
                  "Create or replace a custom role")
              .takes(() -> IdentityBody.Parts.ROLE)
              .returns(
                  200,
                  () -> IdentityResponses.ROLE_CHANGED,
                  a ->
                      changed(
                          a,
                          service(a)
                              .putRole(
                                  a.call(),
                                  a.body(
                                      (b, json) -> new IdentityBody(b).role(name(a), json),
                                      CustomRole.class,
                                      IdentityBody::role)))),
          new Operation(
                  "DELETE /v1/roles/{role}",
                  Endpoint.DELETE_ROLE,
                  "deleteRole",
                  "Delete a role that is not granted")
              .returns(
                  200,
                  () -> IdentityResponses.DELETED,
                  a -> a.written(name(a), service(a).deleteRole(a.call(), name(a)))),
          new Operation(
                  "GET /v1/identities",
                  Endpoint.LIST_IDENTITIES,
                  "identities",
                  "Users, subjects and groups")
              .knows("kind")
              .returns(
                  200,
                  () -> IdentityResponses.IDENTITIES,
                  a -> service(a).identities(a.call(), a.text("kind"))),
          new Operation(
                  "GET /v1/identities/{identity}",
                  Endpoint.GET_IDENTITY,
                  "getIdentity",
                  "A user, subject or group")
              .returns(
                  200,
                  () -> IdentityResponses.IDENTITY,
                  a -> service(a).identity(a.call(), name(a))),
          new Operation(
                  "PUT /v1/identities/{identity}",
                  Endpoint.PUT_IDENTITY,
                  "putIdentity",
                  "Create or change a user, subject or group")
              .takes(() -> IdentityBody.Parts.IDENTITY)
              .returns(
                  200,
                  () -> IdentityResponses.IDENTITY_CHANGED,
                  a -> {
                    IdentityBody.Parts p =
                        a.body(
                            (b, json) -> new IdentityBody(b).identity(name(a), json),
                            PutIdentityRequest.class,
                            IdentityBody::identity);
                    return changed(a, service(a).putIdentity(a.call(), p.identity(), p.password()));
                  }),
          new Operation(
                  "DELETE /v1/identities/{identity}",
                  Endpoint.DELETE_IDENTITY,
                  "deleteIdentity",
                  "Delete an identity, with the keys that it owns")
              .returns(
                  200,
                  () -> IdentityResponses.DELETED,
                  a -> a.written(name(a), service(a).deleteIdentity(a.call(), name(a)))),
          new Operation(
                  "PUT /v1/identities/{identity}/password",
                  Endpoint.SET_PASSWORD,
                  "setPassword",
                  "Set a user's password, which ends the user's sessions")
              .takes(() -> IdentityBody.Parts.PASSWORD_CHANGE)
              .returns(
                  200,
                  () -> IdentityResponses.IDENTITY_CHANGED,
                  a -> {
                    IdentityBody.Parts p =
                        a.body(
                            (b, json) -> new IdentityBody(b).passwordChange(json),
                            SetPasswordRequest.class,
                            IdentityBody::passwordChange);
                    return changed(
                        a,
                        service(a)
                            .setPassword(
                                a.call(), name(a), p.password().orElse(""), p.currentPassword()));
                  }),
          new Operation(
                  "PUT /v1/groups/{group}/members/{member}",
                  Endpoint.ADD_MEMBER,
                  "addMember",
                  "Add a member to a group")
              .returns(200, () -> IdentityResponses.IDENTITY_CHANGED, a -> setMember(a, true)),
          new Operation(
                  "DELETE /v1/groups/{group}/members/{member}",
                  Endpoint.REMOVE_MEMBER,
                  "removeMember",
                  "Remove a member from a group")
              .returns(200, () -> IdentityResponses.IDENTITY_CHANGED, a -> setMember(a, false)),
          new Operation(
                  "GET /v1/access",
                  Endpoint.EXPORT_ACCESS,
                  "exportAccess",
                  "Custom roles and identities as one document")
              .returns(200, () -> IdentityResponses.DOCUMENT, a -> service(a).export(a.call())),
          new Operation(
                  "PUT /v1/access",
                  Endpoint.APPLY_ACCESS,
                  "applyAccess",
                  "Replace custom roles and identities by a document")
              .takes(() -> IdentityBody.Parts.DOCUMENT)
              .knows("dry_run")
              .returns(200, () -> IdentityResponses.APPLIED, IdentityOperations::apply));

  private IdentityOperations() {}

  private static IdentityService service(Arguments a) {
    return a.services().access().identities();
  }

  private static String name(Arguments a) {
    return a.path(0, "name");
  }

  private static <T> Written<T> changed(Arguments a, IdentityService.Changed<T> done) {
    return a.written(done.value(), done.stamp());
  }

  private static Written<IdentityService.Described> setMember(Arguments a, boolean wanted) {
    return changed(
        a, service(a).setMember(a.call(), a.path(0, "group"), a.path(1, "member"), wanted));
  }

  private static Written<IdentityResponses.Applied> apply(Arguments a) {
    boolean dryRun = a.flag("dry_run");
    var done =
        service(a)
            .apply(
                a.call(),
                a.body(
                    (b, json) -> new IdentityBody(b).document(json),
                    ApplyAccessRequest.class,
                    IdentityBody::document),
                dryRun);
    return a.written(new IdentityResponses.Applied(dryRun, done.value()), done.stamp());
  }
}
