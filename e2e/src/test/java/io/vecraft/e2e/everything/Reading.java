package io.vecraft.e2e.everything;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.everything.model.Table;
import io.vecraft.e2e.http.Rest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One read with all its pages. It checks at once what needs no model: the timestamp of the answer,
 * and the reason of a refusal.
 */
final class Reading {
  private final Database database;
  private final Client client;
  private final String route;
  private final Moment moment;
  private final String sessionToken;
  private final long began;

  /** The oldest timestamp that the answer may show. */
  private final long floor;

  /**
   * @param session the answer to the client's last write
   */
  Reading(Client client, String route, Moment moment, Optional<Rest.Reply> session) {
    Optional<Rest.Reply> own = session.filter(_ -> moment.level().equals("read_your_writes"));
    this.database = client.database();
    this.client = client;
    this.route = route;
    this.moment = moment;
    this.sessionToken = own.map(Rest.Reply::sessionToken).orElse("");
    this.began = database.names().now();
    this.floor =
        isStrong()
            ? database.clock().newest()
            : own.map(reply -> reply.body().path("hlc").asLong()).orElse(moment.asOf());
  }

  /** Returns the answer with the lists of all pages; empty if it was rightly refused. */
  Optional<JsonNode> send(ObjectNode body) {
    ObjectNode answer = Rest.object();
    ObjectNode next = body.deepCopy();
    do {
      Rest.Reply reply = page(next);
      if (route.endsWith("history") && reply.code().equals("record_not_found")) {
        // This answer names no timestamp. What existed before the request began must be in it.
        return Optional.of(Api.json("{'consistency_info':{'as_of':%d}}", floor));
      }
      if (reply.status() != 200) {
        assertThat(isRightlyRefused(reply))
            .as("%s was answered by %s", describe(body), reply)
            .isTrue();
        return Optional.empty();
      }
      // Only a scroll stays with the collection in which it began.
      if (next.has("cursor") && !route.endsWith("scroll") && tablesSince(began).size() > 1) {
        return Optional.empty();
      }
      append(answer, reply.body());
      next.set("cursor", reply.body().get("cursor"));
    } while (next.path("cursor").isTextual());
    assertThat(Moment.of(answer).asOf())
        .as("the timestamp of %s", describe(body))
        .isBetween(floor, moment.asOf() == 0 ? Long.MAX_VALUE : floor);
    if (isStrong()) {
      database.clock().acknowledged(Moment.of(answer).asOf());
    }
    return Optional.of(answer);
  }

  /** What its name may have stood for. Only a strong read is sure to know the latest change. */
  Set<Optional<Table>> tables() {
    return tablesSince(isStrong() ? began : 0);
  }

  String describe(JsonNode body) {
    return "%s %s %s %s".formatted(client.name(), route, body, moment);
  }

  private Set<Optional<Table>> tablesSince(long tick) {
    return database.names().since(tick, client.name());
  }

  private boolean isStrong() {
    return moment.equals(Moment.STRONG);
  }

  private Rest.Reply page(ObjectNode body) {
    var headers =
        Map.of(
            "X-Tenant",
            client.tenant(),
            "X-Consistency-Level",
            moment.level(),
            "X-Session-Token",
            sessionToken);
    if (moment.asOf() != 0) {
      body.put("as_of", Long.toString(moment.asOf()));
    }
    if (!route.startsWith("GET ")) {
      return database.api().send("POST", client.path(route), headers, body.toString());
    }
    String query =
        body.propertyStream()
            .map(field -> field.getKey() + "=" + Rest.encode(field.getValue().asText()))
            .collect(joining("&"));
    String path = client.path(route.substring("GET ".length()));
    return database.api().send("GET", query.isEmpty() ? path : path + "?" + query, headers, "");
  }

  private boolean isRightlyRefused(Rest.Reply reply) {
    return switch (reply.code()) {
      case "collection_not_found" -> tables().size() > 1 || tables().contains(Optional.empty());
      case "snapshot_expired" -> !isStrong() && database.clock().hasExpired(floor);
      // A cursor, or the example of a query, may be of another collection that had the name.
      case "record_not_found", "invalid_argument" ->
          tables().stream().flatMap(Optional::stream).count() > 1;
      default -> false;
    };
  }

  /** The first page keeps its other fields, so all pages are compared with its moment. */
  private static void append(ObjectNode answer, JsonNode page) {
    page.forEachEntry((field, value) -> {
      if (answer.get(field) instanceof ArrayNode list) {
        list.addAll((ArrayNode) value);
      } else {
        answer.putIfAbsent(field, value);
      }
    });
  }
}
