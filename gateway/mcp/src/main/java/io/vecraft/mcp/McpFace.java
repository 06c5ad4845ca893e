package io.vecraft.mcp;

import com.google.common.base.Suppliers;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.Face;
import io.vecraft.edge.rest.Relay;
import io.vecraft.edge.rest.RestInterface;
import io.vecraft.edge.rest.RestService;
import java.util.List;
import java.util.function.Supplier;

/**
 * The endpoint of the Model Context Protocol: streamable HTTP without sessions, so any gateway
 * answers any request. The SDK is loaded by the first request, not while the server starts.
 */
public final class McpFace implements Face {
  public static final String PATH = "/mcp";

  /** Bytes of one message of a client. */
  public static final int MESSAGE_BYTES = 8 << 20;

  @Override
  public void addTo(ServerBuilder server, Context context) {
    RestService rest =
        RestInterface.build(context.services(), context.blocking(), context.closing());

    Supplier<Relay.Handler> protocol = Suppliers.memoize(() -> Protocol.start());
    Relay.Handler handler =
        (relay, body) -> {
          requireOwnOrigin(relay.headers());
          return protocol.get().answer(relay, body);
        };
    for (String path : List.of(PATH, PATH + "/")) {
      // The command vecraft mcp reads errors as those of REST, for example to renew its token.
      HttpService ofCommand = Relay.service(rest, "mcp", path, EndpointOptions.NAMES, handler);
      HttpService ofClients =
          Relay.service(rest.with(new RpcErrors()), "mcp", path, EndpointOptions.NAMES, handler);
      server.service(
          path,
          (c, request) ->
              ("true".equals(c.queryParam(EndpointOptions.STDIO)) ? ofCommand : ofClients)
                  .serve(c, request));
    }
  }

  /** Browsers name the page that makes a request; other programs send no such header. */
  private static void requireOwnOrigin(RequestHeaders headers) {
    for (String origin : headers.getAll(HttpHeaderNames.ORIGIN)) {
      if (!origin.replaceFirst("^https?://", "").equalsIgnoreCase(headers.authority())) {
        throw new VecraftException(
            ErrorCode.PERMISSION_DENIED,
            "web pages of another origin (%s) cannot use %s"
                .formatted(Arguments.shown(origin), PATH),
            "Origin");
      }
    }
  }
}
