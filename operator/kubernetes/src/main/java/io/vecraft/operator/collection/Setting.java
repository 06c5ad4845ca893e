package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a resource asks of one field of the gateway's definition of a collection.
 *
 * @param path of the field in the REST API, such as {@code index.m}
 * @param wanted missing where the resource leaves the field alone
 * @param omitted the value that a description stands for when it lacks the field
 * @param fixedAs how messages name the field, if it cannot be changed
 */
record Setting(String path, JsonNode wanted, JsonNode omitted, Optional<String> fixedAs) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A field that can be changed; without a value it is left alone. */
  static Setting of(String path, @Nullable Object wanted) {
    JsonNode none = MissingNode.getInstance();
    return new Setting(
        path, wanted == null ? none : JSON.valueToTree(wanted), none, Optional.empty());
  }

  /** The field cannot be changed; messages use this name for it. */
  Setting fixed(String name) {
    return new Setting(path, wanted, omitted, Optional.of(name));
  }

  /**
   * Gateways omit the field when it has this default. So does the operator, because gateways of
   * earlier releases refuse a field that they do not know.
   */
  Setting omittedAt(Object byDefault) {
    return new Setting(path, wanted, JSON.valueToTree(byDefault), fixedAs);
  }

  /** Whether a new collection has to be given the field. */
  boolean isNeeded() {
    return differsFrom(MissingNode.getInstance());
  }

  /** Whether the gateway's description has another value than the resource asks for. */
  boolean differsFrom(JsonNode description) {
    JsonNode described = description.at("/" + path.replace('.', '/'));
    JsonNode is = described.isMissingNode() ? omitted : described;
    // Texts are compared, because nodes of an int and a long are never equal.
    return !wanted.isMissingNode() && !wanted.toString().equals(is.toString());
  }

  void addTo(ObjectNode body) {
    int dot = path.indexOf('.');
    ObjectNode parent = dot < 0 ? body : body.withObjectProperty(path.substring(0, dot));
    parent.set(path.substring(dot + 1), wanted);
  }
}
