package io.vecraft.qdrant.rest;

import io.vecraft.edge.Face;
import io.vecraft.edge.rest.RestService;
import io.vecraft.edge.rest.Route;
import io.vecraft.edge.service.Services;
import io.vecraft.qdrant.Qdrant;
import java.util.ArrayList;

/** Puts Qdrant's REST API together. */
public final class QdrantRest {
  private QdrantRest() {}

  /**
   * The service of all routes.
   *
   * @param smallNumbers see {@link Versions}
   */
  public static RestService build(Qdrant qdrant, Face.Context context, boolean smallNumbers) {
    Services services = context.services();
    var envelopes = new Envelopes(services);
    var versions = new Versions(smallNumbers);
    var routes = new ArrayList<Route>();
    routes.addAll(new CollectionRoutes(qdrant, envelopes, versions).routes());
    routes.addAll(new WriteRoutes(qdrant.writes(), envelopes, versions).routes());
    routes.addAll(new ReadRoutes(qdrant, envelopes, new PointJson(versions)).routes());
    routes.addAll(new ServiceRoutes(qdrant, services, envelopes).routes());
    routes.addAll(RefusedRoutes.routes());
    return new RestService(
        routes, new QdrantDialect(services.checks().limits()), services, context.blocking());
  }
}
