package io.vecraft.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Up to 1,000 writes to any collections, which are applied at one instant or not at all.
 *
 * <pre>{@code
 * client.transact(new Transaction()
 *     .upsert("books", Upsert.of("dune", vector).ifAbsent())
 *     .patch("shelves", Patch.of("s1").set("full", true))
 *     .delete("wishes", "dune"));
 * }</pre>
 *
 * <p>An object of this class is for use by one thread at a time.
 */
public final class Transaction {
  private final List<Map<String, Object>> operations = new ArrayList<>();

  /** An empty transaction. */
  public Transaction() {}

  /** Writes a record. */
  public Transaction upsert(String collection, Upsert record) {
    return add(collection, "upsert", record.id(), record.body());
  }

  /** Changes the metadata of a record that must exist. */
  public Transaction patch(String collection, Patch patch) {
    return add(collection, "patch", patch.id(), withId(patch.id(), patch.parameters()));
  }

  /** Deletes a record; one that does not exist is no error. */
  public Transaction delete(String collection, String id) {
    return add(collection, "delete", id, Map.of("id", id));
  }

  /** Deletes a record that must have this version. */
  public Transaction delete(String collection, String id, long ifVersion) {
    return add(collection, "delete", id, Map.of("id", id, "if_version", Long.toString(ifVersion)));
  }

  private Transaction add(String collection, String kind, String id, Map<String, ?> body) {
    Checks.recordId(id, "operations[" + operations.size() + "]." + kind + ".id");
    Map<String, Object> operation = new LinkedHashMap<>();
    operation.put("collection", Checks.collection(collection));
    operation.put(kind, body);
    operations.add(operation);
    return this;
  }

  static Map<String, @Nullable Object> withId(String id, Map<String, @Nullable Object> parameters) {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    body.put("id", id);
    body.putAll(parameters);
    return body;
  }

  List<Map<String, Object>> operations() {
    return List.copyOf(operations);
  }
}
