package io.vecraft.e2e.everything.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * What one write left of a record.
 *
 * @param record empty after a delete
 */
public record Version(long stamp, String kind, String requestId, Optional<JsonNode> record) {}
