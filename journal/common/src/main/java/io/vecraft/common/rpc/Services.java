package io.vecraft.common.rpc;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The services of a port, whose roles start and end one after the other. A caller takes an unknown
 * method for a sign of an older release, so a service that is only absent is unavailable instead.
 * Safe for concurrent use.
 */
final class Services extends HandlerRegistry {
  static final MethodDescriptor.Marshaller<InputStream> UNREAD =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
          return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
          return stream;
        }
      };

  private final Map<String, ServerServiceDefinition> served = new ConcurrentHashMap<>();
  private volatile Set<String> expected = Set.of();

  void add(ServerServiceDefinition service) {
    served.put(service.getServiceDescriptor().getName(), service);
  }

  void remove(String name) {
    served.remove(name);
  }

  void expect(Set<String> names) {
    expected = names;
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String method, @Nullable String authority) {
    String name = String.valueOf(MethodDescriptor.extractFullServiceName(method));
    ServerServiceDefinition service = served.get(name);
    if (service != null) {
      return service.getMethod(method);
    }
    return expected.contains(name) ? unavailable(name, method) : null;
  }

  private static ServerMethodDefinition<?, ?> unavailable(String service, String method) {
    return ServerMethodDefinition.create(
        MethodDescriptor.newBuilder(UNREAD, UNREAD)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(method)
            .build(),
        (call, _) -> {
          call.close(
              Status.UNAVAILABLE.withDescription(service + " is not served here now"),
              new Metadata());
          return new ServerCall.Listener<>() {};
        });
  }
}
