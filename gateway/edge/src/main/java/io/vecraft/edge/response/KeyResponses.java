package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.SOME_TEXT;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.TIME;
import static io.vecraft.edge.response.Formats.listing;

import io.vecraft.edge.identity.KeyService;
import io.vecraft.edge.identity.KeyService.Key;
import io.vecraft.edge.identity.TokenService.Described;
import io.vecraft.edge.identity.TokenService.Made;
import java.util.List;

/** The responses about keys, sessions and tokens. */
public final class KeyResponses {
  private static final Format<String> SECRET = TEXT.about("Shown this once");

  private static final ResponseTable<Key> KEY =
      new ResponseTable<Key>("Key")
          .field("id", SOME_TEXT, Key::id)
          .field("name", SOME_TEXT, Key::name)
          .field("grants", TEXTS.with("minItems", 1), Key::grants)
          .ifAny(
              "owner",
              TEXT.about("The user or subject whose rights bound those of the key"),
              Key::owner)
          .field("created", TIME, Key::createdMs)
          .ifAny("expires", TIME, Key::expiresMs)
          .ifAny("rotated", TIME, Key::rotatedMs)
          .ifAny(
              "previous_expires",
              TIME.about("When the secret before the last rotation ends"),
              Key::previousExpiresMs)
          .ifAny(
              "last_used",
              TIME.about("The beginning of the hour of its last use"),
              Key::lastUsedMs);

  private static final ResponseTable<KeyService.Changed> CHANGE =
      new ResponseTable<KeyService.Changed>().include(KEY, c -> c.key()).inMessage("key");

  public static final ResponseTable<List<Key>> KEYS = listing("KeyList", "keys", KEY);

  public static final ResponseTable<Written<KeyService.Changed>> KEY_CHANGED =
      Written.table("KeyChanged", CHANGE);

  public static final ResponseTable<Written<KeyService.Changed>> NEW_KEY =
      Written.table(
          "NewKey",
          new ResponseTable<KeyService.Changed>()
              .include(CHANGE, made -> made)
              .field("key", SECRET, made -> made.secret().orElseThrow().text())
              .inMessage("text"));

  public static final ResponseTable<Written<String>> KEY_REVOKED =
      Written.outcome("RevokeAnswer", "id", TEXT, "revoked");

  private static final ResponseTable<Described> TOKEN =
      new ResponseTable<Described>("Token")
          .field("id", TEXT, Described::id)
          .field("kind", TEXT.about("session or token"), Described::kind)
          .field("owner", TEXT.about("The user, or the key that made it"), Described::owner)
          .ifAny("name", TEXT, Described::name)
          .field(
              "grants",
              TEXTS.about("None for a session, which has those of its user"),
              Described::grants)
          .field("created", TIME, Described::createdMs)
          .field("expires", TIME, Described::expiresMs);

  public static final ResponseTable<List<Described>> TOKENS = listing("TokenList", "tokens", TOKEN);

  public static final ResponseTable<Made> NEW_TOKEN =
      new ResponseTable<Made>("NewToken")
          .include(TOKEN, Made::token)
          .inMessage("token")
          .field("token", SECRET, made -> made.secret().text())
          .inMessage("text");

  public static final ResponseTable<Made> NEW_CODE =
      new ResponseTable<Made>("NewCode")
          .field(
              "code",
              TEXT.about("Shown this once; it stands for all grants of the caller"),
              made -> made.secret().text())
          .field("expires", TIME, made -> made.token().expiresMs());

  public static final ResponseTable<String> TOKEN_REVOKED =
      new ResponseTable<String>("TokenRevoked")
          .field("id", TEXT, id -> id)
          .constant("outcome", "revoked");

  private KeyResponses() {}
}
