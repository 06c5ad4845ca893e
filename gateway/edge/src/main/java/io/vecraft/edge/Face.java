package io.vecraft.edge;

import com.linecorp.armeria.server.ServerBuilder;
import io.vecraft.edge.grpc.GrpcApi;
import io.vecraft.edge.rest.RestService;
import io.vecraft.edge.service.Services;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A further interface of the gateway, which translates its requests into the call services. */
public interface Face {
  /**
   * What a face serves its requests with.
   *
   * @param blocking runs the work that waits
   * @param closing whether the gateway has begun to end
   */
  record Context(
      GatewayConfig config, Services services, ExecutorService blocking, BooleanSupplier closing) {}

  /**
   * An API on ports of its own, each of which answers REST and gRPC.
   *
   * @param ports 0 picks a free one
   * @param flag sets other ports, for the message about one that is in use
   * @param grpc called for each port at its first gRPC call
   */
  record Separate(List<Integer> ports, String flag, RestService rest, Supplier<GrpcApi> grpc) {}

  /** Adds its routes to the gateway's port. The limits and guards of the server apply to them. */
  void addTo(ServerBuilder server, Context context);

  /** What it serves on other ports, with the same address, certificate, limits and guards. */
  default Optional<Separate> separate(Context context) {
    return Optional.empty();
  }
}
