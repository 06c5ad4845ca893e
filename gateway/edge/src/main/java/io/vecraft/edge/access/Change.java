package io.vecraft.edge.access;

import io.vecraft.proto.journal.Operation;
import java.util.List;
import java.util.Map;

/**
 * What happens to one role, identity or key.
 *
 * @param action create, update or delete
 * @param kind role, user, subject, group or key
 * @param name or the id of a key
 * @param fields the new values of what differs, by field; never a secret or its hash
 * @param operations that make the change
 */
public record Change(
    String action,
    String kind,
    String name,
    Map<String, String> fields,
    List<Operation> operations) {
  @Override
  public String toString() {
    return action + " " + kind + " " + name;
  }
}
