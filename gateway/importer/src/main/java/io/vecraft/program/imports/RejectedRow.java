package io.vecraft.program.imports;

import java.util.Optional;

/**
 * A row that {@code --skip-bad-rows} has left out, and why.
 *
 * @param id empty if the row has none that can be read
 */
public record RejectedRow(String place, Optional<String> id, String reason) {}
