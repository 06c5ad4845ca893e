package io.vecraft.qdrant;

import java.util.List;
import java.util.Optional;

/**
 * A page of a scroll.
 *
 * @param next the id of the first point of the next page
 */
public record Scrolled(List<Point> points, Optional<String> next) {}
