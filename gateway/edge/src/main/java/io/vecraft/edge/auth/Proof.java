package io.vecraft.edge.auth;

/** The credential that a caller has shown, kept so that a long call can verify it again. */
public final class Proof {
  /** Of a caller without a credential. */
  public static final Proof NONE = new Proof(Kind.NONE, "", Long.MAX_VALUE);

  /** The kinds of credentials. */
  public enum Kind {
    NONE,
    BOOTSTRAP,
    KEY,
    /** Of a login. */
    SESSION,
    /** Made by a caller, with some of its grants. */
    TOKEN,
    /** Signed by an issuer. */
    SIGNED,
    /** Signed by an issuer, and limited to the grants that it carries. */
    SIGNED_GRANTS
  }

  private final Kind kind;
  private final String text;
  private final long expiresMs;

  Proof(Kind kind, String text, long expiresMs) {
    this.kind = kind;
    this.text = text;
    this.expiresMs = expiresMs;
  }

  public Kind kind() {
    return kind;
  }

  /** When it ends, milliseconds since the epoch; {@link Long#MAX_VALUE} for never. */
  public long expiresMs() {
    return expiresMs;
  }

  /** Whether it stands for a user or subject as a whole, and not for some of its grants. */
  public boolean isOfIdentity() {
    return kind == Kind.SESSION || kind == Kind.SIGNED;
  }

  String text() {
    return text;
  }

  @Override
  public String toString() {
    return kind.toString();
  }
}
