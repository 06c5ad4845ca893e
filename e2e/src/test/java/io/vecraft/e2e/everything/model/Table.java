package io.vecraft.e2e.everything.model;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A collection from its creation to its drop, whatever names it has. A collection that is created
 * again under the same name is another table.
 */
public final class Table {
  private final JsonNode definition;
  private volatile long id;

  public Table(JsonNode definition) {
    this.definition = definition;
  }

  public JsonNode definition() {
    return definition;
  }

  /** The id that the server gave it; 0 until its creation is answered. */
  public long id() {
    return id;
  }

  public void created(long givenId) {
    id = givenId;
  }

  @Override
  public String toString() {
    return "collection " + id;
  }
}
