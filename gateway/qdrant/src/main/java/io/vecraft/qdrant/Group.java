package io.vecraft.qdrant;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The best points that have one value in a field.
 *
 * @param id the value, a String or a Long
 * @param lookup the point of that id in another collection, if it was asked for and exists
 */
public record Group(Object id, List<Point> hits, @Nullable Point lookup) {}
