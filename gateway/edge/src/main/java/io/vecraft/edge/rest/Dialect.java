package io.vecraft.edge.rest;

import io.vecraft.common.error.VecraftException;
import org.jspecify.annotations.Nullable;

/** What differs between the APIs that a {@link RestService} can serve, apart from their routes. */
public interface Dialect {
  /**
   * The answer of an error, made with {@link Answer#error}.
   *
   * @param nanos that the request has taken
   */
  Answer error(VecraftException e, String requestId, long nanos);

  /** The error of a path that has no route. */
  VecraftException noSuchPath();

  /** The path by which the route of a request is found. */
  default String routed(String path) {
    return path;
  }

  /** False for the API of another product. */
  default boolean isNative() {
    return true;
  }

  /** Whether an unknown query parameter is left to the handler instead of being refused. */
  default boolean takesUnknownParameters() {
    return false;
  }

  /**
   * The time that a request has.
   *
   * @param query of its target, not yet checked
   * @param usualMs what its headers ask for, or the default
   */
  default long timeoutMs(@Nullable String query, long usualMs) {
    return usualMs;
  }
}
