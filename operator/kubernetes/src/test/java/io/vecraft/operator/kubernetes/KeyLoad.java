package io.vecraft.operator.kubernetes;

import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** A client at each gateway that writes and searches with a key, and repeats no refused request. */
final class KeyLoad implements AutoCloseable {
  private static final String VECTORS = "/v1/collections/documents/vectors";
  private static final Duration PACE = Duration.ofMillis(50);
  private static final int ROUNDS = 20;

  private final Supplier<String> key;
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<Client> clients;
  private volatile boolean isEnding;

  private record Client(Thread thread, AtomicInteger rounds) {}

  /**
   * Starts the clients.
   *
   * @param key is asked before each round
   */
  KeyLoad(List<URI> gateways, Supplier<String> key) {
    this.key = key;
    this.clients = gateways.stream().map(this::start).toList();
  }

  private Client start(URI gateway) {
    var rounds = new AtomicInteger();
    return new Client(
        Thread.ofPlatform().name("key-load").start(() -> run(gateway, rounds)), rounds);
  }

  private void run(URI gateway, AtomicInteger rounds) {
    while (!isEnding) {
      try {
        String used = key.get();
        try (var rest = new Rest(gateway, Optional.of(used))) {
          while (!isEnding && used.equals(key.get())) {
            String id = "load-" + rounds.get() % 100;
            send(rest, VECTORS, "{\"vectors\":[{\"id\":\"%s\",\"vector\":[0,1,0]}]}".formatted(id));
            send(rest, "/v1/collections/documents/search", "{\"vector\":[0,1,0],\"k\":1}");
            rounds.incrementAndGet();
            LockSupport.parkNanos(PACE.toNanos());
          }
        }
      } catch (IOException | RuntimeException e) {
        failures.add(gateway + ": " + e);
        return;
      }
    }
  }

  private void send(Rest rest, String path, String body) throws IOException {
    Rest.Reply reply;
    try {
      reply = rest.send("POST", path, "", body);
    } catch (IOException brokenForward) {
      // The port is forwarded through the API server, which may end a connection.
      reply = rest.send("POST", path, "", body);
    }
    if (reply.status() != 200) {
      failures.add(path + ": " + reply.status() + " " + reply.body());
    }
  }

  /** Waits until each client has made more rounds, or one has failed. */
  void awaitRounds() {
    for (Client client : clients) {
      int before = client.rounds.get();
      OneNode.await(
          "the clients continue",
          () -> client.rounds.get() >= before + ROUNDS || !failures.isEmpty());
    }
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  @Override
  public void close() throws InterruptedException {
    isEnding = true;
    for (Client client : clients) {
      client.thread.join();
    }
  }
}
