package io.vecraft.edge.auth;

import java.net.InetAddress;

/**
 * Who is calling.
 *
 * @param name as the journal records it; it outlives the rotation of a secret
 * @param access what is allowed
 * @param credentialId of the key or token that was shown, for the audit log; empty without one
 * @param proof the credential itself
 */
public record Principal(String name, Access access, String credentialId, Proof proof) {
  /** A caller on the same machine, where keys are not required. */
  public static final Principal LOCAL = new Principal("local", Access.ALL, "");

  /** A caller of what needs no key. */
  public static final Principal NOBODY = new Principal("nobody", Access.NONE, "");

  /** A caller that is logging in, of which only the address is known. */
  public static Principal at(InetAddress address) {
    return new Principal(address.getHostAddress(), Access.NONE, "");
  }

  /** One that has shown no credential. */
  public Principal(String name, Access access, String credentialId) {
    this(name, access, credentialId, Proof.NONE);
  }
}
