package io.vecraft.mcp;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.modelcontextprotocol.common.McpTransportContext;
import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.jackson2.JacksonMcpJsonMapper;
import io.modelcontextprotocol.json.schema.JsonSchemaValidator;
import io.vecraft.common.Release;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Faults;
import io.vecraft.edge.rest.Relay;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the servers of both generations of the protocol share. Safe for concurrent use. */
final class Tools {
  static final String SERVER_NAME = "vecraft";
  static final String SERVER_VERSION = Release.VERSION;

  static final McpJsonMapper SDK_JSON = new JacksonMcpJsonMapper(Json.MAPPER);

  /** {@link Arguments} checks a call instead, with errors that a model can act on. */
  static final JsonSchemaValidator NO_VALIDATION =
      (_, _) -> JsonSchemaValidator.ValidationResponse.asValid("");

  private static final String REQUEST = "vecraft.request";

  private final ToolTexts texts = new ToolTexts();

  /** The text for the model. */
  record Result(String text, boolean isError) {}

  private record Request(Relay relay, EndpointOptions options) {}

  /** Carries a request through the SDK to its tool. */
  static McpTransportContext context(Relay relay, EndpointOptions options) {
    return McpTransportContext.create(Map.of(REQUEST, new Request(relay, options)));
  }

  String instructions() {
    return texts.instructions();
  }

  /** The definition of a tool as a type of the SDK. */
  <T> T definition(Tool tool, Class<T> type) {
    return Json.MAPPER.convertValue(texts.definition(tool), type);
  }

  boolean isListed(McpTransportContext context, Tool tool) {
    var request = (Request) context.get(REQUEST);
    return tool.isOfferedTo(request.relay().principal())
        && !(tool.writes() && request.options().readOnly());
  }

  /** Blocks. A tool that is not listed for its caller runs too, so that the refusal is audited. */
  Result call(McpTransportContext context, Tool tool, @Nullable Map<String, Object> arguments) {
    var request = (Request) context.get(REQUEST);
    try {
      if (tool.writes() && request.options().readOnly()) {
        throw new VecraftException(
            ErrorCode.PERMISSION_DENIED,
            "this connection only reads, and " + tool.text() + " writes");
      }
      ObjectNode given = arguments == null ? Json.object() : Json.MAPPER.valueToTree(arguments);
      ObjectNode checked = Arguments.checked(given, texts.schema(tool));
      int charsMax = request.options().charsMax();
      ToolAnswer answer = tool.run(new ToolCall(tool, checked, request.relay(), charsMax));
      return new Result(BoundedText.of(answer, charsMax), answer.failed());
    } catch (RuntimeException e) {
      VecraftException error = Faults.of(e, tool.writes(), request.relay().requestId());
      return new Result(ErrorTexts.of(error), true);
    }
  }
}
