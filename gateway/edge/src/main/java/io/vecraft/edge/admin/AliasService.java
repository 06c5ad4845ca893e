package io.vecraft.edge.admin;

import com.google.common.collect.Maps;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.proto.journal.AliasAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Aliases, for REST and gRPC alike. Calls block. Safe for concurrent use. */
public final class AliasService {
  /** Actions of one request. */
  public static final int ACTIONS_MAX = 1_000;

  private final CollectionAdmin admin;
  private final Checks checks;

  AliasService(CollectionAdmin admin, Checks checks) {
    this.admin = admin;
    this.checks = checks;
  }

  /** An action as a client sends it; what it does not have is empty. */
  public record Action(
      Optional<String> set, Optional<String> collection, Optional<String> remove) {}

  /** Refuses a number of actions that a request cannot have. */
  public static void checkCount(int actions) {
    if (actions == 0) {
      throw Checks.invalid("at least one action is needed", "actions");
    }
    if (actions > ACTIONS_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED, "a request has at most " + ACTIONS_MAX + " actions", "actions");
    }
  }

  /** Applies all actions or none; returns what the session's next token holds. */
  public long change(Call call, List<Action> actions) {
    checkCount(actions.size());
    var checked = new ArrayList<AliasAction>(actions.size());
    for (Action action : actions) {
      checked.add(checked(action, "actions[" + checked.size() + "]"));
    }
    // An alias takes a name as a new collection does, so that name needs the grant too.
    call.permit()
        .checkEach(
            checked.stream()
                .flatMap(action -> Stream.of(action.getAlias(), action.getCollection()))
                .filter(name -> !name.isEmpty())
                .toList());
    return admin.changeAliases(call.writeContext(), checked);
  }

  private AliasAction checked(Action action, String path) {
    if (action.set().isPresent() == action.remove().isPresent()) {
      throw Checks.invalid("an action has either set or remove", path);
    }
    if (action.set().isPresent() != action.collection().isPresent()) {
      throw Checks.invalid(
          action.set().isPresent() ? "set needs a collection" : "remove takes no collection",
          path + ".collection");
    }
    AliasAction.Builder checked = AliasAction.newBuilder();
    action.set().ifPresent(name -> checked.setAlias(checks.collection(name, path + ".set")));
    action.remove().ifPresent(name -> checked.setAlias(checks.collection(name, path + ".remove")));
    action
        .collection()
        .ifPresent(name -> checked.setCollection(checks.collection(name, path + ".collection")));
    return checked.build();
  }

  /** The aliases of the collections that the caller may read, each with its collection. */
  public SortedMap<String, String> list(Call call) {
    Predicate<String> visible = call.permit().visible();
    return Maps.filterValues(admin.aliases(), visible::test);
  }
}
