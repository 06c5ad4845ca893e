package io.vecraft.program.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the metadata of one record, or of all that match a filter. */
@Command(
    name = "patch",
    description = "Change the metadata of a record, or of all records that match a filter.")
final class PatchCommand extends RecordsCommand {
  @Parameters(index = "0", paramLabel = "COLLECTION", description = "Where they are.")
  String collection = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "The one record.")
  Optional<String> id = Optional.empty();

  @Option(
      names = "--metadata",
      paramLabel = "JSON",
      description = "An object with the keys to set; null removes a key.")
  Optional<String> metadata = Optional.empty();

  @Option(names = "--replace", description = "Replace the object instead of merging into it.")
  boolean replace;

  @Option(
      names = "--at",
      paramLabel = "PATH",
      description =
          "The object that --metadata is for, such as a.b, a[0] or a[]; by default the whole.")
  Optional<String> at = Optional.empty();

  @Option(
      names = "--remove",
      paramLabel = "PATH",
      description = "A path to remove first, such as a.b or a[].b; may be repeated.")
  List<String> remove = new ArrayList<>();

  @Option(
      names = "--filter",
      paramLabel = "FILTER",
      description = "All records that match now and do not change during the call.")
  Optional<String> filter = Optional.empty();

  @Option(
      names = "--if-version",
      paramLabel = "VERSION",
      description = "Only if this is its version; with an id.")
  Optional<String> ifVersion = Optional.empty();

  @Override
  protected int run(RestClient api, Output out) {
    if (id.isEmpty() == filter.isEmpty()) {
      throw new UsageException("give an id or --filter, one of the two");
    }
    if (ifVersion.isPresent() && id.isEmpty()) {
      throw new UsageException("--if-version needs an id");
    }
    if (metadata.isEmpty() && (remove.isEmpty() || replace || at.isPresent())) {
      throw new UsageException("give --metadata, or --remove alone");
    }
    ObjectNode body = RestClient.object();
    metadata.ifPresent(json -> body.set("metadata", changes(json)));
    if (replace) {
      body.put("replace", true);
    }
    at.ifPresent(path -> body.put("at", path));
    remove.forEach(path -> body.withArrayProperty("remove").add(path));
    id.ifPresent(one -> body.put("id", one));
    ifVersion.ifPresent(version -> body.put("if_version", version));
    filter.ifPresent(text -> body.set("filters", SearchCommand.filter(text)));
    JsonNode answer = api.post(RestClient.path(collection) + "/vectors/patch", body);
    if (connection.json) {
      out.json(answer);
    } else if (id.isPresent()) {
      out.line("Patched: %s", TerminalText.printable(id.get()));
    } else {
      out.line(
          "Patched %s; skipped %,d that changed during the call or would become too large.",
          TextFormatter.records(answer.path("updated").asLong()), answer.path("skipped").asLong());
    }
    return ExitCodes.OK;
  }

  private static JsonNode changes(String metadata) {
    try {
      JsonNode read =
          RestClient.JSON.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(metadata);
      if (read.isObject()) {
        return read;
      }
    } catch (JsonProcessingException e) {
      throw new UsageException("--metadata is not JSON: " + e.getOriginalMessage());
    }
    throw new UsageException("--metadata needs a JSON object, such as {\"seen\": true}");
  }
}
