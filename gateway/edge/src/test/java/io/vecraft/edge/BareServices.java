package io.vecraft.edge;

import io.vecraft.common.Idleness;
import io.vecraft.common.load.Admission;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.RequestSpans;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.call.Traffic;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.limits.RateLimiter;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.edge.service.AdminServices;
import io.vecraft.edge.service.CallServices;
import io.vecraft.edge.service.LineageServices;
import io.vecraft.edge.service.RecordServices;
import io.vecraft.edge.service.Services;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ClusterState;
import java.util.List;
import java.util.Optional;

/** What an interface needs to accept calls, without an engine. Every caller has all grants. */
public final class BareServices {
  private BareServices() {}

  public static Services create() {
    return create(Admission.ofProcess());
  }

  public static Services create(Admission admission) {
    var limits = Limits.defaults();
    var metrics = new Metrics();
    var tokens = new SessionTokens("00000000-0000-0003-0000-000000000004", 1, List.of());
    Catalog catalog =
        Catalog.restore(
            new Partitions(1), 1, 1, List.of(), List.of(), ClusterState.getDefaultInstance());
    var keys = new Authenticator(() -> catalog, Optional::empty, false);
    return new Services(
        new CallServices(
            new CallFactory(limits, keys, new RateLimiter(limits), tokens),
            new Traffic(
                metrics,
                new InFlight(limits, Idleness.inCluster(), admission),
                new RequestSpans(Tracing.none())),
            new Checks(limits),
            tokens),
        new RecordServices(null, null, null, null),
        new AdminServices(null, null, null, null, null, null),
        new LineageServices(null, null),
        null,
        new Health(List.of()),
        metrics,
        () -> catalog);
  }
}
