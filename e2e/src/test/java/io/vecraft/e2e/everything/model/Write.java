package io.vecraft.e2e.everything.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A request that writes, with its final answer.
 *
 * @param feature that sent it
 * @param tenant empty without tenancy
 * @param changes in the order of the answer's results; no two have the same kind and id
 * @param filter of a write by filter, whose only change has no id
 * @param floor the newest timestamp that any client knew when the request was first sent
 * @param tables what each name may have stood for until the answer came
 */
public record Write(
    String feature,
    String requestId,
    String tenant,
    List<Change> changes,
    Optional<Predicate<JsonNode>> filter,
    long floor,
    Map<String, Set<Optional<Table>>> tables,
    Rest.Reply reply) {

  /**
   * Whether its names kept their meaning. Otherwise the answer may be about any of the tables, and
   * only what reads see of the write is checked.
   */
  public boolean isCertain() {
    return tables.values().stream()
        .allMatch(one -> one.size() == 1 && !one.contains(Optional.empty()));
  }

  /** The results of single records, however the route wraps them. */
  public List<JsonNode> results() {
    return reply.body().findParents("id");
  }

  /** The same request with an answer. */
  public Write answered(Map<String, Set<Optional<Table>>> reached, Rest.Reply answer) {
    return new Write(feature, requestId, tenant, changes, filter, floor, reached, answer);
  }

  /** The definition of one of the tables that it may have reached. */
  JsonNode definition(long table) {
    return tables.values().stream()
        .flatMap(Set::stream)
        .flatMap(Optional::stream)
        .filter(t -> t.id() == table)
        .findFirst()
        .orElseThrow()
        .definition();
  }

  boolean mayReach(Change change, long table) {
    return tables.get(change.name()).stream()
        .flatMap(Optional::stream)
        .anyMatch(t -> t.id() == table);
  }

  @Override
  public String toString() {
    return "write %s of %s, tenant '%s', to %s: %s, answered %s"
        .formatted(requestId, feature, tenant, tables, changes, reply.body());
  }
}
