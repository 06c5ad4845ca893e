package io.vecraft.edge;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.vecraft.common.Threads;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.KeyRefresh;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.journal.catalog.Partitions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Lets a call with a key or token that is unknown here wait until this process is up to date. */
final class NewKeys implements DecoratingHttpServiceFunction {
  private static final int PULL_RECORDS = 1_000;

  private final Authenticator keys;
  private final KeyRefresh refresh;
  private final Lineage lineage;
  private final Executor blocking;

  NewKeys(Authenticator keys, KeyRefresh refresh, Lineage lineage, Executor blocking) {
    this.keys = keys;
    this.refresh = refresh;
    this.lineage = lineage;
    this.blocking = blocking;
  }

  /** Whether a call with these headers has to wait. */
  boolean waits(RequestHeaders headers) {
    Optional<String> key = CallFactory.keyOf(headers);
    return key.isPresent()
        && (keys.signedTokens().lacksKeyOf(key.get())
            || keys.needsLookup(key.get())
            || keys.needsCatalog(key.get()));
  }

  private CompletableFuture<Void> catchUp(String key) {
    if (keys.signedTokens().lacksKeyOf(key)) {
      return keys.signedTokens().fetchKeyOf(key);
    }
    return Threads.ended(
            "looking up a token", CompletableFuture.runAsync(() -> keys.lookUp(key), blocking))
        .thenCompose(
            _ -> keys.needsCatalog(key) ? refresh.join() : CompletableFuture.completedFuture(null))
        .thenCompose(
            _ -> keys.needsCatalog(key) ? followFormer() : CompletableFuture.completedFuture(null));
  }

  /** The key will be refused, and the audit log names it if it was valid once. */
  private CompletableFuture<Void> followFormer() {
    return keys.formerKeys()
        .follow(from -> lineage.records(Partitions.SYSTEM, from, PULL_RECORDS), blocking);
  }

  @Override
  public HttpResponse serve(HttpService next, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    if (!waits(request.headers())) {
      return next.serve(context, request);
    }
    return HttpResponse.of(
        catchUp(CallFactory.keyOf(request.headers()).orElseThrow())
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
