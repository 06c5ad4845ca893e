package io.vecraft.edge.rest;

import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.RecordBody;
import io.vecraft.edge.body.SearchBody;
import io.vecraft.edge.body.SearchManyBody;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.operation.DeclaredOperations;
import io.vecraft.edge.service.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Puts the REST interface together. */
public final class RestInterface {
  private RestInterface() {}

  /**
   * The service of all routes.
   *
   * @param blocking a thread for each call that may block
   * @param closing whether the server wants to stop, so that streams end
   */
  public static RestService build(Services services, Executor blocking, BooleanSupplier closing) {
    var bodies = new Bodies(services.checks());
    var writers = new Writers(services.common().tokens());
    var tails =
        new TailStream(blocking, closing, services.checks().limits().get(Limit.TAIL_STALL_MS));
    var routes = new ArrayList<Route>();
    routes.addAll(
        new SearchRoutes(
                new SearchBody(bodies), services.records().searches(), services.checks(), writers)
            .routes());
    routes.addAll(new SearchManyRoutes(new SearchManyBody(bodies), services, writers).routes());
    routes.addAll(new QueryRoutes(bodies, services, writers).routes());
    routes.addAll(
        new UpsertRoutes(
                new RecordBody(bodies), services.records().writes(), services.checks(), writers)
            .routes());

    routes.add(
        new JournalTailRoute(services.lineage().journals(), tails, services.checks()).route());

    routes.addAll(new AuditRoutes(services, tails).routes());

    routes.addAll(new SystemRoutes(services.health(), services.metrics()).routes());
    var declared = new DeclaredRoutes(services, bodies, new OperationIds(routes));
    DeclaredOperations.ALL.forEach(operation -> routes.add(declared.of(operation)));
    return new RestService(
        List.copyOf(routes),
        services.common().calls(),
        services.common().traffic(),
        services.checks().limits(),
        blocking);
  }
}
