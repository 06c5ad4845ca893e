package io.vecraft.edge.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Secret;
import io.vecraft.edge.body.IdentityBody;
import io.vecraft.edge.body.KeyBody;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.identity.KeyService;
import io.vecraft.edge.identity.TokenService;
import io.vecraft.edge.response.KeyResponses;
import io.vecraft.edge.response.Written;
import io.vecraft.proto.api.CreateTokenRequest;
import io.vecraft.proto.api.LoginRequest;
import io.vecraft.proto.api.RotateKeyRequest;
import java.util.List;

/** Keys, sessions, tokens, and the codes that a browser exchanges for a token. */
final class CredentialOperations {
  private static final int KEY_ID_CHARS = 128;

  static final List<Operation> ALL =
      List.of(
          new Operation("POST /v1/keys", Endpoint.CREATE_KEY, "createKey", "Make a key")
              .takes(() -> KeyBody.Parts.TABLE)
              .returns(
                  201,
                  () -> KeyResponses.NEW_KEY,
                  a -> {
                    KeyBody.Creation wanted =
                        a.body(
                            (b, json) -> new KeyBody(b).read(json),
                            Message.class,
                            (m, checks) ->
                                new KeyBody.Creation(KeyBody.read(m, checks), Secret.newKey()));
                    return changed(a, keys(a).create(a.call(), wanted.key(), wanted.secret()));
                  }),
          new Operation("GET /v1/keys", Endpoint.LIST_KEYS, "keys", "The keys in force")
              .returns(200, () -> KeyResponses.KEYS, a -> keys(a).list(a.call())),
          new Operation(
                  "POST /v1/keys/{key}/rotate",
                  Endpoint.ROTATE_KEY,
                  "rotateKey",
                  "Give a key a new secret")
              .mayTake(() -> KeyBody.Parts.ROTATE)
              .returns(
                  200,
                  () -> KeyResponses.NEW_KEY,
                  a -> {
                    KeyBody.Rotation how =
                        a.body(
                            (b, json) -> new KeyBody(b).readRotation(json),
                            RotateKeyRequest.class,
                            (m, _) ->
                                new KeyBody.Rotation(
                                    m.hasOverlapS()
                                        ? m.getOverlapS()
                                        : KeyService.OVERLAP_DEFAULT_S,
                                    m.getKeepPrevious()));
                    return changed(
                        a, keys(a).rotate(a.call(), keyId(a), how.overlapS(), how.keepPrevious()));
                  }),
          new Operation("POST /v1/sessions", Endpoint.LOGIN, "login", "Log in with a password")
              .takes(() -> IdentityBody.Parts.LOGIN)
              .returns(
                  201,
                  () -> KeyResponses.NEW_TOKEN,
                  a -> {
                    IdentityBody.Parts p =
                        a.body(
                            (b, json) -> new IdentityBody(b).login(json),
                            LoginRequest.class,
                            IdentityBody::login);
                    return tokens(a).login(a.call(), p.name(), p.password().orElse(""), p.ttlS());
                  }),
          new Operation(
                  "POST /v1/tokens",
                  Endpoint.CREATE_TOKEN,
                  "createToken",
                  "Make a short-lived token")
              .mayTake(() -> IdentityBody.Parts.TOKEN)
              .returns(
                  201,
                  () -> KeyResponses.NEW_TOKEN,
                  a -> {
                    IdentityBody.Parts p =
                        a.body(
                            (b, json) -> new IdentityBody(b).token(json),
                            CreateTokenRequest.class,
                            IdentityBody::token);
                    return tokens(a).create(a.call(), p.name(), p.grants(), p.ttlS());
                  }),
          new Operation(
                  "GET /v1/tokens",
                  Endpoint.LIST_TOKENS,
                  "tokens",
                  "The caller's valid sessions and tokens")
              .knows("all")
              .returns(
                  200, () -> KeyResponses.TOKENS, a -> tokens(a).list(a.call(), a.flag("all"))),
          new Operation(
                  "POST /v1/codes",
                  Endpoint.CREATE_TOKEN,
                  "createCode",
                  "Make a code that signs a browser in once")
              .onlyRest()
              .returns(201, () -> KeyResponses.NEW_CODE, CredentialOperations::createCode),
          new Operation(
                  "POST /v1/codes/redeem",
                  Endpoint.LOGIN,
                  "redeemCode",
                  "Exchange a code for a token of 8 hours")
              .takes(() -> IdentityBody.Parts.CODE)
              .onlyRest()
              .returns(
                  201,
                  () -> KeyResponses.NEW_TOKEN,
                  a ->
                      tokens(a)
                          .redeem(a.call(), a.body((b, json) -> new IdentityBody(b).code(json)))),
          new Operation(
                  "DELETE /v1/tokens/{id}",
                  Endpoint.REVOKE_TOKEN,
                  "revokeToken",
                  "End a session or token")
              .returns(
                  200,
                  () -> KeyResponses.TOKEN_REVOKED,
                  a -> {
                    tokens(a).revoke(a.call(), a.path(0, "id"));
                    return a.path(0, "id");
                  }),
          new Operation(
                  "PATCH /v1/keys/{key}",
                  Endpoint.CHANGE_KEY,
                  "changeKey",
                  "Change the name, grants, expiry or owner of a key")
              .takes(() -> KeyBody.Parts.CHANGE)
              .returns(
                  200,
                  () -> KeyResponses.KEY_CHANGED,
                  a ->
                      changed(
                          a,
                          keys(a)
                              .change(
                                  a.call(),
                                  keyId(a),
                                  a.body(
                                      (b, json) -> new KeyBody(b).readChange(json),
                                      Message.class,
                                      KeyBody::read)))),
          new Operation("DELETE /v1/keys/{key}", Endpoint.REVOKE_KEY, "revokeKey", "Revoke a key")
              .returns(
                  200,
                  () -> KeyResponses.KEY_REVOKED,
                  a -> a.written(keyId(a), keys(a).revoke(a.call(), keyId(a)))));

  private CredentialOperations() {}

  private static KeyService keys(Arguments a) {
    return a.services().access().keys();
  }

  private static TokenService tokens(Arguments a) {
    return a.services().access().tokens();
  }

  private static Written<KeyService.Changed> changed(Arguments a, KeyService.Changed done) {
    return a.written(done, done.stamp());
  }

  private static String keyId(Arguments a) {
    return a.path(
        0,
        "id",
        (id, field) -> {
          if (id.length() > KEY_ID_CHARS) {
            throw Checks.invalid("a key's id has at most " + KEY_ID_CHARS + " characters", field);
          }
          return id;
        });
  }

  private static TokenService.Made createCode(Arguments a) {
    // Grants that were ignored would let the code do more than its maker expects.
    if (!a.body((_, json) -> new String(json, UTF_8)).matches("\\s*(\\{\\s*}\\s*)?")) {
      throw Checks.invalid("a code has all grants of the caller, and takes no fields", "body");
    }
    return tokens(a).createCode(a.call());
  }
}
