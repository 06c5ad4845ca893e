package io.vecraft.client;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What is to be erased in a collection. Immutable. */
public final class EraseSpec {

  private final Map<String, Object> fields;
  private final Optional<String> tenant;

  private EraseSpec(Map<String, Object> fields, Optional<String> tenant) {
    this.fields = fields;
    this.tenant = tenant;
  }

  /** These records, also deleted ones. */
  public static EraseSpec ids(Collection<String> ids) {
    return new EraseSpec(
        Map.of("ids", ids.stream().map(id -> Checks.recordId(id, "ids")).distinct().toList()),
        Optional.empty());
  }

  /** The records that match now. */
  public static EraseSpec matching(Filter filter) {
    return new EraseSpec(Map.of("filters", filter), Optional.empty());
  }

  /** All that was written for a tenant. */
  public static EraseSpec tenant(String name) {
    return new EraseSpec(Map.of("scope", "tenant"), Optional.of(Checks.tenant(name)));
  }

  /** The whole collection, which is dropped unless it was before. */
  public static EraseSpec collection() {
    return new EraseSpec(Map.of("scope", "collection"), Optional.empty());
  }

  /** Chooses among the collections that have had the name; by default it is the newest. */
  public EraseSpec collectionId(long id) {
    return with("collection_id", id);
  }

  /** It is kept for ever, so it should have no personal data. */
  public EraseSpec reason(String text) {
    return with("reason", text);
  }

  private EraseSpec with(String field, Object value) {
    Map<String, Object> changed = new LinkedHashMap<>(fields);
    changed.put(field, value);
    return new EraseSpec(changed, tenant);
  }

  /**
   * @param caller the tenant of the calls, whose header would take the place of another
   */
  Call<Erasure> call(String collection, Optional<String> caller) {
    if (tenant.isPresent() && caller.isPresent() && !tenant.equals(caller)) {
      throw Failure.invalid("tenant", "these are the calls of tenant " + caller.get());
    }
    RestRequest request =
        RestRequest.of("POST", Erasure.PATH)
            .json(with("collection", Checks.collection(collection)).fields);
    return Call.of(
        Call.Kind.WRITE,
        tenant.map(request::tenant).orElse(request),
        answer -> Erasure.of(answer.body()));
  }
}
