package io.vecraft.crd.common;

/** Syntax of a grant, for validation rules. The gateways check the names in it. */
public final class GrantText {
  /** Maximum length. */
  public static final int CHARS_MAX = 512;

  /** CEL expression that validates the string {@code g}. */
  public static final String RULE =
      "g.matches('^[a-z][a-z0-9-]*(:([^:/*]+[*]?|[*])(/[A-Za-z0-9._:-]+)?)?$')";

  /** Description of {@link #RULE} for error messages. */
  public static final String WORDS =
      "a role, alone or followed by :COLLECTION, :PREFIX* or :COLLECTION/TENANT";

  private GrantText() {}
}
