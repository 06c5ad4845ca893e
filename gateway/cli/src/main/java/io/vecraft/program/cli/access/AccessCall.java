package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.DurationText;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** What the commands of access share. */
abstract class AccessCall extends ClientCommand {
  static String identityPath(String name) {
    return "/v1/identities/" + RestClient.encode(name);
  }

  /** The id of a key or token in a path. A secret must not get there, since paths are logged. */
  static String idSegment(String id) {
    if (id.startsWith("vk_") || id.startsWith("vt_")) {
      throw new UsageException("give the id alone: the 16 digits after " + id.substring(0, 3));
    }
    return RestClient.encode(id);
  }

  static JsonNode send(RestClient api, String method, String path) {
    return api.send(RestClient.Call.of(method, path)).body();
  }

  static JsonNode send(RestClient api, String method, String path, JsonNode body) {
    return api.send(RestClient.Call.of(method, path).body(body)).body();
  }

  /** Sets a list that was given; the quotes around a name with a comma are no part of it. */
  static void putList(ObjectNode body, String field, List<String> values) {
    if (!values.isEmpty()) {
      ArrayNode list = body.putArray(field);
      values.forEach(value -> list.add(value.replace("\"", "")));
    }
  }

  /** The same for a list that the option {@code --no-FIELD} empties. */
  static void putList(ObjectNode body, String field, List<String> values, boolean none) {
    if (none && !values.isEmpty()) {
      throw new UsageException("--no-" + field + " contradicts the " + field + " that are given");
    }
    if (none) {
      body.putArray(field);
    }
    putList(body, field, values);
  }

  static void requireChange(ObjectNode body) {
    if (body.isEmpty()) {
      throw new UsageException("nothing to change; --help lists the options");
    }
  }

  /** A route that creates also changes, so a command that creates looks first. */
  static void requireNew(RestClient api, String path, String name) {
    try {
      var unused = api.get(path);
    } catch (ApiException e) {
      // A caller may have the right to manage access without the right to read it.
      if (e.status() == 404 || e.status() == 403) {
        return;
      }
      throw e;
    }
    throw new ApiException(
        409, "conflict", name + " exists; change it with the command set", "", "");
  }

  /** Users and groups share their names, so a command for one kind must not change the other. */
  static JsonNode requireKind(RestClient api, String name, boolean group) {
    JsonNode found = api.get(identityPath(name));
    String kind = found.path("kind").asText();
    if (kind.equals("group") != group) {
      String reason = "no %s %s; it is a %s".formatted(group ? "group" : "user", name, kind);
      throw new ApiException(404, "not_found", reason, "", "");
    }
    return found;
  }

  static long seconds(String option, String text) {
    try {
      return DurationText.parse(text).toSeconds();
    } catch (IllegalArgumentException e) {
      throw new UsageException(option + " " + e.getMessage());
    }
  }

  /** Prints the answer if JSON is wanted, else a sentence. */
  final int done(Output out, JsonNode answer, String sentence) {
    if (connection.json) {
      out.json(answer);
    } else {
      out.line(TerminalText.printable(sentence));
    }
    return ExitCodes.OK;
  }

  /** Prints a secret alone on standard output, so that a script can take it. */
  final int secret(Output out, JsonNode answer, String field, String note) {
    if (!connection.json) {
      commandLine().getErr().println(note);
    }
    return done(out, answer, answer.path(field).asText());
  }

  /** Prints an answer's list as a table of those columns that some row has. */
  final int table(Output out, JsonNode answer, String list, String none, String... columns) {
    if (connection.json || answer.path(list).isEmpty()) {
      return done(out, answer, none);
    }
    List<String> shown =
        Arrays.stream(columns)
            .filter(c -> answer.path(list).valueStream().anyMatch(row -> row.has(c)))
            .toList();
    out.table(
        shown.stream().map(column -> column.toUpperCase(Locale.ROOT)).toList(),
        answer
            .path(list)
            .valueStream()
            .map(row -> shown.stream().map(c -> cell(row.path(c))).toList())
            .toList());
    return ExitCodes.OK;
  }

  /** Prints an object, a line for each field. */
  final int fields(Output out, JsonNode answer) {
    if (connection.json) {
      out.json(answer);
    } else {
      answer
          .properties()
          .forEach(field -> out.line("%-13s %s", field.getKey(), cell(field.getValue())));
    }
    return ExitCodes.OK;
  }

  static String cell(JsonNode value) {
    String text =
        value.isArray()
            ? String.join(", ", value.valueStream().map(JsonNode::asText).toList())
            : value.isObject() ? value.toString() : value.asText();
    return text.isEmpty() ? "-" : TerminalText.printable(text);
  }
}
