package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * What a text field makes of a text.
 *
 * @param tokens what the index would hold
 * @param queryTerms what a query with this text would rank by
 */
public record Analysis(String language, List<Token> tokens, List<String> queryTerms) {
  /**
   * A term at its place in the text.
   *
   * @param position counts words from 0
   * @param endCodePoint exclusive
   */
  public record Token(String term, int position, int startCodePoint, int endCodePoint) {}

  static Analysis of(Answer answer) {
    return new Analysis(
        Answer.text(answer.body(), "language"),
        answer.list(
            "tokens",
            token ->
                new Token(
                    Answer.text(token, "term"),
                    token.path("position").asInt(),
                    token.path("start").asInt(),
                    token.path("end").asInt())),
        answer.list("query_terms", JsonNode::asText));
  }
}
