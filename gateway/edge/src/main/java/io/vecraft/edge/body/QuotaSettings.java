package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.proto.journal.TenantQuota;
import java.util.Map;

/** The quotas of tenants in a collection's definition. */
public final class QuotaSettings {
  /** Numbers up to this one are exact in every reader of JSON. */
  private static final long SIZE_MAX = 1_000_000_000_000_000L;

  public static final Table<TenantQuota.Builder> QUOTA =
      new Table<TenantQuota.Builder>("TenantQuota")
          .about("What it omits has no limit")
          .field(
              "records",
              Types.wholeLong(1, SIZE_MAX),
              TenantQuota.Builder::setRecords,
              "Records of the tenant")
          .field(
              "bytes",
              Types.wholeLong(1, SIZE_MAX),
              TenantQuota.Builder::setBytes,
              "Bytes of their ids, metadata and vectors")
          .field(
              "requests_per_second",
              Types.whole(1, 1_000_000),
              TenantQuota.Builder::setRequestsPerSecond,
              "Calls for its records, at each gateway");

  static final Type<Map<String, TenantQuota>> QUOTAS =
      Type.of(
              Shapes.byName(
                  Shapes.anyForm(Schemas.ref(QUOTA), Schemas.of("type", "null")),
                  TenantQuotas.ENTRIES_MAX),
              (in, bodies) ->
                  SearchSettings.entries(in, bodies, TenantQuotas.ENTRIES_MAX, QuotaSettings::read))
          .inMessages(Map.class, QuotaSettings::ofMessages)
          .named("TenantQuotas");

  private QuotaSettings() {}

  private static TenantQuota read(JsonIn in, Bodies bodies) {
    return in.isNull()
        ? TenantQuotas.REMOVED
        : QUOTA.read(in, bodies, TenantQuota.newBuilder()).build();
  }

  private static Map<String, TenantQuota> ofMessages(Map<?, ?> given, Checks checks, String path) {
    return SearchSettings.entries(
        given,
        path,
        (one, at) -> MessageFields.read(QUOTA, one, checks, at, TenantQuota.newBuilder()).build());
  }
}
