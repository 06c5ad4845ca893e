package io.vecraft.edge.auth;

import io.vecraft.coordinator.AliasGuard;
import java.util.Optional;

/**
 * What the engine needs for a read or a write. Only a {@link Permit} whose check has passed makes
 * one.
 */
public final class CallScope {
  private final Optional<String> tenant;
  private final AliasGuard guard;

  CallScope(Optional<String> tenant, AliasGuard guard) {
    this.tenant = tenant;
    this.guard = guard;
  }

  /** The tenant that the call names, or else the only one that its caller may be. */
  public Optional<String> tenant() {
    return tenant;
  }

  /** The collections that the call may use, each with the filter that holds in it. */
  public AliasGuard guard() {
    return guard;
  }
}
