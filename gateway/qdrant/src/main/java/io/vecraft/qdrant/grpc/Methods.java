package io.vecraft.qdrant.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.grpc.GrpcCall;
import io.vecraft.edge.grpc.GrpcRunner;
import io.vecraft.edge.grpc.UnaryMethods;
import io.vecraft.edge.service.Services;
import io.vecraft.qdrant.QdrantCall;
import io.vecraft.qdrant.QdrantErrors;
import io.vecraft.qdrant.Staged;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Binds gRPC methods to the translation, and gives their answers and errors Qdrant's form. */
final class Methods {
  private static final double NANOS_PER_SECOND = 1e9;

  private final UnaryMethods methods;
  private final Services services;

  /** Makes the answer of a result. */
  @FunctionalInterface
  interface Reply<R, A> {
    A of(R result, double seconds);
  }

  Methods(UnaryMethods methods, Services services) {
    this.methods = methods;
    this.services = services;
  }

  <Q extends Message, R, A> void blocking(
      MethodDescriptor<Q, A> method,
      Endpoint endpoint,
      BiFunction<QdrantCall, Q, R> work,
      Reply<R, A> reply) {
    FieldDescriptor timeout = timeout(method);
    methods.blocking(
        method,
        endpoint,
        (grpc, request) -> {
          QdrantCall call = begin(grpc, request, timeout);
          return end(grpc, call, inQdrantsWords(() -> work.apply(call, request)), reply);
        });
  }

  <Q extends Message, R, A> void staged(
      MethodDescriptor<Q, A> method,
      Endpoint endpoint,
      BiFunction<QdrantCall, Q, Staged<R>> prepare,
      Reply<R, A> reply) {
    FieldDescriptor timeout = timeout(method);
    methods.staged(
        method,
        endpoint,
        (grpc, request) -> {
          QdrantCall call = begin(grpc, request, timeout);
          Staged<R> staged = inQdrantsWords(() -> prepare.apply(call, request));
          return new GrpcRunner.Staged<A>() {
            @Override
            public boolean atOnce() {
              return inQdrantsWords(staged::atOnce);
            }

            @Override
            public A run() {
              return end(grpc, call, inQdrantsWords(staged::run), reply);
            }
          };
        });
  }

  /** A method that refuses every caller with a key, and names what to use instead. */
  <Q, A> void refuse(MethodDescriptor<Q, A> method, String advice) {
    methods.blocking(
        method,
        Endpoint.WHOAMI,
        (_, _) -> {
          throw new VecraftException(
              ErrorCode.METHOD_NOT_ALLOWED,
              "Vecraft does not support %s; %s".formatted(method.getFullMethodName(), advice));
        });
  }

  private static @Nullable FieldDescriptor timeout(MethodDescriptor<? extends Message, ?> method) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller();
    return ((Message) Objects.requireNonNull(marshaller.getMessagePrototype()))
        .getDescriptorForType()
        .findFieldByName("timeout");
  }

  private QdrantCall begin(GrpcCall grpc, Message request, @Nullable FieldDescriptor timeout) {
    if (timeout != null && request.hasField(timeout)) {
      grpc.allow(
          QdrantCall.timeoutMs((Long) request.getField(timeout), services.checks().limits()));
    }
    var call = new QdrantCall(grpc.call(), grpc.headers());
    NewerFields.warn(call, request);
    return call;
  }

  private <R, A> A end(GrpcCall grpc, QdrantCall call, R result, Reply<R, A> reply) {
    if (call.sessionStamp() > 0) {
      grpc.token(services.common().tokens().encode(call.sessionStamp()));
    }
    grpc.warn(call.call().warnings().all());
    return reply.of(result, grpc.nanos() / NANOS_PER_SECOND);
  }

  private static <T> T inQdrantsWords(Supplier<T> work) {
    try {
      return work.get();
    } catch (VecraftException e) {
      String text = QdrantErrors.told(e).text();
      throw text.equals(e.reason())
          ? e
          : new VecraftException(e.code(), text).inSession(e.sessionStamp());
    }
  }
}
