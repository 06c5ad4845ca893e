package io.vecraft.edge;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.vecraft.edge.auth.ApiKeys;
import io.vecraft.edge.auth.KeyRefresh;
import io.vecraft.edge.call.CallFactory;
import java.util.Optional;

/** Lets a call with a key that is unknown here wait until the catalog is up to date. */
final class NewKeys implements DecoratingHttpServiceFunction {
  private final ApiKeys keys;
  private final KeyRefresh refresh;

  NewKeys(ApiKeys keys, KeyRefresh refresh) {
    this.keys = keys;
    this.refresh = refresh;
  }

  /** Whether a call with these headers has to wait. */
  boolean waits(RequestHeaders headers) {
    Optional<String> key = CallFactory.keyOf(headers);
    return key.isPresent() && keys.isUnknown(key.get());
  }

  @Override
  public HttpResponse serve(HttpService next, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    if (!waits(request.headers())) {
      return next.serve(context, request);
    }
    return HttpResponse.of(
        refresh
            .join()
            .thenApplyAsync(
                done -> {
                  try {
                    return next.serve(context, request);
                  } catch (Exception e) {
                    return HttpResponse.ofFailure(e);
                  }
                },
                context.eventLoop()));
  }
}
