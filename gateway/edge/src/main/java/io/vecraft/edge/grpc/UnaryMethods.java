package io.vecraft.edge.grpc;

import com.linecorp.armeria.server.grpc.GrpcService;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.service.Services;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * The gRPC methods of another API. They are authenticated, limited, audited and measured as the
 * native ones are. For one thread.
 */
public final class UnaryMethods {
  private final Services services;
  private final Executor blocking;
  private final BooleanSupplier closing;
  private final GrpcRunner runner;
  private final Map<String, List<ServerMethodDefinition<?, ?>>> definitions = new LinkedHashMap<>();
  private final Map<String, Endpoint> endpoints = new LinkedHashMap<>();
  private final Set<String> staged = new HashSet<>();

  /**
   * No methods yet.
   *
   * @param blocking a thread for each call that may block
   */
  public UnaryMethods(Services services, Executor blocking, BooleanSupplier closing) {
    this.services = services;
    this.blocking = blocking;
    this.closing = closing;
    this.runner =
        new GrpcRunner(blocking, services.common().traffic(), closing, services.checks().limits());
  }

  /** Adds a method whose work may block. */
  public <Q, A> void blocking(
      MethodDescriptor<Q, A> method, Endpoint endpoint, BiFunction<GrpcCall, Q, A> work) {
    if (endpoint.permission().writes()) {
      add(method, endpoint, (request, out) -> runner.write(out, call -> work.apply(call, request)));
    } else {
      add(method, endpoint, (request, out) -> runner.read(out, call -> work.apply(call, request)));
    }
  }

  /** Adds a read that is prepared on the thread of the connection, and may end there. */
  public <Q, A> void staged(
      MethodDescriptor<Q, A> method,
      Endpoint endpoint,
      BiFunction<GrpcCall, Q, GrpcRunner.Staged<A>> prepare) {
    staged.add(method.getFullMethodName());
    add(method, endpoint, (request, out) -> runner.staged(out, c -> prepare.apply(c, request)));
  }

  /** Adds a method that needs no key, and always has the same answer. */
  public <Q, A> void constant(MethodDescriptor<Q, A> method, A answer) {
    add(
        method,
        Endpoint.HEALTH,
        (_, out) -> {
          out.onNext(answer);
          out.onCompleted();
        });
  }

  private <Q, A> void add(
      MethodDescriptor<Q, A> method, Endpoint endpoint, ServerCalls.UnaryMethod<Q, A> handler) {
    endpoints.put(method.getFullMethodName(), endpoint);
    definitions
        .computeIfAbsent(Objects.requireNonNull(method.getServiceName()), _ -> new ArrayList<>())
        .add(ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(handler)));
  }

  /** The declaration of each method, by its full name. */
  public Map<String, Endpoint> endpoints() {
    return Collections.unmodifiableMap(endpoints);
  }

  /** The service of these methods, with health and reflection. */
  public GrpcApi build() {
    List<BindableService> api =
        definitions.values().stream().<BindableService>map(one -> () -> service(one)).toList();
    Map<String, Endpoint> declared = Map.copyOf(endpoints);
    GrpcService service =
        GrpcInterface.serve(
            services,
            blocking,
            closing,
            api,
            method ->
                Optional.ofNullable(declared.get(method)).or(() -> Endpoint.ofGrpcMethod(method)));
    return new GrpcApi(service, Set.copyOf(staged));
  }

  private static ServerServiceDefinition service(List<ServerMethodDefinition<?, ?>> methods) {
    MethodDescriptor<?, ?> first = methods.getFirst().getMethodDescriptor();
    // The schema of a generated method is also that of its service, which reflection needs.
    var descriptor =
        ServiceDescriptor.newBuilder(Objects.requireNonNull(first.getServiceName()))
            .setSchemaDescriptor(first.getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    var service = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(service::addMethod);
    return service.build();
  }
}
