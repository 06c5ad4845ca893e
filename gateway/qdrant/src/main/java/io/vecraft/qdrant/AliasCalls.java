package io.vecraft.qdrant;

import io.qdrant.client.grpc.Collections.AliasDescription;
import io.qdrant.client.grpc.Collections.AliasOperations;
import io.qdrant.client.grpc.Collections.ChangeAliases;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.admin.AliasService;
import io.vecraft.edge.admin.AliasService.Action;
import io.vecraft.edge.call.Checks;
import io.vecraft.proto.journal.CollectionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls about aliases. */
public final class AliasCalls {
  private final Database database;

  AliasCalls(Database database) {
    this.database = database;
  }

  private AliasService service() {
    return database.services().admin().collections().aliases();
  }

  /** Those of the collections that the caller may read. */
  public List<AliasDescription> list(QdrantCall call) {
    return service().list(call.call()).entrySet().stream()
        .map(alias ->
            AliasDescription.newBuilder()
                .setAliasName(alias.getKey())
                .setCollectionName(alias.getValue())
                .build())
        .toList();
  }

  public List<AliasDescription> of(QdrantCall call, String collection) {
    String name = database.name(collection);
    return list(call).stream().filter(alias -> alias.getCollectionName().equals(name)).toList();
  }

  /** Applies all actions or none. */
  public boolean change(QdrantCall call, ChangeAliases request) {
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    List<AliasOperations> given = request.getActionsList();
    if (!given.isEmpty()) {
      AliasService.checkCount(given.size());
    }
    call.call()
        .permit()
        .checkEach(given.stream().flatMap(AliasCalls::names).map(database::name).toList());
    var collections = new HashMap<String, String>();
    for (CollectionState state : database.services().newestCatalog().collections()) {
      state.getAliasesList().forEach(a -> collections.put(a, state.getDefinition().getName()));
    }
    var actions = new ArrayList<Action>();
    given.forEach(operation -> translate(operation, collections, actions));
    if (!actions.isEmpty()) {
      database.changedCatalog(call, service().change(call.call(), actions));
    }
    return true;
  }

  private static Stream<String> names(AliasOperations operation) {
    return switch (operation.getActionCase()) {
      case CREATE_ALIAS ->
          Stream.of(
              operation.getCreateAlias().getAliasName(),
              operation.getCreateAlias().getCollectionName());
      case RENAME_ALIAS ->
          Stream.of(
              operation.getRenameAlias().getOldAliasName(),
              operation.getRenameAlias().getNewAliasName());
      case DELETE_ALIAS -> Stream.of(operation.getDeleteAlias().getAliasName());
      case ACTION_NOT_SET -> throw Checks.invalid("an action is empty", "actions");
    };
  }

  /**
   * Adds the engine's actions for one of Qdrant's.
   *
   * @param collections by alias, after the earlier actions
   */
  private static void translate(
      AliasOperations operation, Map<String, String> collections, List<Action> actions) {
    List<String> names = names(operation).toList();
    if (operation.hasCreateAlias()) {
      set(names.getFirst(), names.getLast(), collections, actions);
      return;
    }
    String collection = collections.remove(names.getFirst());
    if (collection != null) {
      actions.add(new Action(Optional.empty(), Optional.empty(), Optional.of(names.getFirst())));
    }
    if (!operation.hasRenameAlias()) {
      return;
    }
    if (collection == null) {
      throw new VecraftException(
          ErrorCode.NOT_FOUND, "Alias %s does not exist!".formatted(names.getFirst()));
    }
    set(names.getLast(), collection, collections, actions);
  }

  private static void set(
      String alias, String collection, Map<String, String> collections, List<Action> actions) {
    collections.put(alias, collection);
    actions.add(new Action(Optional.of(alias), Optional.of(collection), Optional.empty()));
  }
}
