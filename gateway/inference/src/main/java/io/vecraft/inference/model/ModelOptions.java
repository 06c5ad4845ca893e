package io.vecraft.inference.model;

/**
 * What decides the vector of a text, apart from the weights and the tokenizer.
 *
 * @param normalize whether vectors get the length 1
 * @param maxTokens a longer text is cut; the prefix and the special tokens count
 */
public record ModelOptions(
    Pooling pooling,
    boolean normalize,
    int maxTokens,
    String queryPrefix,
    String documentPrefix,
    Rare rare) {

  public ModelOptions(
      Pooling pooling,
      boolean normalize,
      int maxTokens,
      String queryPrefix,
      String documentPrefix) {
    this(pooling, normalize, maxTokens, queryPrefix, documentPrefix, Rare.NONE);
  }

  /**
   * The options that few models have. A definition names only those that are set, so an earlier
   * release serves all other models, and refuses texts that it would embed wrongly.
   *
   * @param lowerCase whether texts are put in lower case before the tokenizer gets them
   * @param skipPrefix whether pooling leaves out the tokens of the prefix
   * @param keepEnd whether a long text loses its beginning, not its end
   * @param truncateDim how many of a vector's first numbers are kept; 0 for all
   */
  public record Rare(boolean lowerCase, boolean skipPrefix, boolean keepEnd, int truncateDim) {
    public static final Rare NONE = new Rare(false, false, false, 0);
  }

  public boolean hasPrefix() {
    return !queryPrefix.isEmpty() || !documentPrefix.isEmpty();
  }

  ModelOptions with(Pooling other) {
    return new ModelOptions(other, normalize, maxTokens, queryPrefix, documentPrefix, rare);
  }
}
