package io.vecraft.program.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Creates collections with the defaults of the command line. */
public final class CollectionCreation {
  private CollectionCreation() {}

  /** A local model gets passages. A definition with a digest is a copy, and stays as it is. */
  public static RestClient.Answer send(RestClient api, String name, ObjectNode definition) {
    RestClient.Call put = RestClient.Call.of("PUT", RestClient.path(name));
    JsonNode embedding = definition.path("embedding");
    if (embedding.path("provider").asText().equals("onnx")
        && !embedding.has("passages")
        && !embedding.has("digest")) {
      ObjectNode withPassages = definition.deepCopy();
      withPassages.withObjectProperty("embedding").put("passages", true);
      try {
        return api.send(put.body(withPassages));
      } catch (ApiException e) {
        // The default fails no call: the collection may exist without, or the server be older.
        if (e.status() != 400 && e.status() != 409) {
          throw e;
        }
      }
    }
    return api.send(put.body(definition));
  }
}
