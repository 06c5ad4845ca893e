package io.vecraft.edge.grpc;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Bodies;
import io.vecraft.edge.body.MessageJson;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.operation.Arguments;
import io.vecraft.edge.operation.DeclaredOperations;
import io.vecraft.edge.operation.Operation;
import io.vecraft.edge.operation.Operation.Reply;
import io.vecraft.edge.response.Found;
import io.vecraft.edge.response.Written;
import io.vecraft.edge.service.Services;
import io.vecraft.proto.api.ReadOptions;
import io.vecraft.proto.api.WriteResult;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the declared operations over gRPC. */
record DeclaredMethods(GrpcRunner runner, Convert convert, Services services) {
  /** The fields of messages that the JSON of a body does not have. */
  private static final Set<String> BESIDE_BODY = Set.of("collection", "read", "metadata_as_json");

  /** The service with its declared methods, beside those that it implements by hand. */
  BindableService addedTo(BindableService service) {
    ServerServiceDefinition own = service.bindService();
    var all = ServerServiceDefinition.builder(own.getServiceDescriptor());
    own.getMethods().forEach(method -> all.addMethod(bound(method)));
    return all::build;
  }

  private <Q, A> ServerMethodDefinition<Q, A> bound(ServerMethodDefinition<Q, A> method) {
    MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
    return DeclaredOperations.ALL.stream()
        .filter(
            operation -> operation.grpcMethod().equals(Optional.of(descriptor.getFullMethodName())))
        .findFirst()
        .map(operation ->
            method.withServerCallHandler(
                ServerCalls.asyncUnaryCall(
                    (request, out) -> serve(operation, descriptor, (Message) request, out))))
        .orElse(method);
  }

  private <A> void serve(
      Operation operation, MethodDescriptor<?, A> method, Message request, StreamObserver<A> out) {
    var response = (MethodDescriptor.PrototypeMarshaller<A>) method.getResponseMarshaller();
    Message empty = (Message) Objects.requireNonNull(response.getMessagePrototype());
    Function<GrpcCall, A> work =
        call -> {
          var arguments = new Request(call, request, convert, services);
          Reply<?> reply = operation.work().run().apply(arguments);
          return response
              .getMessageClass()
              .cast(answer(reply, arguments, empty.newBuilderForType()));
        };
    if (operation.isRead()) {
      runner.read(out, work);
    } else {
      runner.write(out, work);
    }
  }

  private static <T> Message answer(Reply<T> reply, Request arguments, Message.Builder response) {
    GrpcCall call = arguments.grpc();
    T result = reply.value();
    if (result instanceof Written<?> written) {
      call.token(written.sessionToken());
      if (written.value() instanceof ItemResult one && response instanceof WriteResult.Builder) {
        return Convert.written(one, written.call(), written.stamp(), written.sessionToken());
      }
    } else if (result instanceof Found<?> found) {
      call.token(found.sessionToken());
    }
    // Where REST only repeats a name, a message has the id of the request, or nothing.
    if (result instanceof String) {
      Optional.ofNullable(response.getDescriptorForType().findFieldByName("request_id"))
          .ifPresent(field -> response.setField(field, call.call().requestId()));
      return response.build();
    }
    return ResponseMessages.fill(
            response, reply.table(), result, arguments.flag("metadata_as_json"))
        .build();
  }

  private record Request(GrpcCall grpc, Message fields, Convert convert, Services services)
      implements Arguments {
    private Optional<Object> value(String name) {
      return Optional.ofNullable(fields.getDescriptorForType().findFieldByName(name))
          .map(fields::getField);
    }

    @Override
    public String path(int position, String field, BinaryOperator<String> check) {
      return check.apply((String) value(field).orElseThrow(), field);
    }

    @Override
    public Optional<String> text(String name) {
      return Convert.given((String) value(name).orElseThrow());
    }

    @Override
    public Call call() {
      return value("read")
          .map(read -> grpc.call().inSession(convert.token(((ReadOptions) read).getSessionToken())))
          .orElseGet(grpc::call);
    }

    @Override
    public String collectionOrDefault() {
      return path(0, "collection", convert::collection);
    }

    @Override
    public int partition() {
      return (int) value("partition").orElseThrow();
    }

    @Override
    public boolean has(String name) {
      return fields.hasField(fields.getDescriptorForType().findFieldByName(name));
    }

    @Override
    public long number(String name) {
      return MessageValues.stamp((long) value(name).orElseThrow(), name);
    }

    @Override
    public ReadParams read(ReadParams ofBody) {
      return Convert.read((ReadOptions) value("read").orElseThrow(), grpc.headers(), ofBody);
    }

    @Override
    public <T> T filtered(Supplier<T> work) {
      return Convert.filtered(sql(), work);
    }

    @Override
    public List<Warning> named(List<Warning> warnings) {
      return warnings.isEmpty() ? warnings : Convert.named(warnings, sql());
    }

    @Override
    public void warn(List<Warning> warnings) {
      call().warnings().append(named(warnings));
    }

    private String sql() {
      return (String) value("filter").orElse("");
    }

    /** A method has its full name and the last part of it, in any case. */
    @Override
    public Optional<Endpoint> endpointNamed(String name) {
      String end = "/" + name.toLowerCase(Locale.ROOT);
      return Arrays.stream(Endpoint.values())
          .filter(row ->
              row.grpcMethods().stream()
                  .anyMatch(full -> ("/" + full).toLowerCase(Locale.ROOT).endsWith(end)))
          .findFirst();
    }

    @Override
    public boolean flag(String name) {
      return (boolean) value(name).orElse(false);
    }

    @Override
    public int limit() {
      return MessageValues.limit((int) value("limit").orElseThrow(), services.checks());
    }

    @Override
    public <T> T body(BiFunction<Bodies, byte[], T> json) {
      byte[] bytes = MessageJson.of(fields, name -> !BESIDE_BODY.contains(name));
      return json.apply(new Bodies(services.checks()), bytes);
    }

    @Override
    public <M extends Message, T> T body(
        BiFunction<Bodies, byte[], T> json, Class<M> type, BiFunction<M, Checks, T> message) {
      return message.apply(type.cast(fields), services.checks());
    }
  }
}
