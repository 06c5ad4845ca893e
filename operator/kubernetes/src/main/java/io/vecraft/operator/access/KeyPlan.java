package io.vecraft.operator.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.access.ApiKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What brings the text in a Secret up to date, as a pure function of what a pass has read. */
sealed interface KeyPlan {
  /** The Secret has the newest text. */
  record Keep(JsonNode key) implements KeyPlan {}

  /** The cluster has no key of the resource. */
  record Create() implements KeyPlan {}

  /**
   * The key needs a new text.
   *
   * @param keepsPrevious whether the overlap is for the text before the newest one
   * @param cause for people
   */
  record Rotate(String id, Duration overlap, boolean keepsPrevious, String cause)
      implements KeyPlan {}

  /**
   * The key of the resource: the one in its Secret, else the one in its status.
   *
   * @param keys those of the cluster that have the name of the resource
   */
  static Optional<JsonNode> own(List<JsonNode> keys, KeySecret secret, Optional<String> reported) {
    return keys.stream()
        .filter(secret::isOf)
        .findFirst()
        .or(() -> keys.stream().filter(key -> reported.equals(Optional.of(id(key)))).findFirst());
  }

  /** The key that the resource had before a restore. A later one of its name may be anyone's. */
  static Optional<JsonNode> restored(List<JsonNode> keys, Instant moment) {
    return keys.stream()
        .filter(key -> time(key, "created").filter(moment::isAfter).isPresent())
        .min(Comparator.comparing(key -> time(key, "created").orElseThrow()));
  }

  /** The plan for the result of {@link #own}. */
  static KeyPlan of(ApiKeySpec spec, KeySecret secret, Optional<JsonNode> found, Instant now) {
    if (found.isEmpty()) {
      return new Create();
    }
    JsonNode key = found.get();
    if (!secret.isOf(key)) {
      // Running Pods may still have the text that the Secret had.
      return new Rotate(id(key), spec.overlap(), false, "its Secret had lost it");
    }
    if (!secret.isCurrent(key)) {
      // The newest text never reached the Secret. The one there keeps what is left of its overlap,
      // and no more: it may have been rotated out by hand because it leaked.
      Duration left = Duration.between(now, time(key, "previous_expires").orElse(now));
      Duration overlap = left.compareTo(spec.overlap()) < 0 ? left : spec.overlap();
      boolean keeps = overlap.toSeconds() > 0;
      return new Rotate(
          id(key), keeps ? overlap : Duration.ZERO, keeps, "its Secret lacked the newest text");
    }
    if (secret.isOfAnotherSerial()) {
      return new Rotate(id(key), spec.overlap(), false, "rotationSerial has changed");
    }
    return nextRotation(spec, key).filter(due -> !due.isAfter(now)).isPresent()
        ? new Rotate(id(key), spec.overlap(), false, "it has reached rotateAfterDays")
        : new Keep(key);
  }

  static Optional<Instant> nextRotation(ApiKeySpec spec, JsonNode key) {
    Optional<Instant> made = time(key, "rotated").or(() -> time(key, "created"));
    return spec.period().flatMap(period -> made.map(time -> time.plus(period)));
  }

  /** Whether the key allows other things than the resource says. */
  static boolean differs(ApiKeySpec spec, JsonNode key) {
    return hasOtherGrants(spec, key) || key.hasNonNull("expires") || key.hasNonNull("owner");
  }

  static boolean hasOtherGrants(ApiKeySpec spec, JsonNode key) {
    Set<String> grants =
        key.path("grants").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    return !grants.equals(Set.copyOf(spec.grants()));
  }

  static String id(JsonNode key) {
    return key.path("id").asText();
  }

  static Optional<Instant> time(JsonNode key, String field) {
    return Optional.ofNullable(key.path(field).textValue()).map(Instant::parse);
  }
}
