package io.vecraft.edge.body;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.access.Draft;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.Passwords;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.identity.IdentityService;
import io.vecraft.edge.identity.TokenService;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.edge.limits.LoginLimit;
import io.vecraft.proto.api.ApplyAccessRequest;
import io.vecraft.proto.api.CreateTokenRequest;
import io.vecraft.proto.api.CustomRole;
import io.vecraft.proto.api.LoginRequest;
import io.vecraft.proto.api.PutIdentityRequest;
import io.vecraft.proto.api.SetPasswordRequest;
import io.vecraft.proto.journal.Identity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Roles, identities, logins, tokens and the document of all access; services check the values. */
public final class IdentityBody {
  private static final int PERMISSIONS_MAX = 64;

  private final Bodies bodies;

  public IdentityBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values. It is no record, whose text would show the passwords. */
  public static final class Parts {
    private static final Type<List<String>> GRANTS =
        texts(
            Schemas.with(
                Types.STRING.schema(),
                "description",
                "A role, alone or followed by :COLLECTION, :PREFIX* or :COLLECTION/TENANT",
                "pattern",
                "^[a-z][a-z0-9-]*(:.+)?$"),
            Draft.GRANTS_MAX,
            "grants");

    /** Of a key or token, which needs at least one. */
    static final Type<List<String>> SOME_GRANTS = notEmpty(GRANTS);

    private static final Type<List<String>> MEMBERS =
        texts(Types.STRING.schema(), Draft.MEMBERS_MAX, "names");
    private static final Type<List<String>> PERMISSIONS =
        notEmpty(
            texts(
                Types.names(Arrays.stream(Permission.values()).map(Permission::text).toList()),
                PERMISSIONS_MAX,
                "permissions"));
    private static final Type<String> READ_FILTER =
        Type.of(
                Schemas.of("type", "object"),
                (in, bodies) -> new String(in.rawObject(), StandardCharsets.UTF_8))
            .inMessages(String.class, (json, checks, path) -> json);
    private static final Type<Identity.Kind> KIND =
        Type.ofText(
            Types.names(IdentityService.KINDS),
            (text, checks, path) -> IdentityService.kind(text, path));
    private static final Type<String> PASSWORD =
        Type.of(Schemas.of("type", "string", "format", "password"), (in, bodies) -> password(in))
            .inMessages(String.class, (text, checks, path) -> text);
    private static final Type<String> NEW_PASSWORD =
        PASSWORD.describedAs(
            Schemas.with(
                PASSWORD.schema(),
                "minLength",
                Passwords.CHARS_MIN,
                "maxLength",
                Passwords.CHARS_MAX));
    private static final Type<Long> TTL =
        Types.wholeLong(TokenService.TTL_MIN_S, TokenService.TTL_MAX_S);

    public static final Table<Parts> ROLE =
        new Table<Parts>("RoleRequest")
            .example("{\"permissions\": [\"records.read\", \"collection.read\"]}")
            .field("permissions", PERMISSIONS, (p, v) -> p.permissions = v, "What the role allows")
            .needs("permissions")
            .field(
                "read_filter",
                READ_FILTER,
                (p, v) -> p.readFilter = v,
                "The only records that it may read; values may be $user, $groups and $tenant");

    public static final Table<Parts> IDENTITY =
        new Table<Parts>("IdentityRequest")
            .about("A field that is left out keeps its value")
            .example("{\"kind\": \"group\", \"grants\": [\"read:docs\"]}")
            .field(
                "kind", KIND, (p, v) -> p.kind = Optional.of(v), "Needed for a new user or group")
            .field("grants", GRANTS, (p, v) -> p.grants = Optional.of(v), "What it may do")
            .field(
                "password",
                NEW_PASSWORD,
                (p, v) -> p.password = Optional.of(v),
                "Of a user; setting it ends the user's sessions")
            .field(
                "disabled",
                Types.BOOL,
                (p, v) -> p.disabled = Optional.of(v),
                "Refuses a user or subject, with its keys and tokens")
            .field(
                "members",
                MEMBERS,
                (p, v) -> p.members = Optional.of(v),
                "Of a group: names of users, and subjects")
            .field(
                "owners",
                MEMBERS,
                (p, v) -> p.owners = Optional.of(v),
                "Of a group: the users and subjects that may change its members");

    public static final Table<Parts> PASSWORD_CHANGE =
        new Table<Parts>("PasswordRequest")
            .example("{\"password\": \"a long sentence of your own\"}")
            .field("password", NEW_PASSWORD, (p, v) -> p.password = Optional.of(v), "The new one")
            .needs("password")
            .field(
                "current_password",
                PASSWORD,
                (p, v) -> p.currentPassword = Optional.of(v),
                "Needed in a session of that user");

