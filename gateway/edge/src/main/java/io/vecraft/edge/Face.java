package io.vecraft.edge;

import com.linecorp.armeria.server.ServerBuilder;
import io.vecraft.edge.call.Services;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;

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

  /** Adds its ports and routes. The limits and guards of the server apply to them too. */
  void addTo(ServerBuilder server, Context context);
}
