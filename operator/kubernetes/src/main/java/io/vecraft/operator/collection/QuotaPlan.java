package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.crd.collection.CollectionSpec;
import java.util.Map;
import java.util.TreeMap;

/** The part of {@link CollectionPlan} about the quotas of tenants. */
final class QuotaPlan {
  private static final String FIELD = "tenant_quotas";

  private QuotaPlan() {}

  /**
   * Adds what differs to the body of a creation or a change.
   *
   * @param is the gateway's description; missing for a new collection
   */
  static void addDifferences(CollectionSpec spec, JsonNode is, ObjectNode body) {
    new TreeMap<>(spec.tenantQuotas())
        .forEach((tenant, quota) -> {
          ObjectNode wanted =
              body.objectNode()
                  .put("records", quota.records())
                  .put("bytes", quota.bytes())
                  .put("requests_per_second", quota.requestsPerSecond());
          JsonNode has = is.path(FIELD).path(tenant);
          if (has.isMissingNode()
              || wanted
                  .propertyStream()
                  .anyMatch(
                      limit -> limit.getValue().asLong() != has.path(limit.getKey()).asLong())) {
            body.withObjectProperty(FIELD).set(tenant, wanted.removeNulls());
          }
        });
    is.path(FIELD)
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(tenant -> !spec.tenantQuotas().containsKey(tenant))
        .forEach(tenant -> body.withObjectProperty(FIELD).putNull(tenant));
  }
}
