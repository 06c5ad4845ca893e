package io.vecraft.storage.read;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.Tokenizer;
import io.vecraft.proto.storage.TokenRules;

/** The tokenizer of a condition as a message. The constants have the same names in both. */
final class WireTokens {
  private WireTokens() {}

  static TokenRules toWire(Filter.Tokens tokens) {
    Tokenizer rules = tokens.tokenizer();
    return TokenRules.newBuilder()
        .setMatch(TokenRules.Match.valueOf(tokens.match().name()))
        .setSplit(TokenRules.Split.valueOf(rules.split().name()))
        .setLowercase(rules.lowercase())
        .setAsciiFolding(rules.asciiFolding())
        .setMinLength(rules.minLength())
        .setMaxLength(rules.maxLength())
        .addAllStopWords(rules.stopWords())
        .build();
  }

  /**
   * The condition.
   *
   * @throws IllegalArgumentException when the lengths allow no word
   */
  static Filter.Tokens fromWire(FieldPath field, String words, TokenRules rules) {
    OlderProcess.refuseAnythingUnknown(OlderProcess.EITHER, rules);
    return new Filter.Tokens(
        field,
        Filter.Words.Match.valueOf(rules.getMatch().name()),
        words,
        new Tokenizer(
            Tokenizer.Split.valueOf(rules.getSplit().name()),
            rules.getLowercase(),
            rules.getAsciiFolding(),
            rules.getMinLength(),
            rules.getMaxLength(),
            rules.getStopWordsList()));
  }
}
