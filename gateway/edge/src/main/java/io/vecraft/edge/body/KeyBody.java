package io.vecraft.edge.body;

import com.google.protobuf.Message;
import io.vecraft.edge.access.Draft;
import io.vecraft.edge.access.Wanted.KeySpec;
import io.vecraft.edge.auth.Secret;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.identity.KeyService;
import io.vecraft.journal.clock.Stamp;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keys that are to be made, changed or rotated; {@link Draft} checks the values. */
public final class KeyBody {
  private static final String FORM =
      "vk_, 16 hexadecimal digits, _, and 43 random letters or digits";

  private final Bodies bodies;

  public KeyBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** A rotation. */
  public record Rotation(long overlapS, boolean keepPrevious) {}

  /** A key to create, with its text. */
  public record Creation(KeySpec key, Secret secret) {}

  /** The fields, and their values while they are read. */
  public static final class Parts {
    private static final Type<String> NAME =
        Types.STRING.describedAs(Schemas.text(Draft.NAME_CHARS_MAX));
    private static final Type<Long> EXPIRES =
        Type.of(
                orNull("format", "date-time"),
                (in, bodies) -> in.isNull() ? 0L : StampText.expiry(in.text(), in.path()))
            .inMessages(
                Long.class, (ms, checks, path) -> Types.within(ms, 0, Stamp.MAX_MILLIS, path));
    private static final Type<String> OWNER =
        Type.of(orNull("minLength", 1), (in, bodies) -> in.isNull() ? "" : IdentityBody.name(in))
            .inMessages(String.class, (name, checks, path) -> name);

    private static final Table<Parts> FIELDS =
        new Table<Parts>("KeyFields")
            .field(
                "name", NAME, (p, v) -> p.name = Optional.of(v), "Tells people what the key is for")
            .field(
                "grants",
                IdentityBody.Parts.SOME_GRANTS,
                (p, v) -> p.grants = Optional.of(v),
                "What it may do; the caller must have each of them")
            .field(
                "expires",
                EXPIRES,
                (p, v) -> p.expiresMs = Optional.of(v),
                "From when on it is refused; null for never")
            .field(
                "owner",
                OWNER,
                (p, v) -> p.owner = Optional.of(v),
                "A user or subject whose rights bound those of the key; null for none");

    public static final Table<Parts> TABLE =
        FIELDS
            .extended("KeyRequest")
            .field(
                "key",
                Types.STRING,
                (p, v) -> p.text = Optional.of(v),
                "Its text, if the caller has made it: " + FORM)
            .example("{\"name\": \"reader of docs\", \"grants\": [\"read:docs\"]}")
            .needsByLaterCheck("name")
            .needsByLaterCheck("grants");

    public static final Table<Parts> CHANGE =
        FIELDS
            .extended("ChangeKeyRequest")
            .about("A field that is left out keeps its value")
            .example("{\"expires\": \"2099-01-01T00:00:00Z\"}");

    public static final Table<Parts> ROTATE =
        new Table<Parts>("RotateKeyRequest")
            .example("{\"overlap_s\": 3600}")
            .field(
                "overlap_s",
                Types.wholeLong(0, KeyService.OVERLAP_MAX_S).orElse(KeyService.OVERLAP_DEFAULT_S),
                (p, v) -> p.overlapS = v,
                "Seconds for which the former secret stays valid")
            .field(
                "keep",
                Types.choice("newest", "previous").orElse("newest"),
                (p, v) -> p.keepPrevious = v.equals("previous"),
                "Which secret stays valid; previous repeats a rotation whose answer was lost");

    private Optional<String> name = Optional.empty();
    private Optional<List<String>> grants = Optional.empty();
    private Optional<Long> expiresMs = Optional.empty();
    private Optional<String> owner = Optional.empty();
    private long overlapS = KeyService.OVERLAP_DEFAULT_S;
    private boolean keepPrevious;
    private Optional<String> text = Optional.empty();

    private static Map<String, Object> orNull(String keyword, Object value) {
      return Schemas.of(
          "oneOf",
          List.of(Schemas.of("type", "string", keyword, value), Schemas.of("type", "null")));
    }

    private KeySpec key() {
      return new KeySpec(name, grants, expiresMs, owner);
    }
  }

  public Creation read(byte[] body) {
    Parts parts = bodies.read(body, Parts.TABLE, new Parts());
    return new Creation(
        parts.key(),
        parts
            .text
            .map(text ->
                Secret.givenKey(text)
                    .orElseThrow(() -> Checks.invalid("the text of a key is " + FORM, "key")))
            .orElseGet(Secret::newKey));
  }

  public KeySpec readChange(byte[] body) {
    return bodies.read(body, Parts.CHANGE, new Parts()).key();
  }

  /** Reads the message of a creation or a change. */
  public static KeySpec read(Message request, Checks checks) {
    return MessageFields.read(Parts.FIELDS, request, checks, "", new Parts()).key();
  }

  /** The body may be missing. */
  public Rotation readRotation(byte[] body) {
    Parts p = body.length == 0 ? new Parts() : bodies.read(body, Parts.ROTATE, new Parts());
    return new Rotation(p.overlapS, p.keepPrevious);
  }
}