    public static final Table<Parts> LOGIN =
        new Table<Parts>("LoginRequest")
            .example("{\"name\": \"ana\", \"password\": \"a long sentence of your own\"}")
            .field("name", Types.STRING, (p, v) -> p.name = v, "Of the user")
            .needs("name")
            .field("password", PASSWORD, (p, v) -> p.password = Optional.of(v), "Of the user")
            .needs("password")
            .field(
                "ttl_s",
                TTL.documentedDefault(TokenService.TTL_MAX_S),
                (p, v) -> p.ttlS = Optional.of(v),
                "Seconds until the session ends");

    public static final Table<Parts> CODE =
        new Table<Parts>("CodeRequest")
            .example("{\"code\": \"vc_0123456789abcdef_...\"}")
            .field(
                "code",
                Types.STRING,
                (p, v) -> p.password = Optional.of(v),
                "From `POST /v1/codes`; it is valid once")
            .needs("code");

    public static final Table<Parts> TOKEN =
        new Table<Parts>("TokenRequest")
            .example("{\"grants\": [\"search:docs\"], \"ttl_s\": 600}")
            .field(
                "name",
                Types.STRING.describedAs(Schemas.text(Draft.NAME_CHARS_MAX)),
                (p, v) -> p.name = v,
                "Tells people what the token is for")
            .field(
                "grants",
                SOME_GRANTS,
                (p, v) -> p.grants = Optional.of(v),
                "What it may do; all that the caller may, unless given")
            .field(
                "ttl_s",
                TTL.documentedDefault(TokenService.TTL_DEFAULT_S),
                (p, v) -> p.ttlS = Optional.of(v),
                "Seconds until it ends; never later than the key or session that makes it");

    private static final Table<Parts> NAMED_ROLE =
        named("DocumentRole").take(ROLE, p -> p).needs("permissions");
    private static final Table<Parts> NAMED_IDENTITY =
        named("DocumentIdentity")
            .field(
                "kind",
                KIND.describedAs(Types.names(List.of("user", "subject"))),
                (p, v) -> p.kind = Optional.of(v),
                "Unless given, subject for ISSUER:SUBJECT and else user")
            .take(IDENTITY, p -> p, "grants", "disabled");
    private static final Table<Parts> NAMED_GROUP =
        named("DocumentGroup").take(IDENTITY, p -> p, "grants", "members", "owners");

    public static final Table<Parts> DOCUMENT =
        new Table<Parts>("AccessDocument")
            .about("All custom roles and identities of one owner; what it does not list is deleted")
            .example("{\"groups\": [{\"name\": \"readers\", \"grants\": [\"read:docs\"]}]}")
            .field(
                "roles",
                entries(NAMED_ROLE, Draft.ROLES_MAX, Parts::new),
                (p, v) -> p.roles = v.stream().map(Parts::role).toList(),
                "Custom roles")
            .field(
                "identities",
                entries(NAMED_IDENTITY, Draft.IDENTITIES_MAX, Parts::identityOfMessage),
                (p, v) -> p.identities = v.stream().map(Parts::identity).toList(),
                "Users, without their passwords, and subjects of issuers")
            .field(
                "groups",
                entries(NAMED_GROUP, Draft.IDENTITIES_MAX, Parts::groupOfMessage),
                (p, v) -> p.groups = v.stream().map(Parts::identity).toList(),
                "Groups, also those of issuers");

    private String name = "";
    private List<String> permissions = List.of();
    private String readFilter = "";
    private Optional<Identity.Kind> kind = Optional.empty();
    private Optional<List<String>> grants = Optional.empty();
    private Optional<List<String>> members = Optional.empty();
    private Optional<List<String>> owners = Optional.empty();
    private Optional<Boolean> disabled = Optional.empty();
    private Optional<String> password = Optional.empty();
    private Optional<String> currentPassword = Optional.empty();
    private Optional<Long> ttlS = Optional.empty();
    private List<RoleSpec> roles = List.of();
    private List<IdentitySpec> identities = List.of();
    private List<IdentitySpec> groups = List.of();

    private static Table<Parts> named(String schema) {
      return new Table<Parts>(schema)
          .field("name", Types.STRING, (p, v) -> p.name = v, "Its name")
          .needs("name");
    }

    private static Type<List<Parts>> entries(
        Table<Parts> table, int most, Supplier<Parts> ofMessage) {
      return list(Schemas.ref(table), most, "entries", (in, b) -> table.read(in, b, new Parts()))
          .inMessages(
              List.class,
              (all, checks, path) -> MessageFields.readAll(table, all, checks, path, ofMessage));
    }

    /** In a document's message an empty field counts as given, also for the digest of a retry. */
    private static Parts identityOfMessage() {
      var parts = new Parts();
      parts.grants = Optional.of(List.of());
      parts.disabled = Optional.of(false);
      return parts;
    }

    private static Parts groupOfMessage() {
      var parts = new Parts();
      parts.grants = parts.members = parts.owners = Optional.of(List.of());
      return parts;
    }

