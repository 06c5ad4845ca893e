package io.vecraft.program.cli.undo;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.vecraft.program.imports.engine.DefaultExpiry;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.rest.ScrollPage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads records of one collection with the very digits that the server has for them.
 *
 * @param dropped names of vectors that are left out
 */
record UndoRecords(RestClient api, String collection, Set<String> dropped) {
  UndoRecords ofTenant(Optional<String> tenant) {
    return new UndoRecords(api.ofTenant(tenant), collection, dropped);
  }

  /**
   * A record at one moment.
   *
   * @param version 0 if it does not exist
   * @param vector as JSON; empty if it has none
   * @param vectors the named ones, as JSON
   * @param passages as JSON; empty if it has none
   * @param metadata as JSON
   */
  record State(long version, String vector, String vectors, String passages, String metadata) {
    static final State ABSENT = new State(0, "", "{}", "", "{}");

    /**
     * In place of the vector of a record that waited for it, or is from before a switch of the
     * embedding.
     */
    private static final String OUTDATED = "outdated";

    boolean isOutdated() {
      return vector.equals(OUTDATED);
    }

    Optional<String> text() {
      try {
        return Optional.ofNullable(RestClient.JSON.readTree(metadata).path("text").textValue())
            .filter(text -> !text.isBlank());
      } catch (JsonProcessingException e) {
        throw new UncheckedIOException(e);
      }
    }

    boolean exists() {
      return version != 0;
    }

    boolean hasContentOf(State other) {
      try {
        return exists() == other.exists()
            && (isOutdated() || other.isOutdated() || vector.equals(other.vector))
            && vectors.equals(other.vectors)
            && RestClient.JSON.readTree(metadata).equals(RestClient.JSON.readTree(other.metadata));
      } catch (JsonProcessingException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** The records that were read. */
  record States(Map<String, State> existing) {
    State of(String id) {
      return existing.getOrDefault(id, State.ABSENT);
    }

    /** The same with texts that have to be embedded again; a removed embedding shows no vectors. */
    States outdated() {
      var changed = new HashMap<>(existing);
      changed.replaceAll((_, state) ->
          state.vector().isEmpty() && state.text().isEmpty()
              ? state
              : new State(state.version(), State.OUTDATED, state.vectors(), "", state.metadata()));
      return new States(changed);
    }

    States withoutDefault(DefaultExpiry expiry) {
      var changed = new HashMap<>(existing);
      changed.replaceAll((_, state) ->
          expiry
              .never(state.metadata().getBytes(StandardCharsets.UTF_8))
              .map(json -> new String(json, StandardCharsets.UTF_8))
              .map(json ->
                  new State(
                      state.version(), state.vector(), state.vectors(), state.passages(), json))
              .orElse(state));
      return new States(changed);
    }
  }

  States at(List<String> ids, long stamp) {
    ObjectNode body = RestClient.object().put("as_of", Long.toString(stamp));
    ids.forEach(body.putArray("ids")::add);
    body.putArray("include").add("metadata").add("vector");
    var states = new HashMap<String, State>();
    byte[] answer;
    try {
      answer = api.bytes(RestClient.Call.of("POST", path("get")).body(body));
    } catch (ApiException e) {
      if (ids.size() == 1 || !e.code().equals("limit_exceeded")) {
        throw e;
      }
      // The records are too large for one answer.
      states.putAll(at(ids.subList(0, ids.size() / 2), stamp).existing());
      states.putAll(at(ids.subList(ids.size() / 2, ids.size()), stamp).existing());
      return new States(states);
    }
    try {
      ScrollPage.read(answer, json -> add(json, answer, states));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new States(states);
  }

  /** A timestamp that is later than every acknowledged write. */
  long now(String anyId) {
    ObjectNode body = RestClient.object().put("consistency_level", "strong");
    body.putArray("ids").add(anyId);
    return api.post(path("get"), body).path("consistency_info").path("as_of").asLong();
  }

  /**
   * The newest entry in the history of a record; empty if the server no longer has any.
   *
   * @param stamp up to which the answer has all writes
   */
  Optional<JsonNode> lastChange(String id, long stamp) {
    ObjectNode body =
        RestClient.object().put("id", id).put("limit", 1).put("min_required_offset", stamp);
    try {
      return Optional.of(api.post(path("history"), body).path("versions").path(0));
    } catch (ApiException e) {
      if (e.code().equals("record_not_found")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String path(String call) {
    return RestClient.path(collection) + "/vectors/" + call;
  }

  private void add(JsonParser json, byte[] answer, Map<String, State> states) throws IOException {
    var fields = new HashMap<String, String>();
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      if (json.nextToken().isScalarValue()) {
        fields.put(field, json.getText());
      } else {
        fields.put(field, field.equals("vectors") ? keptVectors(json, answer) : raw(json, answer));
      }
    }
    states.put(
        fields.getOrDefault("id", ""),
        new State(
            Long.parseLong(fields.getOrDefault("version", "")),
            fields.containsKey("embed_later") ? State.OUTDATED : fields.getOrDefault("vector", ""),
            fields.getOrDefault("vectors", "{}"),
            fields.getOrDefault("passages", ""),
            fields.getOrDefault("metadata", "{}")));
  }

  private String keptVectors(JsonParser json, byte[] answer) throws IOException {
    ObjectNode kept = RestClient.object();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      json.nextToken();
      kept.putRawValue(name, new RawValue(raw(json, answer)));
    }
    return kept.remove(dropped).toString();
  }

  /** The array or object that begins here, as text: a tree of JSON would turn -0.0 into 0.0. */
  private static String raw(JsonParser json, byte[] answer) throws IOException {
    int start = (int) json.currentTokenLocation().getByteOffset();
    int end = (int) json.skipChildren().currentLocation().getByteOffset();
    return new String(answer, start, end - start, StandardCharsets.UTF_8);
  }
}
