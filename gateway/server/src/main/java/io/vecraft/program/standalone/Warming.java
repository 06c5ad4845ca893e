package io.vecraft.program.standalone;

import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.ShardStats;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM compile the path of a search before clients need it, by searching the largest
 * collection through a {@link WarmingGateway}. Stored data takes the same branches as later
 * searches, so the compiled code stays valid, and the pages of the index are read too.
 *
 * <p>A round begins when a collection has vectors. A second one follows for the first large
 * collection, if the first round saw none: small ones are scanned, which is other code.
 */
final class Warming implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Warming.class);

  /** Enough for the optimizing compiler to take the methods that a search calls once. */
  private static final int SEARCHES = 20_000;

  private static final long LARGE_VECTORS = 10_000;

  /** Searches between two looks at the collections. */
  private static final int BURST = 20;

  /** One of so many bursts is a single request with all its queries. */
  private static final int BURSTS_PER_BATCH = 10;

  /** A round that clients keep from its work ends then: their requests have warmed the server. */
  private static final Duration ROUND_MAX = Duration.ofMinutes(1);

  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration YIELD = Duration.ofMillis(20);

  /** While vectors wait for the graph, a pause is so many times as long as the work before it. */
  private static final int PAUSE_FACTOR = 9;

  /** Opens a gateway for a round. */
  interface Gateways {
    WarmingGateway open() throws IOException;
  }

  private record Target(String collection, int dimension, long vectors, boolean linking) {}

  private final Duration budget;
  private final StorageNode node;
  private final CatalogSource catalogs;
  private final BooleanSupplier busy;
  private final Gateways gateways;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CountDownLatch firstRound = new CountDownLatch(1);
  private final Thread thread = Thread.ofPlatform().name("warming").daemon().unstarted(this::run);
  private volatile int searches;
  private int bursts;

  /**
   * @param budget how long the searches of a round may take together
   * @param node has a replica of every shard
   * @param busy whether a request of a client is in flight
   */
  Warming(
      Duration budget,
      StorageNode node,
      CatalogSource catalogs,
      BooleanSupplier busy,
      Gateways gateways) {
    this.budget = budget;
    this.node = node;
    this.catalogs = catalogs;
    this.busy = busy;
    this.gateways = gateways;
  }

  void start() {
    thread.start();
  }

  void awaitFirstRound() throws InterruptedException {
    firstRound.await();
  }

  /** How many searches were answered so far. */
  int searches() {
    return searches;
  }

  private void run() {
    try {
      long searched = awaitVectors(1) ? round() : 0;
      firstRound.countDown();
      if (searched < LARGE_VECTORS && awaitVectors(LARGE_VECTORS)) {
        round();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("warming up has failed, so the first searches are slower: {}", e.toString());
    } finally {
      firstRound.countDown();
    }
  }

  /** Waits for a collection with so many vectors; false if the server closes before. */
  private boolean awaitVectors(long vectors) {
    for (long lookNanos = 0; pause(POLL.toNanos() + 100 * lookNanos); ) {
      long began = System.nanoTime();
      if (largest().filter(target -> target.vectors() >= vectors).isPresent()) {
        return true;
      }
      lookNanos = System.nanoTime() - began;
    }
    return false;
  }

  /** Returns the size of the collection that was searched last. */
  private long round() throws IOException {
    long began = System.nanoTime();
    int before = searches;
    long workNanos = 0;
    long vectors = 0;
    try (WarmingGateway gateway = gateways.open()) {
      long pauseNanos = 0;
      while (searches - before < SEARCHES
          && workNanos < budget.toNanos()
          && System.nanoTime() - began < ROUND_MAX.toNanos()
          && pause(pauseNanos)) {
        long burstBegan = System.nanoTime();
        Optional<Target> target = largest();
        int answered = target.isPresent() ? burst(gateway, target.get()) : 0;
        long took = System.nanoTime() - burstBegan;
        workNanos += took;
        searches += answered;
        vectors = target.map(Target::vectors).orElse(0L);
        boolean linking = target.filter(Target::linking).isPresent();
        pauseNanos =
            linking || answered < BURST ? Math.max(YIELD.toNanos(), PAUSE_FACTOR * took) : 0;
      }
    }
    LOG.info(
        "warmed up with {} searches, which took {} ms",
        searches - before,
        TimeUnit.NANOSECONDS.toMillis(workNanos));
    return vectors;
  }

  /** Returns how many searches were answered: fewer than all when a client's request came. */
  private int burst(WarmingGateway gateway, Target target) throws IOException {
    // Clients wait for an import all the time, and search as soon as it is complete.
    BooleanSupplier wanted = () -> target.linking() || !busy.getAsBoolean();
    if (!wanted.getAsBoolean() || !gateway.aim(target.collection(), target.dimension())) {
      return 0;
    }
    if (++bursts % BURSTS_PER_BATCH == 0) {
      return gateway.searchMany(BURST) ? BURST : 0;
    }
    int answered = 0;
    while (answered < BURST && wanted.getAsBoolean() && gateway.search()) {
      answered++;
    }
    return answered;
  }

  /** The collection of the largest shard that has caught up with the journal. */
  private Optional<Target> largest() {
    ShardReader largest = null;
    long most = 0;
    boolean linking = false;
    for (ShardReader reader : node.readers()) {
      ShardStats stats;
      try {
        stats = reader.stats();
      } catch (VecraftException dropped) {
        continue;
      }
      long vectors = stats.vectorsIndexed() + stats.vectorsNotIndexed();
      linking |= stats.vectorsNotIndexed() > 0;
      if (vectors > most
          && stats.records() > 0
          && stats.damage().isEmpty()
          && reader.isCurrent()
          && hasDefaultVector(reader)) {
        largest = reader;
        most = vectors;
      }
    }
    if (largest == null) {
      return Optional.empty();
    }
    long vectors = most;
    boolean isLinking = linking;
    return catalogs
        .current()
        .collection(largest.shard().collectionId())
        .map(state -> state.getDefinition())
        .filter(found -> found.getDimension() > 0)
        .map(found -> new Target(found.getName(), found.getDimension(), vectors, isLinking));
  }

  private boolean hasDefaultVector(ShardReader reader) {
    return catalogs
        .current()
        .collection(reader.shard().collectionId())
        .filter(state -> state.getDefinition().getDimension() > 0)
        .isPresent();
  }

  /** Returns false, at once, if the server is closing. */
  private boolean pause(long nanos) {
    try {
      return !closing.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits for the search in flight: an interrupt would close the files that it reads. */
  @Override
  public void close() throws InterruptedException {
    closing.countDown();
    thread.join();
  }
}
