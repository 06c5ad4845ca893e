package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A client of the endpoint for agents. JSON is written with single quotes, and a backtick stands
 * for a single quote within a text.
 */
record McpCalls(RawHttp http, String target, List<String> headers) {
  static final String MODERN = "2026-07-28";

  /** What the model reads. */
  record Result(boolean isError, String text) {
    JsonNode json() {
      return ErrorAnswers.json(new RawHttp.Response(200, Map.of(), text.getBytes(UTF_8)));
    }
  }

  static McpCalls of(RawHttp http, String key) {
    return new McpCalls(http, "/mcp", List.of("Authorization: Bearer " + key));
  }

  McpCalls query(String query) {
    return new McpCalls(http, "/mcp?" + query, headers);
  }

  McpCalls with(String... more) {
    var all = new ArrayList<>(headers);
    all.addAll(List.of(more));
    return new McpCalls(http, target, all);
  }

  RawHttp.Response post(String body) {
    String json = body.replace('\'', '"').replace('`', '\'');
    return http.send("POST", target, json, headers.toArray(String[]::new));
  }

  RawHttp.Response request(String method, String params) {
    return post("{'jsonrpc':'2.0','id':7,'method':'%s','params':%s}".formatted(method, params));
  }

  /** A request of the revision without a handshake, with further fields of its parameters. */
  RawHttp.Response modern(String method, String fields) {
    String meta =
        "{'io.modelcontextprotocol/protocolVersion':'%s','io.modelcontextprotocol/clientCapabilities':{}}"
            .formatted(MODERN);
    return with("MCP-Protocol-Version: " + MODERN, "Mcp-Method: " + method)
        .request(method, "{'_meta':" + meta + fields + "}");
  }

  RawHttp.Response send(String tool, String arguments) {
    return request("tools/call", "{'name':'%s','arguments':%s}".formatted(tool, arguments));
  }

  RawHttp.Response sendModern(String tool, String arguments) {
    return with("Mcp-Name: " + tool)
        .modern("tools/call", ",'name':'%s','arguments':%s".formatted(tool, arguments));
  }

  static Result result(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isEqualTo(200);
    JsonNode result = json(response).path("result");
    assertThat(result.path("content")).as(response.text()).hasSize(1);
    return new Result(result.path("isError").asBoolean(), result.at("/content/0/text").asText());
  }

  JsonNode ok(String tool, String arguments) {
    Result result = result(send(tool, arguments));
    assertThat(result.isError()).as(result.text()).isFalse();
    return result.json();
  }

  String error(String tool, String arguments) {
    Result result = result(send(tool, arguments));
    assertThat(result.isError()).as(result.text()).isTrue();
    return result.text();
  }

  /** The names of the tools, which both generations of the protocol must list alike. */
  List<String> tools() {
    JsonNode tools = json(request("tools/list", "{}")).at("/result/tools");
    assertThat(json(modern("tools/list", "")).at("/result/tools")).isEqualTo(tools);
    return tools.valueStream().map(tool -> tool.path("name").asText()).toList();
  }
}
