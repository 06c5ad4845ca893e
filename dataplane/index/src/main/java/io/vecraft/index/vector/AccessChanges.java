package io.vecraft.index.vector;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * The {@link GraphAccess} of an index and its codes, which change while the index is in use.
 *
 * <p>A change that needs new codes of the vectors takes effect when all vectors have them, any
 * other at once. What was replaced is freed on another thread, after its last user: a scan may take
 * long, and the caller may have records to apply. Thread-safe.
 */
final class AccessChanges implements AutoCloseable {
  private final FloatEncoding exact;
  private final Object appendLock;
  private final IntSupplier size;

  // Written under appendLock.
  private volatile VectorIndexConfig wanted;
  private volatile GraphAccess access;
  private volatile Optional<PendingCodes> pending = Optional.empty();
  private volatile boolean wasQuantized;

  // Guarded by appendLock.
  private Optional<Thread> lastClosing = Optional.empty();
  private boolean closed;

  /**
   * Codes that get a row for each new vector. Replaced ones are among them until they are freed,
   * because a walk that outlasts them meets later nodes. Guarded by appendLock.
   */
  private final List<VectorEncoding> fed = new ArrayList<>();

  /**
   * Begins with an access, and owns it and its codes.
   *
   * @param wasQuantized whether the graph was built with codes at an earlier time
   * @param appendLock held while a vector is appended
   * @param size vectors that exist
   */
  AccessChanges(
      FloatEncoding exact,
      GraphAccess first,
      boolean wasQuantized,
      Object appendLock,
      IntSupplier size) {
    this.exact = exact;
    this.appendLock = appendLock;
    this.size = size;
    this.wanted = first.config();
    this.access = first;
    this.wasQuantized = wasQuantized || first.encoding() != exact;
    if (first.encoding() != exact) {
      fed.add(first.encoding());
    }
  }

  GraphAccess access() {
    return access;
  }

  /** Scratch space of the present access. */
  Scratch borrow() {
    while (true) {
      GraphAccess present = access;
      try {
        return present.borrow();
      } catch (IllegalStateException e) {
        if (present == access) {
          throw e;
        }
      }
    }
  }

  VectorIndexConfig wanted() {
    return wanted;
  }

  /** Whether the graph has ever been walked with codes of the vectors. */
  boolean wasQuantized() {
    return wasQuantized;
  }

  /** Makes room for the next vector and writes its codes; under the lock of appending. */
  void add(int ordinal, float[] vector) {
    for (VectorEncoding codes : fed) {
      codes.add(ordinal, vector);
    }
    access.ensure(ordinal + 1);
  }

  /** Begins the change to another layout or quantization. */
  void want(VectorIndexConfig next) {
    synchronized (appendLock) {
      if (closed) {
        throw new IllegalStateException("the index is closed");
      }
      wanted = next;
      exact.follow(next);
      if (pending.filter(p -> p.codes().config.quantization() == next.quantization()).isEmpty()) {
        dropPending();
      }
      Quantization present = access.config().quantization();
      if (next.quantization() == Quantization.NONE) {
        use(next, exact);
      } else if (next.quantization() == present) {
        use(next, access.encoding());
      } else {
        if (pending.isEmpty()) {
          pending = Optional.of(new PendingCodes(next, exact, size.getAsInt()));
        }
        if (pending.get().missing(size.getAsInt()) == 0) {
          usePending();
        } else if (next.layout() == Layout.COMPACT) {
          // A node that is short of memory cannot wait for the codes.
          use(next.with(present), access.encoding());
          if (next.quantization() == Quantization.RQ4) {
            releaseCodes();
          }
        }
      }
    }
  }

  /** Leaves the codes in use to the files of checkpoints, for as long as they are used. */
  void releaseCodes() {
    if (access.encoding() instanceof CodeEncoding inUse) {
      inUse.codes.releaseWhenStored(true);
    }
  }

  /** Writes the codes of some more vectors; false if none are wanted. */
  boolean quantizeNext() {
    Optional<PendingCodes> filling = pending;
    if (filling.isEmpty()) {
      return false;
    }
    if (filling.get().fillSome(size.getAsInt())) {
      synchronized (appendLock) {
        if (pending.equals(filling) && filling.get().fillSome(size.getAsInt())) {
          usePending();
        }
      }
    }
    return true;
  }

  /** Vectors that lack codes of either kind. */
  int unencoded() {
    int vectors = size.getAsInt();
    // Until the end of a change all count: the codes of the neighbours may still have to follow.
    return pending.isPresent() ? vectors : access.withoutCodes();
  }

  private void usePending() {
    CodeEncoding codes = pending.orElseThrow().codes();
    fed.add(codes);
    wasQuantized = true;
    use(wanted, codes);
    pending = Optional.empty();
  }

  private void dropPending() {
    pending.ifPresent(PendingCodes::close);
    pending = Optional.empty();
  }

  private void use(VectorIndexConfig next, VectorEncoding encoding) {
    GraphAccess before = access;
    if (before.config().equals(next)) {
      return;
    }
    access = before.replace(next, encoding, size.getAsInt());
    Optional<Thread> earlier = lastClosing;
    Runnable closing =
        () -> {
          // Earlier ones may share codes with it.
          earlier.ifPresent(AccessChanges::awaitEnd);
          before.close();
          if (before.encoding() != encoding) {
            free(before.encoding());
          }
        };
    lastClosing = Optional.of(Thread.ofVirtual().name("replaced-layout").start(closing));
  }

  private void free(VectorEncoding encoding) {
    if (encoding != exact) {
      synchronized (appendLock) {
        fed.remove(encoding);
      }
      encoding.close();
    }
  }

  private static void awaitEnd(Thread closing) {
    boolean interrupted = false;
    while (closing.isAlive()) {
      try {
        closing.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Bytes outside the heap, without those of the exact values. */
  long offHeapBytes() {
    GraphAccess present = access;
    return present.offHeapBytes()
        + (present.encoding() == exact ? 0 : present.encoding().offHeapBytes())
        + pending.map(filling -> filling.codes().offHeapBytes()).orElse(0L);
  }

  /** Waits until nothing uses an access any longer, and frees all codes. */
  @Override
  public void close() {
    Optional<Thread> closing;
    synchronized (appendLock) {
      closed = true;
      dropPending();
      closing = lastClosing;
    }
    closing.ifPresent(AccessChanges::awaitEnd);
    access.close();
    free(access.encoding());
  }
}
