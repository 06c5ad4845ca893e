package io.vecraft.edge.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.RequestContext;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import com.linecorp.armeria.server.grpc.GrpcService;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.ArchiveServiceGrpc;
import io.vecraft.proto.api.CallerServiceGrpc;
import io.vecraft.proto.api.CollectionServiceGrpc;
import io.vecraft.proto.api.ErasureServiceGrpc;
import io.vecraft.proto.api.IdentityServiceGrpc;
import io.vecraft.proto.api.TenantServiceGrpc;
import io.vecraft.proto.api.TransactionServiceGrpc;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the gRPC services together. */
public final class GrpcInterface {
  private GrpcInterface() {}

  /**
   * The service of all methods, with reflection and health, which need no key.
   *
   * @param blocking a thread for each call that may block
   * @param closing whether the server wants to stop, so that streams end
   */
  public static GrpcApi build(Services services, Executor blocking, BooleanSupplier closing) {
    var limits = services.checks().limits();
    var runner = new GrpcRunner(blocking, services.common().traffic(), closing, limits);
    var convert = new Convert(services.checks(), services.common().tokens());
    List<BindableService> api =
        List.of(
            new SearchGrpc(
                runner,
                convert,
                services.records().searches(),
                new SearchManyGrpc(convert, services)),
            new CallerServiceGrpc.CallerServiceImplBase() {},
            new QueryGrpc(runner, convert, services),
            new RecordGrpc(runner, convert, services.records().writes()),
            new TransactionServiceGrpc.TransactionServiceImplBase() {},
            new TenantServiceGrpc.TenantServiceImplBase() {},
            new CollectionServiceGrpc.CollectionServiceImplBase() {},
            new LineageGrpc(runner, convert, services),
            new AuditGrpc(runner, services.lineage().audit(), services.checks()),
            new ErasureServiceGrpc.ErasureServiceImplBase() {},
            new ArchiveServiceGrpc.ArchiveServiceImplBase() {},
            new IdentityServiceGrpc.IdentityServiceImplBase() {},
            new MetaGrpc(runner, services));
    String search = VectorSearchServiceGrpc.getSearchMethod().getFullMethodName();
    return new GrpcApi(
        serve(
            services,
            blocking,
            closing,
            api.stream().map(new DeclaredMethods(runner, convert, services)::addedTo).toList(),
            Endpoint::ofGrpcMethod),
        Set.of(search));
  }

  /**
   * Every method, those of libraries too, is behind the interceptor that enforces access.
   *
   * @param endpoints the declaration of a method, by its full name
   */
  static GrpcService serve(
      Services services,
      Executor blocking,
      BooleanSupplier closing,
      List<BindableService> api,
      Function<String, Optional<Endpoint>> endpoints) {
    var builder =
        GrpcService.builder()
            .maxRequestMessageLength(services.checks().limits().getInt(Limit.BODY_BYTES))
            .decompressorRegistry(GzipMessages.REGISTRY)
            // JSON over gRPC would load a second JSON library at every start.
            .supportedSerializationFormats(GrpcSerializationFormats.PROTO)
            .exceptionHandler((context, status, cause, trailers) ->
                told(services.common().calls(), context, status, cause, trailers))
            .intercept(new CallInterceptor(services.common(), blocking, endpoints));
    int watchesMax = services.checks().limits().getInt(Limit.CONNECTIONS);
    var health = new HealthService(services.health(), names(api), closing, watchesMax);
    List<ServerServiceDefinition> all =
        Stream.concat(api.stream(), Stream.of(health)).map(BindableService::bindService).toList();
    return builder.addServiceDefinitions(all).addServiceDefinitions(Reflection.of(all)).build();
  }

  private static Set<String> names(List<BindableService> services) {
    return services.stream()
        .map(service -> service.bindService().getServiceDescriptor().getName())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** As the services tell their errors: with code and request id in the details. */
  private static @Nullable Status told(
      CallFactory calls,
      RequestContext context,
      Status status,
      Throwable cause,
      Metadata trailers) {
    Optional<VecraftException> error = GrpcErrors.of(status, cause);
    if (error.isEmpty()) {
      return null;
    }
    StatusRuntimeException told = GrpcErrors.of(error.get(), requestId(calls, context));
    if (told.getTrailers() != null) {
      trailers.merge(told.getTrailers());
    }
    return told.getStatus();
  }

  private static String requestId(CallFactory calls, RequestContext context) {
    HttpRequest request = context.request();
    return (request == null ? Optional.<String>empty() : calls.requestId(request.headers()))
        .orElseGet(calls::newRequestId);
  }
}
