package io.vecraft.common.rpc;

import java.util.Set;

/** A service with unary methods that an {@link InternalServer} answers without another thread. */
public interface NonBlocking {
  /** The full names of the methods that wait for nothing, not even a disk, and compute little. */
  Set<String> nonBlockingMethods();
}
