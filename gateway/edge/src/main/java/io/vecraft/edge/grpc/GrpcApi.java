package io.vecraft.edge.grpc;

import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.grpc.GrpcService;
import io.grpc.ServerMethodDefinition;
import io.vecraft.edge.rest.DirectPath;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The gRPC methods of a port.
 *
 * @param staged the full names of those that run {@link GrpcRunner#staged}, and nothing else
 */
public record GrpcApi(GrpcService service, Set<String> staged) {
  /** The service, which adds the direct path to a connection at its first staged call. */
  public HttpService with(DirectPath path) {
    Map<String, ServerMethodDefinition<?, ?>> byPath =
        staged.stream()
            .collect(
                Collectors.toMap(
                    name -> "/" + name,
                    name -> Objects.requireNonNull(service.methods().get(name), name)));
    return service.decorate((next, context, request) -> {
      if (byPath.containsKey(context.path())) {
        DirectStreams.install(context.log().partial().channel(), path, byPath);
      }
      return next.serve(context, request);
    });
  }
}
