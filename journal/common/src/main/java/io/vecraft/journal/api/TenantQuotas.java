package io.vecraft.journal.api;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.TenantQuota;
import java.util.TreeMap;

/** The quotas in the definition of a collection with tenancy. */
public final class TenantQuotas {
  public static final String FIELD = "tenant_quotas";

  /** The name of the entry for each tenant that has none. */
  public static final String OTHERS = "*";

  /** A thousand tenants, and {@link #OTHERS}. */
  public static final int ENTRIES_MAX = 1_001;

  /** In a request, this removes the entry of its name. It is never stored. */
  public static final TenantQuota REMOVED = TenantQuota.newBuilder().setRecords(-1).build();

  private TenantQuotas() {}

  /** The quota of a tenant; a limit of 0 is none. */
  public static TenantQuota of(CollectionDefinition definition, String tenant) {
    return definition.getTenantQuotasOrDefault(
        tenant, definition.getTenantQuotasOrDefault(OTHERS, TenantQuota.getDefaultInstance()));
  }

  /** Checks the entries, and brings them into their stored form. */
  public static void complete(CollectionDefinition.Builder definition) {
    var entries = new TreeMap<>(definition.getTenantQuotasMap());
    entries.values().removeIf(REMOVED::equals);
    if (!entries.isEmpty() && !definition.getTenancy()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "quotas need a collection that was created with tenancy",
          FIELD);
    }
    if (entries.size() > ENTRIES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "the collection would have %d quotas, allowed are %d"
              .formatted(entries.size(), ENTRIES_MAX),
          FIELD);
    }
    for (String name : entries.keySet()) {
      if (!name.equals(OTHERS)) {
        Tenants.check(name, FIELD + "." + name);
      }
    }
    definition.clearTenantQuotas().putAllTenantQuotas(entries);
  }

  /** Whether the entries of a request are as they are stored; what it omits matches. */
  public static boolean match(CollectionDefinition given, CollectionDefinition present) {
    return given.getTenantQuotasMap().entrySet().stream()
        .allMatch(e -> present.getTenantQuotasOrDefault(e.getKey(), REMOVED).equals(e.getValue()));
  }
}
