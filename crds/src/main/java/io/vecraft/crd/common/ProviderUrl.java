package io.vecraft.crd.common;

/** Syntax of the URL of an embedding provider, for validation rules. */
public final class ProviderUrl {
  /** Maximum length. */
  public static final int CHARS_MAX = 1_024;

  /**
   * CEL expression that validates the string {@code u}. It rejects everything that a gateway would
   * refuse, and {@code $}, with which Kubernetes starts a variable in an argument.
   */
  public static final String RULE =
      "u.matches(r'^https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~:@+=,-]+)*/?([?]api-version=[A-Za-z0-9.-]+)?$') &&"
          + " !u.contains('..')";

  /** Description of {@link #RULE} for error messages. */
  public static final String WORDS =
      "http:// or https://, a host, and where needed a port, a path and ?api-version=VERSION, without user,"
          + " fragment, '%', '..' or '//'";

  private ProviderUrl() {}
}
