package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Converts texts to vectors. */
public enum EmbeddingProvider {
  /** The gateways themselves, without a model. */
  @JsonProperty("Hashing")
  HASHING("hashing"),
  /** A service with the API of OpenAI. */
  @JsonProperty("OpenAI")
  OPEN_AI("openai"),
  /** A model that runs in the gateways. */
  @JsonProperty("ONNX")
  ONNX("onnx");

  private final String text;

  EmbeddingProvider(String text) {
    this.text = text;
  }

  /** The name in the gateway's API. */
  public String text() {
    return text;
  }
}
