package io.vecraft.edge.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.vecraft.common.Threads;
import io.vecraft.edge.admin.Health;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * {@code grpc.health.v1}: the process as a whole, by the checks of {@code /readyz}. Every service
 * is as healthy as that.
 */
final class HealthService extends HealthGrpc.HealthImplBase {
  private static final long LOOK_MS = 500;

  private final Health health;
  private final Set<String> services;
  private final BooleanSupplier closing;
  private final Semaphore watches;

  /**
   * @param watchesMax bounds the streams, which need no key
   */
  HealthService(Health health, Set<String> services, BooleanSupplier closing, int watchesMax) {
    this.health = health;
    this.services = services;
    this.closing = closing;
    this.watches = new Semaphore(watchesMax);
  }

  private ServingStatus status(String service) {
    if (!service.isEmpty() && !services.contains(service)) {
      return ServingStatus.SERVICE_UNKNOWN;
    }
    return health.failures().isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }

  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
    ServingStatus status = status(request.getService());
    if (status == ServingStatus.SERVICE_UNKNOWN) {
      out.onError(
          Status.NOT_FOUND
              .withDescription("there is no service '" + request.getService() + "'")
              .asRuntimeException());
      return;
    }
    out.onNext(response(status));
    out.onCompleted();
  }

  @Override
  public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
    if (!watches.tryAcquire()) {
      out.onError(
          Status.RESOURCE_EXHAUSTED.withDescription("too many watches").asRuntimeException());
      return;
    }
    var stream = (ServerCallStreamObserver<HealthCheckResponse>) out;
    // Without a handler, a message to a cancelled stream would throw.
    stream.setOnCancelHandler(() -> {});
    ScheduledExecutorService loop = ServiceRequestContext.current().eventLoop().withoutContext();
    look(request.getService(), ServingStatus.UNKNOWN, stream, loop);
  }

  private void look(
      String service,
      ServingStatus sent,
      ServerCallStreamObserver<HealthCheckResponse> out,
      ScheduledExecutorService loop) {
    if (out.isCancelled()) {
      watches.release();
      return;
    }
    boolean ends = closing.getAsBoolean();
    ServingStatus status = ends ? ServingStatus.NOT_SERVING : status(service);
    if (status != sent) {
      out.onNext(response(status));
    }
    if (ends) {
      watches.release();
      out.onCompleted();
    } else {
      Threads.after(LOOK_MS, loop, () -> look(service, status, out, loop));
    }
  }
}
