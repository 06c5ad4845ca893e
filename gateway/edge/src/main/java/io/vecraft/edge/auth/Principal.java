package io.vecraft.edge.auth;

/**
 * Who is calling.
 *
 * @param name as the journal records it; it outlives the rotation of a secret
 * @param access what is allowed
 * @param credentialId of the key or token that was shown, for the audit log; empty without one
 */
public record Principal(String name, Access access, String credentialId) {
  /** A caller on the same machine, where keys are not required. */
  public static final Principal LOCAL = new Principal("local", Access.ALL, "");

  /** A caller of what needs no key. */
  public static final Principal NOBODY = new Principal("nobody", Access.NONE, "");
}
