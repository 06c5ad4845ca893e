package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AsciiString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.call.Traffic;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.service.Services;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The REST interface: finds the route, makes the call, runs the handler on the right thread, and
 * gives every answer what all answers have.
 */
public final class RestService implements HttpService {
  private static final AsciiString GRPC_STATUS = HttpHeaderNames.of("grpc-status");
  private static final AsciiString GRPC_MESSAGE = HttpHeaderNames.of("grpc-message");

  private static final int UNIMPLEMENTED = 12;

  private final Router router;
  private final Tools tools;

  /** What every request needs. */
  record Tools(
      CallFactory calls, Traffic traffic, Limits limits, Executor blocking, Dialect dialect) {
    VecraftException bodyTooLarge() {
      return new VecraftException(
          ErrorCode.BODY_TOO_LARGE,
          "the body is over the limit of %d bytes (%s)"
              .formatted(limits.get(Limit.BODY_BYTES), Limit.BODY_BYTES.flag()));
    }
  }

  RestService(
      List<Route> routes, CallFactory calls, Traffic traffic, Limits limits, Executor blocking) {
    this(routes, new Tools(calls, traffic, limits, blocking, new ErrorBody()));
  }

  /** The routes of another API, under the same rules as Vecraft's own. */
  public RestService(List<Route> routes, Dialect dialect, Services services, Executor blocking) {
    this(
        routes,
        new Tools(
            services.common().calls(),
            services.common().traffic(),
            services.checks().limits(),
            blocking,
            dialect));
  }

  private RestService(List<Route> routes, Tools tools) {
    this(new Router(routes, tools.dialect()), tools);
  }

  private RestService(Router router, Tools tools) {
    this.router = router;
    this.tools = tools;
  }

  /** The same routes with another form of errors. */
  public RestService with(Dialect dialect) {
    return new RestService(
        router, new Tools(tools.calls, tools.traffic, tools.limits, tools.blocking, dialect));
  }

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
    if (RestErrors.isGrpc(request.headers())
        && router.allowed(Router.path(request.headers().path())).isEmpty()) {
      return grpcError(
          tools.calls().newRequestId(), UNIMPLEMENTED, "there is no method of this name");
    }
    return new RestRequest(tools, context, request).serve(router);
  }

  /**
   * What a gRPC client understands where no gRPC service answers: trailers alone.
   *
   * @param message in ASCII
   */
  static HttpResponse grpcError(String requestId, int status, String message) {
    return HttpResponse.of(
        ResponseHeaders.builder(HttpStatus.OK)
            .set(HttpHeaderNames.CONTENT_TYPE, "application/grpc+proto")
            .set(HeaderNames.REQUEST_ID, requestId)
            .set(GRPC_STATUS, Integer.toString(status))
            .set(GRPC_MESSAGE, message.replace("%", "%25"))
            .endOfStream(true)
            .build());
  }

  Router router() {
    return router;
  }

  Tools tools() {
    return tools;
  }

  VecraftException bodyTooLarge() {
    return tools.bodyTooLarge();
  }

  /** The methods of a path, for the header {@code Allow}; empty when there is nothing. */
  String allowed(String path) {
    return router.allowed(path);
  }

  /** The routes, for the check of the OpenAPI document. */
  public List<String> routes() {
    return List.copyOf(endpoints().keySet());
  }

  /** The declaration of each of {@link #routes}, in their order. */
  public Map<String, Endpoint> endpoints() {
    var endpoints = new LinkedHashMap<String, Endpoint>();
    router.routes().forEach(r -> endpoints.put(r.method() + " " + r.template(), r.endpoint()));
    return endpoints;
  }

  /** The names of the query parameters of a route. */
  public List<String> queryOf(String method, String template) {
    return router.routes().stream()
        .filter(r -> r.method() == HttpMethod.valueOf(method) && r.template().equals(template))
        .findFirst()
        .orElseThrow()
        .query();
  }
}
