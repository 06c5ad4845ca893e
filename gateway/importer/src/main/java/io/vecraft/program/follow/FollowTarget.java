package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.ShellWords;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.engine.ImportTarget;
import io.vecraft.program.rest.RestClient;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** Creates the collection of a follower, or checks that the existing one fits. */
final class FollowTarget {
  private FollowTarget() {}

  /** Returns its description. */
  static JsonNode prepare(RestClient api, Follower.Settings settings, Rows rows, Position position)
      throws SQLException {
    var target = new ImportTarget(api, settings.collection());
    if (target.description().isEmpty()) {
      // The notice of an erasure is written before its collection is dropped.
      position.confirm();
      ErasureNotices.requireNotErased(position, settings.collection());
      ObjectNode definition =
          settings.wanted().definition(Optional.of(rows.definition()), Optional.empty());
      requireVectors(
          settings,
          definition,
          "no row gives the dimension of %s; give --dimension, or --vectors for a named one");
      if (definition.get("embedding") instanceof ObjectNode embedding
          && !embedding.has("passages")) {
        embedding.put("passages", !settings.mapping().vectors().containsKey(""));
      }
      target.create(
          settings.mapping().tenant().isEmpty() ? definition : definition.put("tenancy", true));
    } else if (position.version() == 0) {
      adopt(api, settings, target, position);
    }
    JsonNode description = target.description().orElseThrow();
    if (description.hasNonNull("ttl")) {
      throw new UsageException(
          "the collection "
              + target.name()
              + " has a ttl, which would delete the records of existing rows");
    }
    if (target.hasTenancy() == settings.mapping().tenant().isEmpty()) {
      throw new UsageException(
          "--tenant-column and tenancy need each other, and the collection "
              + target.name()
              + (target.hasTenancy() ? " has tenancy" : " has none"));
    }
    requireVectors(settings, description, "the collection has no vector for the column %s");
    position.prepare();
    return description;
  }

  /** Only the first start compares the options, since the model and the shards may change later. */
  private static void adopt(
      RestClient api, Follower.Settings settings, ImportTarget target, Position position) {
    if (!position.wantsScan() && target.count() > 0) {
      throw new UsageException(
          "the collection %s is not empty, and records without a row would be deleted. If that is intended, first run: vecraft follow rescan %1$s"
              .formatted(ShellWords.quoted(target.name())));
    }
    Map<String, String> additions = settings.wanted().additions(target);
    if (!additions.isEmpty()) {
      new Calls(api, target.name(), Calls.Tries.ONE)
          .define("PATCH", RestClient.object().putPOJO("schema", additions));
    }
  }

  private static void requireVectors(
      Follower.Settings settings, JsonNode definition, String otherwise) {
    settings
        .mapping()
        .vectors()
        .forEach((name, column) -> {
          JsonNode vector = name.isEmpty() ? definition : definition.path("vectors").path(name);
          if (vector.path("dimension").asInt() == 0
              && !vector.has("kind")
              && !vector.hasNonNull("embedding")) {
            throw new UsageException("--vector: " + otherwise.formatted(column));
          }
        });
  }
}
