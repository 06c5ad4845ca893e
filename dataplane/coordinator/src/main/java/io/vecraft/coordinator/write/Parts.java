package io.vecraft.coordinator.write;

import com.google.protobuf.ByteString;
import io.vecraft.coordinator.request.WriteContext;

/**
 * The numbered parts of a request that is journaled in several steps. A retry takes the same steps,
 * so it finds each under the same id. No number is left out, because readers of a request's records
 * end at the first missing one. For one thread.
 */
final class Parts {
  private final WriteContext request;
  private final ByteString digest;
  private int first;
  private int used;

  /** The first step has the request's own id. */
  Parts(WriteContext request, ByteString digest) {
    this.request = request;
    this.digest = digest;
  }

  /** Of the whole request; every part has it. */
  ByteString digest() {
    return digest;
  }

  /** A part of the present step, from 0; the caller journals a record under it. */
  WriteContext get(int part) {
    used = Math.max(used, part + 1);
    return first + part == 0 ? request : request.part(first + part);
  }

  /** Ends the present step. */
  void nextStep() {
    first += used;
    used = 0;
  }
}
