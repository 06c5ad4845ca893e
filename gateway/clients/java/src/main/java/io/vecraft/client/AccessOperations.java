package io.vecraft.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Manages keys, tokens, roles, users and groups. Get it by {@link Operations#access}. */
public final class AccessOperations {
  private final AsyncAccessOperations async;

  AccessOperations(AsyncAccessOperations async) {
    this.async = async;
  }

  /** Creates an API key; only this result has its secret. */
  public KeyInfo createKey(KeySpec key) {
    return Operations.await(async.createKey(key));
  }

  /** All API keys, expired ones too. */
  public List<KeyInfo> keys() {
    return Operations.await(async.keys());
  }

  /** Changes the name, grants, expiry or owner of a key. */
  public KeyInfo changeKey(String id, KeySpec changes) {
    return Operations.await(async.changeKey(id, changes));
  }

  /** Gives a key a new secret; the former one is valid for the overlap. */
  public KeyInfo rotateKey(String id, Duration overlap) {
    return Operations.await(async.rotateKey(id, overlap));
  }

  /**
   * Repeats a rotation whose result was lost: the secret from before it is valid for the overlap.
   */
  public KeyInfo rotateKeyAgain(String id, Duration overlap) {
    return Operations.await(async.rotateKeyAgain(id, overlap));
  }

  /** Revokes an API key. */
  public void revokeKey(String id) {
    Operations.await(async.revokeKey(id));
  }

  /** Makes a session for 12 hours. Give its secret to a new client as the API key. */
  public AccessToken login(String name, String password) {
    return Operations.await(async.login(name, password));
  }

  /** The same for a minute up to 12 hours. */
  public AccessToken login(String name, String password, Duration ttl) {
    return Operations.await(async.login(name, password, ttl));
  }

  /** Makes a token; only this result has its secret. */
  public AccessToken createToken(TokenSpec token) {
    return Operations.await(async.createToken(token));
  }

  /** The caller's valid sessions and tokens. */
  public List<AccessToken> tokens() {
    return Operations.await(async.tokens());
  }

  /** Those of all callers. */
  public List<AccessToken> allTokens() {
    return Operations.await(async.allTokens());
  }

  /** Ends a session or token. */
  public void revokeToken(String id) {
    Operations.await(async.revokeToken(id));
  }

  /** Creates or replaces a custom role. */
  public RoleInfo putRole(String name, Collection<String> permissions) {
    return Operations.await(async.putRole(name, permissions));
  }

  /** The same for a role that reads only the records which a filter in its JSON form matches. */
  public RoleInfo putRole(String name, Collection<String> permissions, Map<String, ?> readFilter) {
    return Operations.await(async.putRole(name, permissions, readFilter));
  }

  /** A predefined or custom role. */
  public RoleInfo role(String name) {
    return Operations.await(async.role(name));
  }

  /** The predefined roles, then the custom ones. */
  public List<RoleInfo> roles() {
    return Operations.await(async.roles());
  }

  /** Deletes a custom role that is not granted. */
  public void deleteRole(String name) {
    Operations.await(async.deleteRole(name));
  }

  /** Creates or changes a user, subject or group. */
  public IdentityInfo putIdentity(String name, IdentitySpec identity) {
    return Operations.await(async.putIdentity(name, identity));
  }

  /** A user, subject or group. */
  public IdentityInfo identity(String name) {
    return Operations.await(async.identity(name));
  }

  /** All users, subjects and groups. */
  public List<IdentityInfo> identities() {
    return Operations.await(async.identities());
  }

  /** Deletes an identity, and revokes the keys that it owns. */
  public void deleteIdentity(String name) {
    Operations.await(async.deleteIdentity(name));
  }

  /** Sets the password of another user, which ends that user's sessions. */
  public IdentityInfo setPassword(String name, String password) {
    return Operations.await(async.setPassword(name, password));
  }

  /** Changes the caller's own password, which ends this session too. */
  public IdentityInfo changePassword(String name, String current, String password) {
    return Operations.await(async.changePassword(name, current, password));
  }

  /** Adds a user or subject to a group; returns the group. */
  public IdentityInfo addMember(String group, String member) {
    return Operations.await(async.addMember(group, member));
  }

  /** Removes a member from a group; returns the group. */
  public IdentityInfo removeMember(String group, String member) {
    return Operations.await(async.removeMember(group, member));
  }

  /** The custom roles, identities and groups that no Kubernetes resource manages. */
  public Map<String, @Nullable Object> export() {
    return Operations.await(async.export());
  }

  /** Replaces what {@link #export} returns: what the document does not list is deleted. */
  public List<AccessChange> apply(Map<String, ?> document) {
    return Operations.await(async.apply(document));
  }

  /** Checks a document, and returns what {@link #apply} would change. */
  public List<AccessChange> preview(Map<String, ?> document) {
    return Operations.await(async.preview(document));
  }
}
