package io.vecraft.edge.grpc;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalServer;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Server reflection in both of its versions, because the tools of Python know only the older one.
 * Armeria would connect only one of them with the services.
 *
 * @param listing never runs, and only lists the services
 */
record Reflection(Server listing) implements ServerInterceptor {
  /** The services that describe the given ones. */
  @SuppressWarnings("deprecation")
  static List<ServerServiceDefinition> of(List<ServerServiceDefinition> described) {
    List<ServerServiceDefinition> own =
        List.of(
            ProtoReflectionServiceV1.newInstance().bindService(),
            ProtoReflectionService.newInstance().bindService());
    var listing = InProcessServerBuilder.forName("listing").addServices(own);
    // Qdrant's files import a copy of the health service, and no service may be defined twice.
    Set<String> imported = importedServices(described);
    described.stream()
        .filter(service -> !imported.contains(service.getServiceDescriptor().getName()))
        .forEach(listing::addService);
    // Until it is shut down, a server stays in a static registry.
    var reflection = new Reflection(listing.build().shutdown());
    return own.stream().map(service -> ServerInterceptors.intercept(service, reflection)).toList();
  }

  /** The services of files that the given ones import, unless these files are among them. */
  private static Set<String> importedServices(List<ServerServiceDefinition> services) {
    List<FileDescriptor> files =
        services.stream()
            .map(service -> service.getServiceDescriptor().getSchemaDescriptor())
            .map(schema ->
                ((ProtoFileDescriptorSupplier) requireNonNull(schema)).getFileDescriptor())
            .toList();
    return files.stream()
        .flatMap(file -> file.getDependencies().stream())
        .filter(file -> !files.contains(file))
        .flatMap(file -> file.getServices().stream())
        .map(ServiceDescriptor::getFullName)
        .collect(Collectors.toSet());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Context context = Context.current().withValue(InternalServer.SERVER_CONTEXT_KEY, listing);
    Executor loop = ServiceRequestContext.current().eventLoop();
    return new SimpleForwardingServerCallListener<>(
        Contexts.interceptCall(context, call, headers, next)) {
      /** Armeria may call this while an answer is sent, and the service would answer twice. */
      @Override
      public void onReady() {
        loop.execute(super::onReady);
      }
    };
  }
}
