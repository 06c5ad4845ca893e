package io.vecraft.edge.call;

import io.vecraft.coordinator.write.Condition;
import io.vecraft.proto.journal.NamedVector;
import java.util.List;
import java.util.Optional;

/**
 * A record as a client writes it. {@link Upserts} says what its parts mean in a collection.
 *
 * @param path of the record in the request, for messages
 * @param id empty when one is to be made
 * @param vector the default one
 * @param vectors the named ones; an empty list differs from an omitted field
 * @param metadata a JSON object in UTF-8; empty for none
 * @param condition what must hold
 */
public record RecordParams(
    String path,
    String id,
    Optional<float[]> vector,
    Optional<List<NamedVector>> vectors,
    Optional<String> text,
    byte[] metadata,
    Condition condition) {}
