package io.vecraft.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.rest.Relay;
import io.vecraft.journal.api.Tenants;
import java.net.URLEncoder;
import java.util.Optional;

/**
 * One call of a tool, and its way to the routes of REST.
 *
 * @param arguments checked against the tool's schema
 * @param charsMax of the answer
 */
record ToolCall(Tool tool, ObjectNode arguments, Relay relay, int charsMax) {
  static final String COLLECTIONS = "/v1/collections";

  boolean has(String argument) {
    return arguments.has(argument);
  }

  JsonNode argument(String name) {
    return arguments.path(name);
  }

  /** A body with those of these arguments that are present, under their names in REST. */
  ObjectNode body(String... names) {
    ObjectNode body = Json.object();
    for (String name : names) {
      if (has(name)) {
        body.set(name.equals("filter") ? "filters" : name, argument(name));
      }
    }
    return body;
  }

  /** The path of the collection that the call names. */
  String collection() {
    String name = argument("collection").asText();
    // The encoder would replace half of a surrogate pair.
    if (!UTF_8.newEncoder().canEncode(name)) {
      throw Checks.invalid("the name is not valid Unicode", "collection");
    }
    return COLLECTIONS + "/" + URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }

  /** The tenant that the program around the model has chosen. */
  Optional<String> fixedTenant() {
    return Optional.ofNullable(relay.headers().get(HeaderNames.TENANT));
  }

  /** Calls a route below the collection; see {@link RawValue#answer} for the result. */
  ObjectNode post(String route, ObjectNode body, String list) {
    return send(HttpMethod.POST, collection() + route, Json.bytes(body), list);
  }

  ObjectNode get(String path, String list) {
    return send(HttpMethod.GET, path, new byte[0], list);
  }

  ObjectNode send(HttpMethod method, String path, byte[] body, String list) {
    return RawValue.answer(relay.call(tool.text(), method, path, headers(), body), list);
  }

  private RequestHeaders headers() {
    RequestHeadersBuilder headers = relay.headers().toBuilder();
    // An agent keeps no session token, and expects to read what it has written.
    if (!headers.contains(HeaderNames.CONSISTENCY_LEVEL)) {
      headers.set(HeaderNames.CONSISTENCY_LEVEL, "strong");
    }
    if (has("tenant")) {
      String tenant = argument("tenant").asText();
      if (!Tenants.isName(tenant)) {
        throw Checks.invalid(Tenants.RULE, "tenant");
      }
      if (!fixedTenant().orElse(tenant).equals(tenant)) {
        throw new VecraftException(
            ErrorCode.PERMISSION_DENIED,
            "this connection is for tenant %s alone".formatted(fixedTenant().orElseThrow()),
            "tenant");
      }
      headers.set(HeaderNames.TENANT, tenant);
    }
    return headers.build();
  }
}
