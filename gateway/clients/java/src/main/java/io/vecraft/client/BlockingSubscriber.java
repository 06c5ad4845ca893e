package io.vecraft.client;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * What a publisher sends, for a thread that waits for it. It holds at most {@link #AHEAD} items.
 */
final class BlockingSubscriber<T> implements Flow.Subscriber<T>, Iterator<T> {
  private static final int AHEAD = 256;

  private final BlockingQueue<Signal<T>> signals = new LinkedBlockingQueue<>();
  private volatile Flow.@Nullable Subscription subscription;
  private volatile boolean isClosed;
  private int taken;
  private @Nullable Signal<T> next;

  private BlockingSubscriber() {}

  /** An item, a failure, or the end. */
  private record Signal<T>(Optional<T> item, Optional<Throwable> failure) {}

  /** Subscribes; closing the stream cancels the subscription. */
  static <T> Stream<T> stream(Flow.Publisher<T> publisher) {
    BlockingSubscriber<T> items = new BlockingSubscriber<>();
    publisher.subscribe(items);
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(items, Spliterator.ORDERED), false)
        .onClose(items::close);
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    if (isClosed) {
      given.cancel();
    } else {
      given.request(AHEAD);
    }
  }

  @Override
  public void onNext(T item) {
    signals.add(new Signal<>(Optional.of(item), Optional.empty()));
  }

  @Override
  public void onError(Throwable failure) {
    signals.add(new Signal<>(Optional.empty(), Optional.of(failure)));
  }

  @Override
  public void onComplete() {
    signals.add(new Signal<>(Optional.empty(), Optional.empty()));
  }

  @Override
  public boolean hasNext() {
    return peek().item().isPresent();
  }

  @Override
  public T next() {
    T item = peek().item().orElseThrow(NoSuchElementException::new);
    next = null;
    Flow.Subscription current = subscription;
    if (++taken == AHEAD / 2 && current != null) {
      taken = 0;
      current.request(AHEAD / 2);
    }
    return item;
  }

  private Signal<T> peek() {
    Signal<T> known = next;
    if (known == null) {
      try {
        known = signals.take();
      } catch (InterruptedException e) {
        throw Operations.interrupted();
      }
      next = known;
    }
    Throwable failure = known.failure().orElse(null);
    if (failure != null) {
      throw failure instanceof RuntimeException e ? e : new CompletionException(failure);
    }
    return known;
  }

  private void close() {
    isClosed = true;
    Flow.Subscription current = subscription;
    if (current != null) {
      current.cancel();
    }
  }
}