    private static Type<List<String>> texts(Map<String, Object> items, int most, String noun) {
      return list(items, most, noun, (in, bodies) -> in.text())
          .inMessages(List.class, (all, checks, path) -> texts(all));
    }

    private static List<String> texts(List<?> ofMessage) {
      return ofMessage.stream().map(String.class::cast).toList();
    }

    /** The service that takes the list refuses an empty one. */
    private static Type<List<String>> notEmpty(Type<List<String>> list) {
      return list.describedAs(Schemas.with(list.schema(), "minItems", 1));
    }

    private static String password(JsonIn in) {
      if (!in.isText()) {
        // The usual error would repeat a number.
        throw in.error(ErrorCode.INVALID_ARGUMENT, "a string is required");
      }
      return in.text();
    }

    public String name() {
      return name;
    }

    public Optional<List<String>> grants() {
      return grants;
    }

    public Optional<String> password() {
      return password;
    }

    public Optional<String> currentPassword() {
      return currentPassword;
    }

    public Optional<Long> ttlS() {
      return ttlS;
    }

    private Document document() {
      return new Document(roles, identities, groups);
    }

    private RoleSpec role() {
      return new RoleSpec(name, permissions, readFilter);
    }

    public IdentitySpec identity() {
      return new IdentitySpec(name, kind, grants, members, owners, disabled);
    }
  }

  private static <T> Type<List<T>> list(
      Map<String, Object> items, int most, String noun, Type.Reader<T> element) {
    return Type.of(
        Schemas.of("type", "array", "items", items, "maxItems", most),
        (in, bodies) -> {
          String path = in.path();
          var all = new ArrayList<T>();
          in.array();
          while (in.element()) {
            all.add(element.read(in, bodies));
            if (all.size() > most) {
              throw Checks.invalid("at most " + most + " " + noun, path);
            }
          }
          return all;
        });
  }

  /** The name of an identity, which is never empty. */
  static String name(JsonIn in) {
    if (in.text().isEmpty()) {
      throw in.error(ErrorCode.INVALID_ARGUMENT, "a name is needed, or null for none");
    }
    return in.text();
  }

  public RoleSpec role(String name, byte[] body) {
    return bodies.read(body, Parts.ROLE, withName(name)).role();
  }

  public Parts identity(String name, byte[] body) {
    return readSecret(body, Parts.IDENTITY, withName(name));
  }

  public Parts passwordChange(byte[] body) {
    return readSecret(body, Parts.PASSWORD_CHANGE, new Parts());
  }

  public Parts login(byte[] body) {
    return readSecret(body, Parts.LOGIN, new Parts());
  }

  public String code(byte[] body) {
    return readSecret(body, Parts.CODE, new Parts()).password.orElseThrow();
  }

  /** The body may be missing. */
  public Parts token(byte[] body) {
    return body.length == 0 ? new Parts() : bodies.read(body, Parts.TOKEN, new Parts());
  }

  public Document document(byte[] body) {
    return bodies.read(body, Parts.DOCUMENT, new Parts()).document();
  }

  public static RoleSpec role(CustomRole request, Checks checks) {
    return MessageFields.read(Parts.NAMED_ROLE, request, checks, "", new Parts()).role();
  }

  public static Parts identity(PutIdentityRequest request, Checks checks) {
    return MessageFields.read(Parts.IDENTITY, request, checks, "", withName(request.getName()));
  }

  public static Parts passwordChange(SetPasswordRequest request, Checks checks) {
    return MessageFields.read(Parts.PASSWORD_CHANGE, request, checks, "", new Parts());
  }

  public static Parts login(LoginRequest request, Checks checks) {
    LoginLimit.check(request.getSerializedSize());
    return MessageFields.read(Parts.LOGIN, request, checks, "", new Parts());
  }

  public static Parts token(CreateTokenRequest request, Checks checks) {
    return MessageFields.read(Parts.TOKEN, request, checks, "", new Parts());
  }

  public static Document document(ApplyAccessRequest request, Checks checks) {
    if (!request.hasDocument()) {
      throw Checks.invalid("a document is needed; an empty one deletes all", "document");
    }
    return MessageFields.read(Parts.DOCUMENT, request.getDocument(), checks, "", new Parts())
        .document();
  }

  private static Parts withName(String name) {
    var parts = new Parts();
    parts.name = name;
    return parts;
  }

  /** The parser's own message quotes the text that it stopped at, which may be a password. */
  private Parts readSecret(byte[] body, Table<Parts> table, Parts parts) {
    try {
      return bodies.read(body, table, parts);
    } catch (VecraftException e) {
      if (e.code() == ErrorCode.MALFORMED_JSON) {
        throw new VecraftException(
            e.code(), "the body is not valid JSON; check the quotes and backslashes of its texts");
      }
      throw e;
    }
  }
}
