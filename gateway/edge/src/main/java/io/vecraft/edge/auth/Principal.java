package io.vecraft.edge.auth;

/**
 * Who is calling.
 *
 * @param name as the journal records it; the id of the key
 * @param grants what is allowed
 * @param credential distinguishes keys that have one name after the other, without telling them;
 *     empty where a name has one key
 */
public record Principal(String name, Grants grants, String credential) {
  /** A caller on the same machine, where keys are not required. */
  public static final Principal LOCAL = new Principal("local", Grants.ALL);

  /** A caller of what needs no key. */
  public static final Principal NOBODY = new Principal("nobody", Grants.NONE);

  /** With the only key of the name. */
  public Principal(String name, Grants grants) {
    this(name, grants, "");
  }
}
