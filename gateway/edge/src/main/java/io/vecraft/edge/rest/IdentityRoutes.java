package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.PUT;

import io.vecraft.edge.access.Change;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.edge.body.IdentityBody;
import io.vecraft.edge.call.IdentityService;
import io.vecraft.edge.call.IdentityService.Changed;
import io.vecraft.edge.call.IdentityService.Described;
import io.vecraft.edge.call.IdentityService.DescribedRole;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.json.JsonOut;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Roles, users, subjects and groups, one by one and as a document. */
final class IdentityRoutes {
  private static final String ROLES = "/v1/roles";
  private static final String ROLE = ROLES + "/{role}";
  private static final String IDENTITIES = "/v1/identities";
  private static final String IDENTITY = IDENTITIES + "/{identity}";
  private static final String MEMBER = "/v1/groups/{group}/members/{member}";
  private static final String ACCESS = "/v1/access";
  private static final int LIST_BYTES = 2_048;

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
    JsonOut out = new JsonOut(LIST_BYTES).object().array("roles");
    service().roles(x.call()).forEach(role -> role(out, role).endObject());
    return Answer.json(200, out.endArray().endObject());
  }

  private Answer getRole(Exchange x, byte[] body) {
    return Answer.json(
        200, role(new JsonOut(), service().role(x.call(), x.parameter(0))).endObject());
  }

  private Answer putRole(Exchange x, byte[] body) {
    Changed<DescribedRole> done = service().putRole(x.call(), bodies.role(x.parameter(0), body));
    return written(x, role(new JsonOut(), done.value()), done.stamp());
  }

  private Answer deleteRole(Exchange x, byte[] body) {
    return deleted(x, service().deleteRole(x.call(), x.parameter(0)));
  }

  /** Leaves the object open, as the other writers here do. */
  private static JsonOut role(JsonOut out, DescribedRole role) {
    role(out, role.role()).bool("predefined", role.predefined());
    AccessJson.textIfAny(out, "managed_by", role.managedBy());
    return out;
  }

  private static JsonOut role(JsonOut out, RoleSpec role) {
    AccessJson.texts(out.object().text("name", role.name()), "permissions", role.permissions());
    if (!role.readFilter().isEmpty()) {
      out.raw("read_filter", role.readFilter().getBytes(StandardCharsets.UTF_8));
    }
    return out;
  }

  private Answer listIdentities(Exchange x, byte[] body) {
    JsonOut out = new JsonOut(LIST_BYTES).object().array("identities");
    service().identities(x.call(), x.queryText("kind")).forEach(i -> identity(out, i).endObject());
    return Answer.json(200, out.endArray().endObject());
  }

  private Answer getIdentity(Exchange x, byte[] body) {
    Described found = service().identity(x.call(), x.parameter(0));
    return Answer.json(200, identity(new JsonOut(), found).endObject());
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

  private static JsonOut identity(JsonOut out, Described identity) {
    out.object().text("name", identity.name()).text("kind", identity.kind());
    AccessJson.textIfAny(out, "principal", identity.principal());
    AccessJson.texts(out, "grants", identity.grants());
    if (identity.principal().isEmpty()) {
      AccessJson.texts(out, "members", identity.members());
      AccessJson.texts(out, "owners", identity.owners());
    } else {
      AccessJson.texts(out, "groups", identity.groups());
      out.bool("has_password", identity.hasPassword()).bool("disabled", identity.disabled());
    }
    AccessJson.time(out, "created", identity.createdMs());
    AccessJson.textIfAny(out, "managed_by", identity.managedBy());
    return out;
  }

  private Answer export(Exchange x, byte[] body) {
    Document document = service().export(x.call());
    JsonOut out = new JsonOut(LIST_BYTES).object().array("roles");
    document.roles().forEach(role -> role(out, role).endObject());
    out.endArray().array("identities");
    for (IdentitySpec identity : document.identities()) {
      out.object().text("name", identity.name());
      out.text("kind", IdentityNames.text(identity.kind().orElseThrow()));
      AccessJson.texts(out, "grants", identity.grants().orElseThrow());
      out.bool("disabled", identity.disabled().orElseThrow()).endObject();
    }
    out.endArray().array("groups");
    for (IdentitySpec group : document.groups()) {
      AccessJson.texts(
          out.object().text("name", group.name()), "grants", group.grants().orElseThrow());
      AccessJson.texts(out, "members", group.members().orElseThrow());
      AccessJson.texts(out, "owners", group.owners().orElseThrow());
      out.endObject();
    }
    return Answer.json(200, out.endArray().endObject());
  }

  private Answer apply(Exchange x, byte[] body) {
    boolean dryRun = AccessJson.flag(x, "dry_run");
    Changed<List<Change>> done = service().apply(x.call(), bodies.document(body), dryRun);
    JsonOut out = new JsonOut(LIST_BYTES).object().bool("dry_run", dryRun).array("changes");
    for (Change change : done.value()) {
      out.object().text("action", change.action()).text("kind", change.kind());
      AccessJson.texts(
          out.text("name", change.name()), "fields", List.copyOf(change.fields().keySet()));
      out.endObject();
    }
    return written(x, out.endArray(), done.stamp());
  }

  private Answer changed(Exchange x, Changed<Described> done) {
    return written(x, identity(new JsonOut(), done.value()), done.stamp());
  }

  private Answer deleted(Exchange x, long stamp) {
    JsonOut out = new JsonOut().object().text("name", x.parameter(0)).text("outcome", "deleted");
    return written(x, out, stamp);
  }

  private Answer written(Exchange x, JsonOut out, long stamp) {
    return writers.written(200, out, x.call(), stamp, Math.max(stamp, x.call().sessionStamp()));
  }
}
