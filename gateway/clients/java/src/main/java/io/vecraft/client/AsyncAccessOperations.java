package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What {@link AccessOperations} has, without waiting. Get it by {@link AsyncOperations#access}. */
public final class AsyncAccessOperations {
  private static final String KEYS = "/v1/keys";
  private static final String TOKENS = "/v1/tokens";
  private static final String ROLES = "/v1/roles";
  private static final String IDENTITIES = "/v1/identities";
  private static final String ACCESS = "/v1/access";

  private final AsyncOperations calls;

  AsyncAccessOperations(AsyncOperations calls) {
    this.calls = calls;
  }

  /** See {@link AccessOperations#createKey}. */
  public CompletableFuture<KeyInfo> createKey(KeySpec key) {
    return write(() -> RestRequest.of("POST", KEYS).json(key.fields()), KeyInfo::of);
  }

  /** See {@link AccessOperations#keys}. */
  public CompletableFuture<List<KeyInfo>> keys() {
    return list(KEYS, "keys", KeyInfo::of);
  }

  /** See {@link AccessOperations#changeKey}. */
  public CompletableFuture<KeyInfo> changeKey(String id, KeySpec changes) {
    return write(() -> RestRequest.of("PATCH", byId(KEYS, id)).json(changes.fields()), KeyInfo::of);
  }

  /** See {@link AccessOperations#rotateKey}. */
  public CompletableFuture<KeyInfo> rotateKey(String id, Duration overlap) {
    return rotate(id, overlap, "newest");
  }

  /** See {@link AccessOperations#rotateKeyAgain}. */
  public CompletableFuture<KeyInfo> rotateKeyAgain(String id, Duration overlap) {
    return rotate(id, overlap, "previous");
  }

  /** See {@link AccessOperations#revokeKey}. */
  public CompletableFuture<Void> revokeKey(String id) {
    return delete(() -> byId(KEYS, id));
  }

  /** See {@link AccessOperations#login(String, String)}. */
  public CompletableFuture<AccessToken> login(String name, String password) {
    return login(() -> Map.of("name", name, "password", password));
  }

  /** See {@link AccessOperations#login(String, String, Duration)}. */
  public CompletableFuture<AccessToken> login(String name, String password, Duration ttl) {
    return login(() -> Map.of("name", name, "password", password, "ttl_s", ttl.toSeconds()));
  }

  /** See {@link AccessOperations#createToken}. */
  public CompletableFuture<AccessToken> createToken(TokenSpec token) {
    return write(() -> RestRequest.of("POST", TOKENS).json(token.fields()), AccessToken::of);
  }

  /** See {@link AccessOperations#tokens}. */
  public CompletableFuture<List<AccessToken>> tokens() {
    return list(TOKENS, "tokens", AccessToken::of);
  }

  /** See {@link AccessOperations#allTokens}. */
  public CompletableFuture<List<AccessToken>> allTokens() {
    return list(TOKENS + "?all=true", "tokens", AccessToken::of);
  }

  /** See {@link AccessOperations#revokeToken}. */
  public CompletableFuture<Void> revokeToken(String id) {
    return delete(() -> byId(TOKENS, id));
  }

  /** See {@link AccessOperations#putRole(String, Collection)}. */
  public CompletableFuture<RoleInfo> putRole(String name, Collection<String> permissions) {
    return putRole(name, () -> Map.of("permissions", List.copyOf(permissions)));
  }

  /** See {@link AccessOperations#putRole(String, Collection, Map)}. */
  public CompletableFuture<RoleInfo> putRole(
      String name, Collection<String> permissions, Map<String, ?> readFilter) {
    return putRole(
        name, () -> Map.of("permissions", List.copyOf(permissions), "read_filter", readFilter));
  }

  /** See {@link AccessOperations#role}. */
  public CompletableFuture<RoleInfo> role(String name) {
    return read(() -> path(ROLES, name), answer -> RoleInfo.of(answer.body()));
  }

  /** See {@link AccessOperations#roles}. */
  public CompletableFuture<List<RoleInfo>> roles() {
    return list(ROLES, "roles", RoleInfo::of);
  }

  /** See {@link AccessOperations#deleteRole}. */
  public CompletableFuture<Void> deleteRole(String name) {
    return delete(() -> path(ROLES, name));
  }

  /** See {@link AccessOperations#putIdentity}. */
  public CompletableFuture<IdentityInfo> putIdentity(String name, IdentitySpec identity) {
    return write(
        () -> RestRequest.of("PUT", path(IDENTITIES, name)).json(identity.fields()),
        IdentityInfo::of);
  }

  /** See {@link AccessOperations#identity}. */
  public CompletableFuture<IdentityInfo> identity(String name) {
    return read(() -> path(IDENTITIES, name), answer -> IdentityInfo.of(answer.body()));
  }

  /** See {@link AccessOperations#identities}. */
  public CompletableFuture<List<IdentityInfo>> identities() {
    return list(IDENTITIES, "identities", IdentityInfo::of);
  }

  /** See {@link AccessOperations#deleteIdentity}. */
  public CompletableFuture<Void> deleteIdentity(String name) {
    return delete(() -> path(IDENTITIES, name));
  }

  /** See {@link AccessOperations#setPassword}. */
  public CompletableFuture<IdentityInfo> setPassword(String name, String password) {
    return putPassword(name, () -> Map.of("password", password));
  }

  /** See {@link AccessOperations#changePassword}. */
  public CompletableFuture<IdentityInfo> changePassword(
      String name, String current, String password) {
    return putPassword(name, () -> Map.of("password", password, "current_password", current));
  }

  /** See {@link AccessOperations#addMember}. */
  public CompletableFuture<IdentityInfo> addMember(String group, String member) {
    return write(() -> RestRequest.of("PUT", member(group, member)), IdentityInfo::of);
  }

  /** See {@link AccessOperations#removeMember}. */
  public CompletableFuture<IdentityInfo> removeMember(String group, String member) {
    return write(() -> RestRequest.of("DELETE", member(group, member)), IdentityInfo::of);
  }

  /** See {@link AccessOperations#export}. */
  public CompletableFuture<Map<String, @Nullable Object>> export() {
    return read(() -> ACCESS, answer -> Json.map(answer.body()));
  }

  /** See {@link AccessOperations#apply}. */
  public CompletableFuture<List<AccessChange>> apply(Map<String, ?> document) {
    return putDocument(document, false);
  }

  /** See {@link AccessOperations#preview}. */
  public CompletableFuture<List<AccessChange>> preview(Map<String, ?> document) {
    return putDocument(document, true);
  }

  private CompletableFuture<KeyInfo> rotate(String id, Duration overlap, String keep) {
    return write(
        () ->
            RestRequest.of("POST", byId(KEYS, id) + "/rotate")
                .json(Map.of("overlap_s", overlap.toSeconds(), "keep", keep)),
        KeyInfo::of);
  }

  private CompletableFuture<AccessToken> login(Supplier<Map<String, ?>> body) {
    return write(() -> RestRequest.of("POST", "/v1/sessions").json(body.get()), AccessToken::of);
  }

  private CompletableFuture<RoleInfo> putRole(String name, Supplier<Map<String, ?>> body) {
    return write(() -> RestRequest.of("PUT", path(ROLES, name)).json(body.get()), RoleInfo::of);
  }

  private CompletableFuture<IdentityInfo> putPassword(String name, Supplier<Map<String, ?>> body) {
    return write(
        () -> RestRequest.of("PUT", path(IDENTITIES, name) + "/password").json(body.get()),
        IdentityInfo::of);
  }

  private CompletableFuture<List<AccessChange>> putDocument(
      Map<String, ?> document, boolean dryRun) {
    return calls.send(() ->
        Call.of(
            Call.Kind.WRITE,
            RestRequest.of("PUT", ACCESS).query("dry_run", Boolean.toString(dryRun)).json(document),
            answer -> answer.list("changes", AccessChange::of)));
  }

  private static String path(String list, String name) {
    return list + "/" + RestRequest.encode(name);
  }

  /** A secret must not get into a path, since paths are logged. */
  private static String byId(String list, String id) {
    if (id.startsWith("vk_") || id.startsWith("vt_")) {
      throw Failure.invalid("id", "give the id alone: the 16 digits after " + id.substring(0, 3));
    }
    return path(list, id);
  }

  private static String member(String group, String member) {
    return path(path("/v1/groups", group) + "/members", member);
  }

  private <T> CompletableFuture<T> read(Supplier<String> path, Function<Answer, T> parse) {
    return calls.send(() -> Call.of(Call.Kind.INFO, RestRequest.of("GET", path.get()), parse));
  }

  private <T> CompletableFuture<List<T>> list(
      String path, String field, Function<JsonNode, T> item) {
    return read(() -> path, answer -> answer.list(field, item));
  }

  private <T> CompletableFuture<T> write(
      Supplier<RestRequest> request, Function<JsonNode, T> parse) {
    return calls.send(
        () -> Call.of(Call.Kind.WRITE, request.get(), answer -> parse.apply(answer.body())));
  }

  private CompletableFuture<Void> delete(Supplier<String> path) {
    return write(() -> RestRequest.of("DELETE", path.get()), body -> body).thenApply(body -> null);
  }
}
