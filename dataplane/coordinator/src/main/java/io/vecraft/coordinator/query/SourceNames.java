package io.vecraft.coordinator.query;

import io.vecraft.proto.query.QueryNode;
import java.util.HashSet;
import java.util.Set;

/** The names under which the nodes of one tree report their scores; no two are equal. */
final class SourceNames {
  private static final int LENGTH_MAX = 128;

  private final Set<String> taken = new HashSet<>();

  /** Reserves the name that the request gives a node. This precedes all {@link #of}. */
  void reserve(QueryNode node, Place place) {
    String name = node.getName();
    place.at("name").atMost(name.length(), LENGTH_MAX, "the length of the name");
    if (!taken.add(name)) {
      throw place
          .at("name")
          .invalid("two nodes are named %s; each needs another name in scores".formatted(name));
    }
  }

  /** The node's own name, or else the first free one of {@code usual}, {@code usual_2}, ... */
  String of(QueryNode node, String usual) {
    if (!node.getName().isEmpty()) {
      return node.getName();
    }
    String name = usual;
    for (int number = 2; !taken.add(name); number++) {
      name = usual + "_" + number;
    }
    return name;
  }

  /** The name of a node that compares that vector. */
  String of(QueryNode node, QueryVector vector) {
    return of(node, vector.name().isEmpty() ? "vector" : vector.name());
  }
}
