package io.vecraft.mcp;

import com.linecorp.armeria.common.RequestHeaders;
import io.modelcontextprotocol.modern.JsonRpc.JSONRPCRequest;
import io.modelcontextprotocol.modern.McpHttp.Headers;
import io.modelcontextprotocol.modern.McpSchema;
import io.modelcontextprotocol.modern.McpSchema.MetaKeys;
import io.modelcontextprotocol.modern.server.transport.McpHeaderDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The headers in which a modern request repeats parts of its body. A proxy may decide by them, so a
 * request whose body says something else is refused.
 */
final class MirroredHeaders {
  private MirroredHeaders() {}

  /** The revision that the body of a request names; only a modern one does. */
  static Optional<Object> version(JSONRPCRequest request) {
    return member(request.params(), "_meta").flatMap(m -> member(m, MetaKeys.PROTOCOL_VERSION));
  }

  /** The first header that is missing or differs. The SDK refuses a body that lacks a part. */
  static Optional<String> mismatch(RequestHeaders headers, JSONRPCRequest request) {
    Optional<Object> tool =
        member(request.params(), "name")
            .filter(_ -> request.method().equals(McpSchema.METHOD_TOOLS_CALL));
    return differing(headers, Headers.MCP_METHOD, request.method())
        .or(() ->
            version(request).flatMap(v -> differing(headers, Headers.MCP_PROTOCOL_VERSION, v)))
        .or(() -> tool.flatMap(name -> differing(headers, Headers.MCP_NAME, name)));
  }

  private static Optional<String> differing(RequestHeaders headers, String name, Object inBody) {
    List<String> values = headers.getAll(name);
    try {
      boolean same =
          values.size() == 1 && inBody.equals(McpHeaderDecoder.decodeValue(values.getFirst()));
      return same ? Optional.empty() : Optional.of(name);
    } catch (IllegalArgumentException e) {
      return Optional.of(name);
    }
  }

  private static Optional<Object> member(@Nullable Object object, String name) {
    return object instanceof Map<?, ?> map ? Optional.ofNullable(map.get(name)) : Optional.empty();
  }
}
