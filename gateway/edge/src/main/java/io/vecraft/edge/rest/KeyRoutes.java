package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.PATCH;
import static com.linecorp.armeria.common.HttpMethod.POST;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.IdentityBody;
import io.vecraft.edge.body.KeyBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.KeyService;
import io.vecraft.edge.call.Services;
import io.vecraft.edge.call.TokenService;
import io.vecraft.edge.json.JsonOut;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Keys, sessions, tokens, and the codes that a browser exchanges for a token. */
final class KeyRoutes {
  private static final String KEYS = "/v1/keys";
  private static final String KEY = KEYS + "/{key}";
  private static final String TOKENS = "/v1/tokens";
  private static final int KEY_ID_CHARS = 128;

  private final KeyBody keyBodies;
  private final IdentityBody tokenBodies;
  private final Services services;
  private final Writers writers;

  KeyRoutes(Bodies bodies, Services services, Writers writers) {
    this.keyBodies = new KeyBody(bodies);
    this.tokenBodies = new IdentityBody(bodies);
    this.services = services;
    this.writers = writers;
  }

  List<Route> routes() {
    return List.of(
        Route.of(POST, KEYS, Endpoint.CREATE_KEY, this::createKey),
        Route.of(GET, KEYS, Endpoint.LIST_KEYS, this::listKeys),
        Route.of(PATCH, KEY, Endpoint.CHANGE_KEY, this::changeKey),
        Route.of(DELETE, KEY, Endpoint.REVOKE_KEY, this::revokeKey),
        Route.of(POST, KEY + "/rotate", Endpoint.ROTATE_KEY, this::rotateKey),
        Route.of(POST, "/v1/sessions", Endpoint.LOGIN, this::login),
        Route.of(POST, TOKENS, Endpoint.CREATE_TOKEN, this::createToken),
        Route.of(POST, "/v1/codes", Endpoint.CREATE_TOKEN, this::createCode),
        Route.of(POST, "/v1/codes/redeem", Endpoint.LOGIN, this::redeemCode),
        Route.of(GET, TOKENS, Endpoint.LIST_TOKENS, this::listTokens, "all"),
        Route.of(DELETE, TOKENS + "/{id}", Endpoint.REVOKE_TOKEN, this::revokeToken));
  }

  private KeyService keys() {
    return services.access().keys();
  }

  private TokenService tokens() {
    return services.access().tokens();
  }

  private Answer createKey(Exchange x, byte[] body) {
    return changed(201, x, keys().create(x.call(), keyBodies.read(body)));
  }

  private Answer changeKey(Exchange x, byte[] body) {
    return changed(200, x, keys().change(x.call(), keyId(x), keyBodies.readChange(body)));
  }

  private Answer rotateKey(Exchange x, byte[] body) {
    KeyBody.Rotation how = keyBodies.readRotation(body);
    return changed(200, x, keys().rotate(x.call(), keyId(x), how.overlapS(), how.keepPrevious()));
  }

  private Answer changed(int status, Exchange x, KeyService.Changed changed) {
    JsonOut out = key(new JsonOut(), changed.key());
    changed.secret().ifPresent(secret -> out.text("key", secret.text()));
    return writers.written(status, out, x.call(), changed.stamp(), changed.stamp());
  }

  private Answer listKeys(Exchange x, byte[] body) {
    JsonOut out = new JsonOut(2_048).object().array("keys");
    keys().list(x.call()).forEach(key -> key(out, key).endObject());
    return Answer.json(200, out.endArray().endObject());
  }

  /** Leaves the object open. */
  private static JsonOut key(JsonOut out, KeyService.Key key) {
    out.object().text("id", key.id()).text("name", key.name());
    AccessJson.texts(out, "grants", key.grants());
    AccessJson.textIfAny(out, "owner", key.owner());
    AccessJson.time(out, "created", key.createdMs());
    AccessJson.timeIfAny(out, "expires", key.expiresMs());
    AccessJson.timeIfAny(out, "rotated", key.rotatedMs());
    AccessJson.timeIfAny(out, "previous_expires", key.previousExpiresMs());
    AccessJson.timeIfAny(out, "last_used", key.lastUsedMs());
    return out;
  }

  private Answer revokeKey(Exchange x, byte[] body) {
    String id = keyId(x);
    long stamp = keys().revoke(x.call(), id);
    JsonOut out = new JsonOut().object().text("id", id).text("outcome", "revoked");
    return writers.written(200, out, x.call(), stamp, stamp);
  }

  private static String keyId(Exchange x) {
    String id = x.parameter(0);
    if (id.length() > KEY_ID_CHARS) {
      throw Checks.invalid("a key's id has at most " + KEY_ID_CHARS + " characters", "key");
    }
    return id;
  }

  private Answer login(Exchange x, byte[] body) {
    IdentityBody.Parts p = tokenBodies.login(body);
    return made(tokens().login(x.call(), p.name(), p.password().orElseThrow(), p.ttlS()));
  }

  private Answer createToken(Exchange x, byte[] body) {
    IdentityBody.Parts p = tokenBodies.token(body);
    return made(tokens().create(x.call(), p.name(), p.grants(), p.ttlS()));
  }

  private Answer createCode(Exchange x, byte[] body) {
    // Grants that were ignored would give the code more rights than its maker expects.
    if (!new String(body, StandardCharsets.UTF_8).matches("\\s*(\\{\\s*}\\s*)?")) {
      throw Checks.invalid("a code has all grants of the caller, and takes no fields", "body");
    }
    TokenService.Made made = tokens().createCode(x.call());
    JsonOut out = new JsonOut().object().text("code", made.secret().text());
    AccessJson.time(out, "expires", made.token().expiresMs());
    return Answer.json(201, out.endObject());
  }

  private Answer redeemCode(Exchange x, byte[] body) {
    return made(tokens().redeem(x.call(), tokenBodies.code(body)));
  }

  private static Answer made(TokenService.Made made) {
    JsonOut out = token(new JsonOut(), made.token()).text("token", made.secret().text());
    return Answer.json(201, out.endObject());
  }

  private Answer listTokens(Exchange x, byte[] body) {
    JsonOut out = new JsonOut(2_048).object().array("tokens");
    tokens().list(x.call(), AccessJson.flag(x, "all")).forEach(t -> token(out, t).endObject());
    return Answer.json(200, out.endArray().endObject());
  }

  /** Leaves the object open. */
  private static JsonOut token(JsonOut out, TokenService.Described token) {
    out.object().text("id", token.id()).text("kind", token.kind()).text("owner", token.owner());
    AccessJson.textIfAny(out, "name", token.name());
    AccessJson.texts(out, "grants", token.grants());
    AccessJson.time(out, "created", token.createdMs());
    AccessJson.time(out, "expires", token.expiresMs());
    return out;
  }

  private Answer revokeToken(Exchange x, byte[] body) {
    tokens().revoke(x.call(), x.parameter(0));
    JsonOut out = new JsonOut().object().text("id", x.parameter(0)).text("outcome", "revoked");
    return Answer.json(200, out.endObject());
  }
}
