package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.PUT;

import io.vecraft.edge.access.Change;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.IdentityBody;
import io.vecraft.edge.call.IdentityService;
import io.vecraft.edge.call.IdentityService.Changed;
import io.vecraft.edge.call.IdentityService.Described;
import io.vecraft.edge.call.IdentityService.DescribedRole;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.response.IdentityResponses;
import io.vecraft.edge.response.ResponseTable;
import io.vecraft.edge.response.Written;
import java.util.List;

/** Roles, users, subjects and groups, one by one and as a document. */
final class IdentityRoutes {
  private static final String ROLES = "/v1/roles";
  private static final String ROLE = ROLES + "/{role}";
  private static final String IDENTITIES = "/v1/identities";
  private static final String IDENTITY = IDENTITIES + "/{identity}";
  private static final String MEMBER = "/v1/groups/{group}/members/{member}";
  private static final String ACCESS = "/v1/access";

  private final IdentityBody bodies;
  private final Services services;
  private final Writers writers;

  IdentityRoutes(IdentityBody bodies, Services services, Writers writers) {
    this.bodies = bodies;
    this.services = services;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        Route.of(GET, ROLES, Endpoint.LIST_ROLES, this::listRoles),
        Route.of(GET, ROLE, Endpoint.GET_ROLE, this::getRole),
        Route.of(PUT, ROLE, Endpoint.PUT_ROLE, this::putRole),
        Route.of(DELETE, ROLE, Endpoint.DELETE_ROLE, this::deleteRole),
        Route.of(GET, IDENTITIES, Endpoint.LIST_IDENTITIES, this::listIdentities, "kind"),
        Route.of(GET, IDENTITY, Endpoint.GET_IDENTITY, this::getIdentity),
        Route.of(PUT, IDENTITY, Endpoint.PUT_IDENTITY, this::putIdentity),
        Route.of(DELETE, IDENTITY, Endpoint.DELETE_IDENTITY, this::deleteIdentity),
        Route.of(PUT, IDENTITY + "/password", Endpoint.SET_PASSWORD, this::setPassword),
        Route.of(PUT, MEMBER, Endpoint.ADD_MEMBER, (x, body) -> setMember(x, true)),
        Route.of(DELETE, MEMBER, Endpoint.REMOVE_MEMBER, (x, body) -> setMember(x, false)),
        Route.of(GET, ACCESS, Endpoint.EXPORT_ACCESS, this::export),
        Route.of(PUT, ACCESS, Endpoint.APPLY_ACCESS, this::apply, "dry_run"));
  }

  private IdentityService service() {
    return services.access().identities();
  }

  private Answer listRoles(Exchange x, byte[] body) {
    return Answer.json(200, IdentityResponses.ROLES, service().roles(x.call()));
  }

  private Answer getRole(Exchange x, byte[] body) {
    return Answer.json(200, IdentityResponses.ROLE, service().role(x.call(), x.parameter(0)));
  }

  private Answer putRole(Exchange x, byte[] body) {
    RoleSpec role = bodies.role(x.parameter(0), body);
    Changed<DescribedRole> done = service().putRole(x.call(), role);
    return written(x, IdentityResponses.ROLE_CHANGED, done.value(), done.stamp());
  }

  private Answer deleteRole(Exchange x, byte[] body) {
    return deleted(x, service().deleteRole(x.call(), x.parameter(0)));
  }

  private Answer listIdentities(Exchange x, byte[] body) {
    return Answer.json(
        200, IdentityResponses.IDENTITIES, service().identities(x.call(), x.queryText("kind")));
  }

  private Answer getIdentity(Exchange x, byte[] body) {
    return Answer.json(
        200, IdentityResponses.IDENTITY, service().identity(x.call(), x.parameter(0)));
  }

  private Answer putIdentity(Exchange x, byte[] body) {
    IdentityBody.Parts p = bodies.identity(x.parameter(0), body);
    return changed(x, service().putIdentity(x.call(), p.identity(), p.password()));
  }

  private Answer setPassword(Exchange x, byte[] body) {
    IdentityBody.Parts p = bodies.passwordChange(body);
    String password = p.password().orElseThrow();
    return changed(
        x, service().setPassword(x.call(), x.parameter(0), password, p.currentPassword()));
  }

  private Answer setMember(Exchange x, boolean wanted) {
    return changed(x, service().setMember(x.call(), x.parameter(0), x.parameter(1), wanted));
  }

  private Answer deleteIdentity(Exchange x, byte[] body) {
    return deleted(x, service().deleteIdentity(x.call(), x.parameter(0)));
  }

  private Answer export(Exchange x, byte[] body) {
    return Answer.json(200, IdentityResponses.DOCUMENT, service().export(x.call()));
  }

  private Answer apply(Exchange x, byte[] body) {
    boolean dryRun = x.queryFlag("dry_run");
    Changed<List<Change>> done = service().apply(x.call(), bodies.document(body), dryRun);
    var applied = new IdentityResponses.Applied(dryRun, done.value());
    return written(x, IdentityResponses.APPLIED, applied, done.stamp());
  }

  private Answer changed(Exchange x, Changed<Described> done) {
    return written(x, IdentityResponses.IDENTITY_CHANGED, done.value(), done.stamp());
  }

  private Answer deleted(Exchange x, long stamp) {
    return written(x, IdentityResponses.DELETED, x.parameter(0), stamp);
  }

  private <T> Answer written(Exchange x, ResponseTable<Written<T>> table, T value, long stamp) {
    long seen = Math.max(stamp, x.call().sessionStamp());
    return Writers.written(200, new JsonOut(), table, writers.result(x, value, stamp, seen));
  }
}
