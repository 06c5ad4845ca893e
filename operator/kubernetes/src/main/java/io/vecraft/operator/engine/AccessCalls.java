package io.vecraft.operator.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The calls about keys and policies to the gateways of one cluster. */
public final class AccessCalls {
  private static final String KEYS = "/v1/keys";
  private static final int NOT_FOUND = 404;

  private final Gateway gateway;

  public AccessCalls(Gateway gateway) {
    this.gateway = gateway;
  }

  /** The descriptions of the keys that have a name. */
  public List<JsonNode> keysNamed(String name) throws GatewayException {
    return required("GET", KEYS, Optional.empty())
        .path("keys")
        .valueStream()
        .filter(key -> key.path("name").asText().equals(name))
        .toList();
  }

  /** Creates a key; returns its description, with its text in the field {@code key}. */
  public JsonNode createKey(String name, List<String> grants) throws GatewayException {
    return required("POST", KEYS, Optional.of(withGrants(grants).put("name", name)));
  }

  /**
   * Gives a key a new text; returns the same as {@link #createKey}.
   *
   * @param keepsPrevious whether the overlap is for the text before the newest one
   */
  public JsonNode rotateKey(String id, Duration overlap, boolean keepsPrevious)
      throws GatewayException {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("overlap_s", overlap.toSeconds());
    if (keepsPrevious) {
      body.put("keep", "previous");
    }
    return required("POST", KEYS + "/" + id + "/rotate", Optional.of(body));
  }

  /** Leaves a key with these grants, and without an end or an owner. */
  public void resetKey(String id, List<String> grants) throws GatewayException {
    ObjectNode body = withGrants(grants).putNull("expires").putNull("owner");
    required("PATCH", KEYS + "/" + id, Optional.of(body));
  }

  /** Creates a key with a given text. */
  public JsonNode createKey(String name, List<String> grants, String text) throws GatewayException {
    return required(
        "POST", KEYS, Optional.of(withGrants(grants).put("name", name).put("key", text)));
  }

  public boolean accepts(String text) throws GatewayException {
    return gateway.accepts(text);
  }

  public void expireKey(String id, List<String> grants, Instant end) throws GatewayException {
    required(
        "PATCH", KEYS + "/" + id, Optional.of(withGrants(grants).put("expires", end.toString())));
  }

  /** The moment that the cluster was restored to, if it was. */
  public Optional<Instant> restoredTo() throws GatewayException {
    return gateway
        .call("GET", "/v1/cluster", Optional.empty())
        .map(cluster -> cluster.at("/origin/restored_to").textValue())
        .map(Instant::parse);
  }

  /** Revokes a key, if it exists. */
  public void revokeKey(String id) throws GatewayException {
    gateway.call("DELETE", KEYS + "/" + id, Optional.empty());
  }

  /**
   * Replaces the roles, identities and groups of the gateway's owner.
   *
   * @return the changes; empty if the gateways are of a version without policies
   */
  public Optional<JsonNode> apply(ObjectNode document) throws GatewayException {
    return gateway.call("PUT", "/v1/access", Optional.of(document)).map(a -> a.path("changes"));
  }

  private static ObjectNode withGrants(List<String> grants) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    grants.forEach(body.putArray("grants")::add);
    return body;
  }

  private JsonNode required(String method, String path, Optional<ObjectNode> body)
      throws GatewayException {
    String reason = "%s %s was not found: the key is gone, or the gateways are of an older version";
    return gateway
        .call(method, path, body)
        .orElseThrow(() -> new GatewayException(NOT_FOUND, reason.formatted(method, path)));
  }
}
