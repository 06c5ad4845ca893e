package io.vecraft.edge.identity;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.access.Wanted.KeySpec;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.Secret;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.RevokeKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** API keys, for REST and gRPC alike. Calls block. Safe for concurrent use. */
public final class KeyService {
  public static final long OVERLAP_DEFAULT_S = Duration.ofDays(1).toSeconds();
  public static final long OVERLAP_MAX_S = Duration.ofDays(365).toSeconds();

  private final AccessChanges changes;
  private final Authenticator authenticator;

  KeyService(AccessChanges changes, Authenticator authenticator) {
    this.changes = changes;
    this.authenticator = authenticator;
  }

  /**
   * A key without its secrets. A time is 0 where there is none.
   *
   * @param owner empty for none
   * @param previousExpiresMs when the secret before the last rotation ends
   * @param lastUsedMs the beginning of the hour of its last use
   */
  public record Key(
      String id,
      String name,
      List<String> grants,
      String owner,
      long createdMs,
      long expiresMs,
      long rotatedMs,
      long previousExpiresMs,
      long lastUsedMs) {}

  /**
   * A key that was created or changed.
   *
   * @param secret if it has a new one, which is shown this once
   * @param stamp what the session's next token holds
   */
  public record Changed(Key key, Optional<Secret> secret, long stamp) {}

  public Changed create(Call call, KeySpec wanted, Secret secret) {
    call.permit().checkCluster();
    AccessChanges.Done done =
        changes.commit(call, request("put_key", secret), draft -> draft.createKey(secret, wanted));
    return changed(done, secret.id(), Optional.of(secret));
  }

  /** A retry brings another secret, which must not look as if it were stored. */
  private static List<String> request(String call, Secret secret) {
    return List.of(call, secret.id(), Secret.randomId());
  }

  public Changed change(Call call, String id, KeySpec wanted) {
    call.permit().checkCluster();
    List<String> request = List.of("change_key", id, wanted.toString());
    return changed(
        changes.commit(call, request, draft -> draft.changeKey(id, wanted)), id, Optional.empty());
  }

  /**
   * Gives a key a new secret; the former one continues for the overlap.
   *
   * @param keepPrevious the secret before the former one continues instead
   */
  public Changed rotate(Call call, String id, long overlapS, boolean keepPrevious) {
    call.permit().checkCluster();
    if (overlapS < 0 || overlapS > OVERLAP_MAX_S) {
      throw Checks.invalid(overlapS + " is not in 0.." + OVERLAP_MAX_S, "overlap_s");
    }
    Secret secret = Secret.ofKey(id);
    long overlapMs = Duration.ofSeconds(overlapS).toMillis();
    AccessChanges.Done done =
        changes.commit(
            call,
            request("rotate_key", secret),
            draft -> draft.rotateKey(secret, overlapMs, keepPrevious));
    return changed(done, id, Optional.of(secret));
  }

  /** Returns the stamp from which on the key is refused. */
  public long revoke(Call call, String id) {
    call.permit().checkCluster();
    List<String> request = List.of("revoke_key", id);
    try {
      return changes.commit(call, request, draft -> draft.revokeKey(id)).stamp();
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.NOT_FOUND || !call.idGiven() || !Secret.isId(id)) {
        throw e;
      }
      // Only the journal knows whether this is the retry of a plain key's revocation.
      RevokeKey revoke = RevokeKey.newBuilder().setKeyId(id).build();
      return changes.append(call, Operation.newBuilder().setRevokeKey(revoke).build(), request);
    }
  }

  /** All keys by id, expired ones too. */
  public List<Key> list(Call call) {
    call.permit().checkCluster();
    AccessState state = changes.state();
    Directory directory = Directory.of(state);
    Map<String, Long> uses = authenticator.uses().all();
    return Directory.keys(state).values().stream()
        .map(key -> describe(key, directory, uses.getOrDefault(key.getId(), 0L)))
        .toList();
  }

  private static Changed changed(AccessChanges.Done done, String id, Optional<Secret> secret) {
    Credential key = Directory.keys(done.state()).get(id);
    if (key == null) {
      throw new VecraftException(
          ErrorCode.NOT_FOUND, "key " + id + " has been revoked since", "key");
    }
    return new Changed(describe(key, Directory.of(done.state()), 0), secret, done.stamp());
  }

  private static Key describe(Credential key, Directory directory, long lastUsedMs) {
    return new Key(
        key.getId(),
        key.getName(),
        key.getGrantsList(),
        directory.nameOf(key.getOwner()),
        key.getCreatedMs(),
        key.getExpiresMs(),
        key.getRotatedMs(),
        key.getPreviousExpiresMs(),
        lastUsedMs);
  }
}
