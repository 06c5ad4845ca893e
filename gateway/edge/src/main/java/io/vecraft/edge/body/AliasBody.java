package io.vecraft.edge.body;

import com.google.protobuf.Message;
import io.vecraft.edge.admin.AliasService;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Changes of aliases. */
public final class AliasBody {
  private final Bodies bodies;

  public AliasBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    private static final Type<String> NAME = Types.STRING.describedAs(Types.COLLECTION.schema());

    static final Table<Parts> ACTION =
        new Table<Parts>("AliasAction")
            .about("Either set and collection, or remove")
            .oneOf("set", "remove")
            .rule("dependentRequired", "{\"set\": [\"collection\"], \"collection\": [\"set\"]}")
            .field("set", NAME, (p, v) -> p.set = Optional.of(v), "The alias to create or move")
            .field(
                "collection", NAME, (p, v) -> p.collection = Optional.of(v), "What it stands for")
            .field("remove", NAME, (p, v) -> p.remove = Optional.of(v), "The alias to remove");

    public static final Table<Parts> TABLE =
        new Table<Parts>("ChangeAliasesRequest")
            .example("{\"actions\": [{\"set\": \"live\", \"collection\": \"docs\"}]}")
            .field(
                "actions",
                Type.of(
                        Schemas.list(Schemas.ref(ACTION), AliasService.ACTIONS_MAX),
                        AliasBody::actions)
                    .inMessages(List.class, AliasBody::actionsOfMessage),
                (p, v) -> p.actions = v,
                "Applied in order, all or none")
            .needs("actions");

    private Optional<String> set = Optional.empty();
    private Optional<String> collection = Optional.empty();
    private Optional<String> remove = Optional.empty();
    private List<AliasService.Action> actions = List.of();

    private AliasService.Action action() {
      return new AliasService.Action(set, collection, remove);
    }
  }

  /** Reads a request; {@link AliasService} checks its actions. */
  public List<AliasService.Action> read(byte[] body) {
    return bodies.read(body, Parts.TABLE, new Parts()).actions;
  }

  public static List<AliasService.Action> read(Message request, Checks checks) {
    return MessageFields.read(Parts.TABLE, request, checks, "", new Parts()).actions;
  }

  private static List<AliasService.Action> actionsOfMessage(
      List<?> all, Checks checks, String path) {
    return MessageFields.readAll(Parts.ACTION, all, checks, path, Parts::new).stream()
        .map(Parts::action)
        .toList();
  }

  private static List<AliasService.Action> actions(JsonIn in, Bodies bodies) {
    var actions = new ArrayList<AliasService.Action>();
    in.array();
    while (in.element()) {
      actions.add(Parts.ACTION.read(in, bodies, new Parts()).action());
      AliasService.checkCount(actions.size());
    }
    return actions;
  }
}
