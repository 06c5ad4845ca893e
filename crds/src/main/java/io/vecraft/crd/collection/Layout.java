package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonProperty;

/** What is stored beside each node of a graph. */
public enum Layout {
  @JsonProperty("auto")
  AUTO("auto"),
  @JsonProperty("compact")
  COMPACT("compact"),
  @JsonProperty("fast")
  FAST("fast");

  private final String text;

  Layout(String text) {
    this.text = text;
  }

  /** The name in the gateway's API. */
  public String text() {
    return text;
  }
}
