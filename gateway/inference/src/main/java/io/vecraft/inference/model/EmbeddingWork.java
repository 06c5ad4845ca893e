package io.vecraft.inference.model;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * The vectors of some texts as far as they are made, and their place in the queue of a model. The
 * attempts of one request share it. Safe for many threads.
 */
public final class EmbeddingWork {
  private static final AtomicLong ARRIVALS = new AtomicLong();

  private final long arrival = ARRIVALS.incrementAndGet();
  private final AtomicReferenceArray<float[]> vectors;
  private final Runnable check;
  private final Set<Integer> cut = new ConcurrentSkipListSet<>();
  private final AtomicInteger reported = new AtomicInteger();

  public EmbeddingWork(int texts) {
    this(texts, () -> {});
  }

  /** Work whose check runs before each call of a service, and prevents that call by throwing. */
  public EmbeddingWork(int texts, Runnable check) {
    this.vectors = new AtomicReferenceArray<>(texts);
    this.check = check;
  }

  /** Throws if the texts may no longer leave the process. */
  public void beforeSending() {
    check.run();
  }

  /** It is smaller for work that began earlier. */
  long arrival() {
    return arrival;
  }

  public int size() {
    return vectors.length();
  }

  public void set(int position, float[] vector) {
    vectors.set(position, vector);
  }

  /** Notes that only the beginning of a text is embedded. */
  public void noteCut(int position) {
    cut.add(position);
  }

  /** The positions of such texts, in ascending order. */
  public List<Integer> cut() {
    return List.copyOf(cut);
  }

  boolean isOpen(int position) {
    return vectors.get(position) == null;
  }

  /** The positions of the texts that have no vector yet. */
  public List<Integer> open() {
    return IntStream.range(0, size()).filter(this::isOpen).boxed().toList();
  }

  /** How many vectors were added since this was last asked. */
  public int advance() {
    int done = size() - open().size();
    return Math.max(0, done - reported.getAndSet(done));
  }

  /** Passes on the vectors so far, each with its position. */
  public void forEachDone(ObjIntConsumer<float[]> each) {
    IntStream.range(0, size())
        .filter(i -> !isOpen(i))
        .forEach(i -> each.accept(vectors.get(i).clone(), i));
  }

  /** Copies of all vectors; no text may be open. */
  public float[][] vectors() {
    return IntStream.range(0, size()).mapToObj(i -> vectors.get(i).clone()).toArray(float[][]::new);
  }

  /** The message for a caller whose time has run out. */
  public String lateMessage() {
    return "the time ran out after %d of %d texts: repeat the request, which continues there, or send fewer at a time"
        .formatted(size() - open().size(), size());
  }
}
