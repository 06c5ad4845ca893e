package io.vecraft.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import com.linecorp.armeria.common.RequestHeaders;
import io.modelcontextprotocol.common.McpTransportContext;
import io.modelcontextprotocol.modern.JsonRpc;
import io.modelcontextprotocol.modern.JsonRpc.JSONRPCRequest;
import io.modelcontextprotocol.modern.JsonRpc.JSONRPCResponse;
import io.modelcontextprotocol.modern.McpHttp;
import io.modelcontextprotocol.modern.McpSchema.ErrorCodes;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.edge.rest.Relay;
import io.vecraft.edge.rest.Relay.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads one message of a client, and has the SDK's server of its revision answer it. */
final class Protocol implements Relay.Handler {
  private static final int TOKENS_MAX = 500_000;

  private static final String NOT_JSON =
      "the message is not one value of JSON in UTF-8, or an object has a name twice";

  /** The SDK and the tools hold several trees of a message, and several copies of its texts. */
  private static final long BYTES_PER_TOKEN = 256;

  private static final long BYTES_PER_BYTE = 6;

  private final Tools tools = new Tools();
  private final Supplier<ModernServer> modern = Suppliers.memoize(() -> new ModernServer(tools));
  private final Supplier<HandshakeServer> handshake =
      Suppliers.memoize(() -> new HandshakeServer(tools));

  private Protocol() {}

  static Relay.Handler start() {
    return new Protocol();
  }

  @Override
  public Reply answer(Relay relay, byte[] body) {
    EndpointOptions options = EndpointOptions.of(relay::query);
    Envelope message = Envelope.of(body);
    try {
      if (body.length > McpFace.MESSAGE_BYTES) {
        throw tooLarge(McpFace.MESSAGE_BYTES + " bytes");
      }
      return switch (message.kind()) {
        case REQUEST -> answer(relay, options, message, body);
        case NEEDS_NO_ANSWER -> new Reply(202, "");
        case INVALID -> refusal(options, message, ErrorCodes.INVALID_REQUEST, Envelope.NEEDED);
        case NOT_JSON -> refusal(options, Envelope.UNREADABLE, ErrorCodes.PARSE_ERROR, NOT_JSON);
      };
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.BODY_TOO_LARGE) {
        throw e;
      }
      ObjectNode answer = message.error(ErrorCodes.INVALID_REQUEST, e.reason());
      ObjectNode data = answer.withObject("/error/data");
      data.put("code", e.code().code()).put("request_id", relay.requestId());
      return reply(options.stdio() ? 200 : e.code().httpStatus(), answer);
    }
  }

  private Reply answer(Relay relay, EndpointOptions options, Envelope message, byte[] body) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
      CurrentRequest.reserve(BYTES_PER_TOKEN * tokens(text) + BYTES_PER_BYTE * body.length);
      return JsonRpc.deserializeMessage(Tools.SDK_JSON, text) instanceof JSONRPCRequest request
          ? dispatch(relay, options, message, request)
          : refusal(options, message, ErrorCodes.INVALID_REQUEST, Envelope.NEEDED);
    } catch (JsonRpc.InvalidMessageException e) {
      return refusal(options, message, ErrorCodes.INVALID_REQUEST, Envelope.NEEDED);
    } catch (IOException | NumberFormatException e) {
      return refusal(options, message, ErrorCodes.PARSE_ERROR, NOT_JSON);
    }
  }

  private static int tokens(String text) throws IOException {
    try (JsonParser in = Json.MAPPER.createParser(text)) {
      in.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      int tokens = 0;
      while (in.nextToken() != null) {
        if (++tokens > TOKENS_MAX) {
          throw tooLarge(TOKENS_MAX + " names, values and brackets");
        }
      }
      return tokens;
    }
  }

  private static VecraftException tooLarge(String limit) {
    return new VecraftException(
        ErrorCode.BODY_TOO_LARGE,
        "the message is over the limit of " + limit + "; send fewer documents at a time");
  }

  private Reply dispatch(
      Relay relay, EndpointOptions options, Envelope message, JSONRPCRequest request) {
    McpTransportContext context = Tools.context(relay, options);
    Optional<String> problem = Params.problem(request);
    if (!isModern(relay.headers(), request)) {
      return problem.isPresent()
          ? reply(200, message.error(ErrorCodes.INVALID_PARAMS, problem.get()))
          : reply(200, handshake.get().answer(context, request));
    }
    String version = relay.headers().get(McpHttp.Headers.MCP_PROTOCOL_VERSION);
    if (version != null
        && !ModernServer.VERSIONS.contains(version)
        && MirroredHeaders.version(request).isEmpty()) {
      return unsupported(options, message, version);
    }
    Optional<String> header = MirroredHeaders.mismatch(relay.headers(), request);
    if (header.isPresent() && !options.stdio()) {
      String reason = "header " + header.get() + " is needed once, with the value of the body";
      return refusal(options, message, ErrorCodes.HEADER_MISMATCH, reason);
    }
    boolean isKnown =
        MirroredHeaders.version(request).filter(ModernServer.VERSIONS::contains).isPresent();
    if (problem.isPresent() && isKnown && request.method().startsWith("tools/")) {
      return refusal(options, message, ErrorCodes.INVALID_PARAMS, problem.get());
    }
    JSONRPCResponse response = modern.get().answer(context, request);
    return reply(
        response.error() == null ? 200 : status(options, response.error().code()), response);
  }

  /** The SDK looks for the revision in the body alone. */
  private static Reply unsupported(EndpointOptions options, Envelope message, String version) {
    int code = ErrorCodes.UNSUPPORTED_PROTOCOL_VERSION;
    ObjectNode answer = message.error(code, "Unsupported protocol version");
    ObjectNode data = answer.withObject("/error/data").put("requested", Arguments.shown(version));
    ModernServer.VERSIONS.forEach(data.putArray("supported")::add);
    return reply(status(options, code), answer);
  }

  /** An unknown revision counts as modern, because that generation lists the known ones. */
  private static boolean isModern(RequestHeaders headers, JSONRPCRequest request) {
    String version = headers.get(McpHttp.Headers.MCP_PROTOCOL_VERSION);
    return (version != null && !HandshakeServer.VERSIONS.contains(version))
        || MirroredHeaders.version(request).isPresent();
  }

  private static int status(EndpointOptions options, int code) {
    if (options.stdio() || code == ErrorCodes.INTERNAL_ERROR) {
      return 200;
    }
    return code == ErrorCodes.METHOD_NOT_FOUND ? 404 : 400;
  }

  private static Reply refusal(EndpointOptions options, Envelope message, int code, String reason) {
    return reply(status(options, code), message.error(code, reason));
  }

  private static Reply reply(int status, Object response) {
    try {
      return new Reply(status, new String(Json.MAPPER.writeValueAsBytes(response), UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
