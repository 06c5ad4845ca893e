package io.vecraft.edge;

import com.linecorp.armeria.common.FlagsProvider;

/**
 * Settings of the HTTP server that it takes from the class path alone (listed in {@code
 * META-INF/services}).
 */
public final class ServerFlags implements FlagsProvider {
  private static final String OFF = "off";

  @Override
  public int priority() {
    return 1;
  }

  /** A semicolon belongs to the id of a record: what follows it must not be cut off. */
  @Override
  public Boolean allowSemicolonInPathComponent() {
    return true;
  }

  /** The caches of paths and routes wake another thread, which costs more than they save. */
  @Override
  public String parsedPathCacheSpec() {
    return OFF;
  }

  @Override
  public String routeCacheSpec() {
    return OFF;
  }

  @Override
  public String routeDecoratorCacheSpec() {
    return OFF;
  }
}
