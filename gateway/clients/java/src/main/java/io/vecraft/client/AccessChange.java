package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * One difference between a document of access and what the server has.
 *
 * @param action {@code create}, {@code update} or {@code delete}
 * @param kind {@code role}, {@code user}, {@code subject}, {@code group}, or {@code key} for one
 *     that goes with its owner
 * @param fields that differ
 */
public record AccessChange(String action, String kind, String name, List<String> fields) {
  static AccessChange of(JsonNode change) {
    return new AccessChange(
        Answer.text(change, "action"),
        Answer.text(change, "kind"),
        Answer.text(change, "name"),
        AccessJson.texts(change, "fields"));
  }
}
