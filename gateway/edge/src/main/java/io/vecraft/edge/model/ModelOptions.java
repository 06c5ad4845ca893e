package io.vecraft.edge.model;

/**
 * What decides the vector of a text, apart from the weights and the tokenizer.
 *
 * @param normalize whether vectors get the length 1
 * @param maxTokens a longer text is cut; the prefix and the special tokens count
 */
public record ModelOptions(
    Pooling pooling, boolean normalize, int maxTokens, String queryPrefix, String documentPrefix) {}
