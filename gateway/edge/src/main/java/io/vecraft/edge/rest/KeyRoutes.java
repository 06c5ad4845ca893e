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
import io.vecraft.edge.response.KeyResponses;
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
    KeyBody.Creation wanted = keyBodies.read(body);
    KeyService.Changed made = keys().create(x.call(), wanted.key(), wanted.secret());
    return writers.written(201, x, KeyResponses.NEW_KEY, made, made.stamp());
  }

  private Answer changeKey(Exchange x, byte[] body) {
    KeyService.Changed done = keys().change(x.call(), keyId(x), keyBodies.readChange(body));
    return writers.written(200, x, KeyResponses.KEY_CHANGED, done, done.stamp());
  }

  private Answer rotateKey(Exchange x, byte[] body) {
    KeyBody.Rotation how = keyBodies.readRotation(body);
    KeyService.Changed made = keys().rotate(x.call(), keyId(x), how.overlapS(), how.keepPrevious());
    return writers.written(200, x, KeyResponses.NEW_KEY, made, made.stamp());
  }

  private Answer listKeys(Exchange x, byte[] body) {
    return Answer.json(200, KeyResponses.KEYS, keys().list(x.call()));
  }

  private Answer revokeKey(Exchange x, byte[] body) {
    String id = keyId(x);
    return writers.written(200, x, KeyResponses.KEY_REVOKED, id, keys().revoke(x.call(), id));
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
    return Answer.json(201, KeyResponses.NEW_CODE, tokens().createCode(x.call()));
  }

  private Answer redeemCode(Exchange x, byte[] body) {
    return made(tokens().redeem(x.call(), tokenBodies.code(body)));
  }

  private static Answer made(TokenService.Made made) {
    return Answer.json(201, KeyResponses.NEW_TOKEN, made);
  }

  private Answer listTokens(Exchange x, byte[] body) {
    return Answer.json(200, KeyResponses.TOKENS, tokens().list(x.call(), x.queryFlag("all")));
  }

  private Answer revokeToken(Exchange x, byte[] body) {
    tokens().revoke(x.call(), x.parameter(0));
    return Answer.json(200, KeyResponses.TOKEN_REVOKED, x.parameter(0));
  }
}
