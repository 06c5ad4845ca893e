package io.vecraft.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Up to 1,000 operations on one collection, which are applied in order: each sees the effects of
 * those before it. Unlike a {@link Transaction} it is not atomic.
 *
 * <pre>{@code
 * client.write("books", new WriteBatch()
 *     .upsert(List.of(Upsert.of("dune", vector)))
 *     .patchMatching(Filter.eq("shelf", 3), Patch.withoutId().set("moved", true))
 *     .delete(List.of("emma")));
 * }</pre>
 *
 * <p>An object of this class is for use by one thread at a time.
 */
public final class WriteBatch {
  private final List<Map<String, @Nullable Object>> operations = new ArrayList<>();

  /** An empty batch. */
  public WriteBatch() {}

  /** Writes records. */
  public WriteBatch upsert(List<Upsert> records) {
    return add(Map.of("upsert", bodies(records)));
  }

  /** Writes records; one that exists is replaced only if it matches. */
  public WriteBatch upsert(List<Upsert> records, Filter ifMatches) {
    return add(Map.of("upsert", bodies(records), "if_matches", ifMatches));
  }

  /** Changes records. */
  public WriteBatch patch(List<Patch> patches) {
    return add(Map.of("patch", changes(patches)));
  }

  /** Changes those of the records that match. */
  public WriteBatch patch(List<Patch> patches, Filter ifMatches) {
    return add(Map.of("patch", changes(patches), "if_matches", ifMatches));
  }

  /** Deletes records; one that does not exist is no error. */
  public WriteBatch delete(List<String> ids) {
    return add(Map.of("delete", ids.stream().map(id -> Map.of("id", id(id, "delete"))).toList()));
  }

  /** Deletes a record if it has this version. */
  public WriteBatch delete(String id, long ifVersion) {
    Map<String, String> item =
        Map.of("id", id(id, "delete"), "if_version", Long.toString(ifVersion));
    return add(Map.of("delete", List.of(item)));
  }

  /**
   * Changes all records that match.
   *
   * @param patch from {@link Patch#withoutId}; it can remove vectors, but not set them
   */
  public WriteBatch patchMatching(Filter filter, Patch patch) {
    if (!patch.id().isEmpty() || patch.parameters().containsKey("if_version")) {
      throw Failure.invalid(
          place("patch_matching"),
          "a patch by filter has no id and no version: use Patch.withoutId()");
    }
    return add(Map.of("patch_matching", Fields.with(patch.parameters(), "filters", filter)));
  }

  /** Deletes all records that match. */
  public WriteBatch deleteMatching(Filter filter) {
    return add(Map.of("delete_matching", filter));
  }

  private List<Map<String, @Nullable Object>> bodies(List<Upsert> records) {
    records.forEach(record -> id(record.id(), "upsert"));
    return records.stream().map(Upsert::body).toList();
  }

  private List<Map<String, @Nullable Object>> changes(List<Patch> patches) {
    return patches.stream()
        .map(patch -> Transaction.withId(id(patch.id(), "patch"), patch.parameters()))
        .toList();
  }

  private String id(String id, String kind) {
    return Checks.recordId(id, place(kind));
  }

  private String place(String kind) {
    return "operations[" + operations.size() + "]." + kind;
  }

  private WriteBatch add(Map<String, ?> operation) {
    operations.add(Fields.copy(operation));
    return this;
  }

  List<Map<String, @Nullable Object>> operations() {
    return List.copyOf(operations);
  }
}
