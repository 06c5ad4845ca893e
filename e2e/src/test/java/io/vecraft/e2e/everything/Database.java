package io.vecraft.e2e.everything;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.model.Ledger;
import io.vecraft.e2e.everything.model.Names;
import io.vecraft.e2e.everything.model.Table;
import io.vecraft.e2e.everything.server.Server;
import io.vecraft.e2e.everything.server.Traces;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The database under test, as features and maintenance see it. Safe for concurrent use. */
public final class Database {
  /** The collections. Each may be missing for a moment, and may have further names. */
  public static final List<String> COLLECTIONS = List.of("a", "b");

  private final Server server;
  private final Api api;
  private final Clock clock;
  private final List<Feature> features;
  private final Ledger ledger;
  private final Names names = new Names();
  private final List<Pattern> expectedErrors = new CopyOnWriteArrayList<>();

  /** Clients hold it shared for each use of a feature. */
  private final ReadWriteLock traffic = new ReentrantReadWriteLock(/* fair= */ true);

  private final AtomicLong uses = new AtomicLong();
  private volatile int pauses;

  Database(Server server, Api api, Clock clock, List<Feature> features, Ledger ledger) {
    this.server = server;
    this.api = api;
    this.clock = clock;
    this.features = features;
    this.ledger = ledger;
  }

  public Server server() {
    return server;
  }

  public Api api() {
    return api;
  }

  public Clock clock() {
    return clock;
  }

  public Names names() {
    return names;
  }

  /** What errors in the log may say, because the test has caused them. */
  public List<Pattern> expectedErrors() {
    return expectedErrors;
  }

  List<Feature> features() {
    return features;
  }

  Ledger ledger() {
    return ledger;
  }

  /** The tenants that requests choose from; the empty one without tenancy. */
  public List<String> tenants() {
    List<String> named = features.stream().flatMap(feature -> feature.tenants().stream()).toList();
    return named.isEmpty() ? List.of("") : named;
  }

  /** Creates a collection with all features of the seed, and with random settings. */
  public void create(String name, Dice dice) {
    ObjectNode definition =
        Api.json(
            "{'shards':%d,'time_travel_window_s':%d}",
            1 + dice.nextInt(3), Clock.WINDOW.toSeconds());
    features.forEach(feature -> feature.define(definition, dice));
    var table = new Table(definition);
    names.change(
        tables -> tables.put(name, table),
        () -> {
          JsonNode created = api.ok("PUT", "/collections/" + name, definition);
          table.created(created.required("id").asLong());
          clock.acknowledged(created.required("created").asLong());
        });
    features.forEach(feature -> feature.created(this, name));
  }

  /** Drops a collection with its aliases, and returns what it was. */
  public Table drop(String name) {
    Table table = names.present().get(name);
    names.change(
        tables -> tables.values().removeIf(table::equals),
        () -> api.ok("DELETE", "/collections/" + name, ""));
    return table;
  }

  /** Waits until no process keeps anything of a table that was dropped. */
  public void awaitGone(Table table) {
    Supplier<List<String>> traces = () -> Traces.of(server, "/collection-" + table.id());
    api.await(() -> "the end of " + traces.get(), () -> traces.get().isEmpty());
  }

  /**
   * Sends a request for a random collection, which keeps its name meanwhile.
   *
   * @param request gets the collection's path and description
   */
  public Table withCollection(Dice dice, BiConsumer<String, JsonNode> request) {
    var chosen = new AtomicReference<Table>();
    names.exclusively(() -> {
      String name = dice.one(COLLECTIONS);
      chosen.set(names.present().get(name));
      request.accept("/collections/" + name, api.get("/collections/" + name).ok());
    });
    return chosen.get();
  }

  /** The description of a table; empty once it is dropped. */
  public Optional<JsonNode> describe(Table table) {
    return api.get("/collections")
        .ok()
        .path("collections")
        .valueStream()
        .filter(collection -> collection.path("id").asLong() == table.id())
        .findFirst();
  }

  /** Waits until a table's description meets a condition; false if it is dropped before. */
  public boolean awaitDescription(Table table, String what, Predicate<JsonNode> condition) {
    var last = new AtomicReference<Optional<JsonNode>>();
    api.await(
        () -> what + " in " + last,
        () -> last.updateAndGet(_ -> describe(table)).map(condition::test).orElse(true));
    return last.get().isPresent();
  }

  /** Waits until the clients have used features so many more times. */
  public void awaitUses(int count) {
    long wanted = uses.get() + count;
    api.await(() -> "the clients", () -> uses.get() >= wanted);
  }

  /** Lets the servers' clocks jump between two requests, so that none outlives its window. */
  public void jump() {
    pause(clock::jump);
  }

  /** Runs the requests of one client. */
  <T> T use(Supplier<T> requests) {
    traffic.readLock().lock();
    try {
      return requests.get();
    } finally {
      uses.incrementAndGet();
      traffic.readLock().unlock();
    }
  }

  /** Runs an action while no request of a client is in progress. */
  void pause(Runnable action) {
    traffic.writeLock().lock();
    try {
      pauses++;
      action.run();
    } finally {
      traffic.writeLock().unlock();
    }
  }

  /** The number of pauses so far. Sessions and repetitions of requests end at a pause. */
  int pauses() {
    return pauses;
  }
}
