package io.vecraft.client;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A page of the tenants of a collection.
 *
 * @param records by tenant, in the server's order
 * @param cursor of the next page; empty after the last one
 */
record TenantPage(Map<String, Long> records, String cursor) {
  /** The call that reads the page after a cursor, or the first one. */
  static Call<TenantPage> after(String cursor, String collectionPath) {
    RestRequest first = RestRequest.of("GET", collectionPath + "/tenants").query("limit", "1000");
    return Call.of(
        Call.Kind.OWN_READ,
        cursor.isEmpty() ? first : first.query("cursor", cursor),
        TenantPage::of);
  }

  private static TenantPage of(Answer answer) {
    Map<String, Long> records = new LinkedHashMap<>();
    answer
        .body()
        .required("tenants")
        .forEach(one -> records.put(Answer.text(one, "name"), one.path("records").asLong()));
    return new TenantPage(records, answer.body().path("cursor").asText(""));
  }
}
