package io.vecraft.e2e.everything;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.model.Change;
import java.util.List;
import java.util.Set;

/**
 * A feature of data: how it shows in definitions, records and requests, and what its answers must
 * be. A seed that draws it creates one instance, which all clients share.
 */
public interface Feature {
  /** Sends a request that is typical of the feature. */
  void use(Client client);

  /** What the model must have confirmed of its requests: {@code read}, or outcomes of writes. */
  default Set<String> evidence() {
    return Set.of(name() + " read");
  }

  /** The features that a seed with this one must have too. */
  default Set<Class<? extends Feature>> needs() {
    return Set.of();
  }

  /** Adds its part to the definition of a new collection. */
  default void define(ObjectNode definition, Dice dice) {}

  /** Follows the creation of a collection. */
  default void created(Database database, String name) {}

  /** Adds its part to a record. */
  default void fill(ObjectNode record, Client client) {}

  /** May add to a change of any feature, such as a condition. */
  default void amend(Change change, Client client) {}

  /** May change the moment that a read of any feature asks for. */
  default Moment moment(Moment chosen, Client client) {
    return chosen;
  }

  /** Random filters, which the reads and writes of all features use. */
  default List<Filter> filters(Client client) {
    return List.of();
  }

  /** The tenants that requests must name. The first is a small part of its shard. */
  default List<String> tenants() {
    return List.of();
  }

  /** Maintenance that exists only with this feature. */
  default List<Maintenance> maintenance() {
    return List.of();
  }

  /** Whether the server may delete a record by itself at a timestamp. */
  default boolean mayExpire(JsonNode record, long stamp) {
    return false;
  }

  /** Does what an operator has to do after a restore. */
  default void restored(Database database) {}

  /** Checks the end state, after the other clients have stopped. */
  default void finish(Client client) {}

  default String name() {
    return getClass().getSimpleName();
  }
}
