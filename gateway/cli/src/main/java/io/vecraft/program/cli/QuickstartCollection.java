package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.cli.output.ModelDownloads;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Creates the collection that the quickstart searches: with a local model, if it can get one. */
record QuickstartCollection(RestClient api, Output out, String name) {
  private static final ModelSource MODEL = ModelSource.parse(ModelSource.EXAMPLE);

  /**
   * Creates it unless it exists, and says what its searches can do.
   *
   * @param data the data directory of the server, if the quickstart has started it
   */
  void prepare(boolean wantsModel, Optional<Path> data) throws IOException {
    Optional<JsonNode> present = describe();
    if (present.isPresent() && !present.get().at("/embedding/model").isTextual()) {
      // An earlier release made the collection without text fields.
      api.send(RestClient.Call.of("PATCH", RestClient.path(name)).body(textFields()));
      lacks("an earlier run made the collection " + name + " without it; drop that to get it");
    } else if (present.isPresent()) {
      out.line(
          "Using the model %s of the earlier run.", present.get().at("/embedding/model").asText());
    } else {
      Optional<String> obstacle = wantsModel ? createWithModel(data) : Optional.of("--no-model");
      if (obstacle.isPresent()) {
        create(RestClient.object().put("provider", "hashing"));
        lacks(obstacle.get());
      }
    }
  }

  private Optional<JsonNode> describe() {
    try {
      return Optional.of(api.get(RestClient.path(name)));
    } catch (ApiException e) {
      if (e.status() == 404) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns why the model cannot be used; empty if the collection has it. */
  private Optional<String> createWithModel(Optional<Path> data) throws IOException {
    try {
      if (data.isPresent()) {
        out.line("The model is %s: 90 MB, downloaded once from Hugging Face.", MODEL.name());
        out.line("It is in %s", ModelDownloads.download(MODEL));
        new AllowedModels(data.get()).add(MODEL);
      }
      create(RestClient.object().put("provider", "onnx").put("model", MODEL.name()));
      return Optional.empty();
    } catch (VecraftException e) {
      return Optional.of(e.reason());
    } catch (ApiException e) {
      if (e.field().orElse("").startsWith("embedding")) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  private void create(ObjectNode embedding) {
    ObjectNode definition = textFields().set("embedding", embedding);
    definition.putObject("schema").put("path", "keyword").put("reviewed_by", "keyword");
    api.send(RestClient.Call.of("PUT", RestClient.path(name)).body(definition));
  }

  private static ObjectNode textFields() {
    ObjectNode body = RestClient.object();
    body.putObject("text_fields").putObject("text");
    return body;
  }

  private void lacks(String reason) {
    out.line("No model is used: %s.", reason);
    out.line("Searches find words and parts of words, but not the same meaning in other words.");
  }
}
