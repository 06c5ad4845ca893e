package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/** The architectures that a {@link BertGraph} builds. */
enum Encoder {
  BERT,
  /** Also XLM-RoBERTa and CamemBERT. */
  ROBERTA,
  /** It has no types of tokens, and its attention depends on their distances. */
  MPNET;

  static final String NAMES = "BERT, RoBERTa, XLM-RoBERTa and MPNet";

  /** By the content of {@code config.json}. */
  static Optional<Encoder> of(JsonNode config) {
    return switch (config.path("model_type").asText()) {
      case "bert" -> Optional.of(BERT);
      case "roberta", "xlm-roberta", "camembert" -> Optional.of(ROBERTA);
      case "mpnet" -> Optional.of(MPNET);
      default -> Optional.empty();
    };
  }

  /** The row of the first token among the embeddings of positions. */
  int firstPosition(JsonNode config) {
    return switch (this) {
      case BERT -> 0;
      case ROBERTA -> config.path("pad_token_id").asInt(1) + 1;
      case MPNET -> 2;
    };
  }

  /** The name that this architecture has for a part of BERT. */
  String part(String name) {
    return switch (this) {
      case BERT -> name;
      case ROBERTA ->
          name.replaceFirst("^classifier", "classifier.out_proj")
              .replace("pooler.dense", "classifier.dense");
      case MPNET ->
          name.replaceFirst("attention\\.self\\.(.)[a-z]+", "attention.attn.$1")
              .replace("attention.output.dense", "attention.attn.o")
              .replace("attention.output.", "attention.")
              .replaceFirst("^classifier", "classifier.out_proj")
              .replace("pooler.dense", "classifier.dense");
    };
  }
}
