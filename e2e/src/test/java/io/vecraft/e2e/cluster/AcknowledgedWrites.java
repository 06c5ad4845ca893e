package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Clients that write each record once, so that no later write can hide a lost one. */
final class AcknowledgedWrites implements AutoCloseable {
  static final String COLLECTION = "kept";

  private static final String PATH = "/v1/collections/" + COLLECTION;
  private static final int CLIENTS = 3;
  private static final int TEXT_MAX = 8_000;
  private static final Duration PACE = Duration.ofMillis(100);

  private final Rest rest;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger sent = new AtomicInteger();
  private final List<Thread> clients;
  private volatile boolean closed;

  /** Creates the collection, and starts the clients. */
  AcknowledgedWrites(Rest rest) {
    this.rest = rest;
    ClusterCalls.send(rest, "PUT", PATH, "{\"dimension\":2,\"shards\":2}");
    clients = Stream.generate(() -> Thread.ofVirtual().start(this::write)).limit(CLIENTS).toList();
  }

  private void write() {
    while (!closed) {
      String id = "r" + sent.incrementAndGet();
      ObjectNode body = Rest.object();
      ObjectNode record = body.putArray("vectors").addObject().put("id", id);
      record.putArray("vector").add(1).add(1);
      record.putObject("metadata").put("text", textOf(id));
      try {
        if (rest.post(PATH + "/vectors", body).status() / 100 == 2) {
          acknowledged.add(id);
        }
      } catch (IOException _) {
        // The gateway has lost its power, so the write may be kept or lost.
      }
      Uninterruptibles.sleepUninterruptibly(PACE);
    }
  }

  /** Most span several sectors, so that they can be torn. */
  private static String textOf(String id) {
    return id.repeat(1 + new Random(id.hashCode()).nextInt(TEXT_MAX / id.length()));
  }

  int count() {
    return acknowledged.size();
  }

  /** Waits for a further write. Then all acknowledged records must be there, and all be whole. */
  void check() {
    int before = count();
    await("a write is acknowledged").atMost(ClusterSetup.TIMEOUT).until(() -> count() > before);
    Set<String> expected = Set.copyOf(acknowledged);
    var found = new HashSet<String>();
    ObjectNode request = Rest.object().put("limit", 500).put("consistency_level", "strong");
    while (true) {
      JsonNode page = ClusterCalls.send(rest, "POST", PATH + "/vectors/scroll", request.toString());
      for (JsonNode record : page.path("vectors")) {
        String id = record.path("id").asText();
        assertThat(record.at("/metadata/text").asText()).isEqualTo(textOf(id));
        found.add(id);
      }
      if (!page.hasNonNull("cursor")) {
        break;
      }
      request.set("cursor", page.get("cursor"));
    }
    assertThat(Sets.difference(expected, found)).as("lost records").isEmpty();
  }

  @Override
  public void close() {
    closed = true;
    clients.forEach(Uninterruptibles::joinUninterruptibly);
  }
}
