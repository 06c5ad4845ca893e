package io.vecraft.edge.body;

import io.vecraft.edge.auth.Grant;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Keys that are to be made. */
public final class KeyBody {
  private static final int NAME_CHARS = 128;
  private static final int MOST_GRANTS = 256;

  private final Bodies bodies;

  public KeyBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** A key that is to be made. */
  public record Key(String name, List<String> grants) {}

  /** The fields, and their values while they are read. */
  static final class Parts {
    private static final Map<String, Object> GRANT =
        Schemas.with(
            Types.STRING.schema(),
            "description",
            "read, write or admin, each alone or followed by :COLLECTION",
            "pattern",
            "^(read|write|admin)(:.+)?$");
    private static final Type<List<String>> GRANTS =
        Type.of(Schemas.list(GRANT, MOST_GRANTS), (in, bodies) -> grants(in));

    static final Table<Parts> TABLE =
        new Table<Parts>("KeyRequest")
            .example("{\"name\": \"reader of docs\", \"grants\": [\"read:docs\"]}")
            .field(
                "name",
                Types.STRING.describedAs(Schemas.text(NAME_CHARS)),
                (p, v) -> p.name = v,
                "Tells people what the key is for")
            .needsByLaterCheck("name")
            .field(
                "grants",
                GRANTS,
                (p, v) -> p.grants = v,
                "Each is read, write or admin, alone or followed by :COLLECTION")
            .needsByLaterCheck("grants");

    private String name = "";
    private List<String> grants = List.of();
  }

  public Key read(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    return checked(new Key(p.name, p.grants), bodies.checks());
  }

  private static List<String> grants(JsonIn in) {
    var grants = new ArrayList<String>();
    in.array();
    while (in.element()) {
      grants.add(in.text());
      if (grants.size() > MOST_GRANTS) {
        throw Checks.invalid("at most " + MOST_GRANTS + " grants", "grants");
      }
    }
    return grants;
  }

  /** The same rules for a key that came otherwise. */
  public static Key checked(Key key, Checks checks) {
    if (key.name().isBlank() || key.name().length() > NAME_CHARS) {
      throw Checks.invalid("a name of 1 to " + NAME_CHARS + " characters is needed", "name");
    }
    if (key.grants().isEmpty()) {
      throw Checks.invalid("at least one grant is needed", "grants");
    }
    List<Grant> grants = Grant.parse(key.grants());
    for (int i = 0; i < grants.size(); i++) {
      if (!grants.get(i).isOfFirstLevel()) {
        throw Checks.invalid(
            "a grant is read, write or admin, each alone or followed by :COLLECTION",
            "grants[" + i + "]");
      }
    }
    return key;
  }
}
