package io.vecraft.program.follow;

import java.util.List;
import java.util.Map;

/**
 * Which rows become which records. An empty value is an option that was not given.
 *
 * @param columns of the metadata; none stands for all
 * @param text the columns that are joined into the field {@code text}
 * @param vectors columns by the name of their vector, which is empty for the default vector
 */
public record Mapping(
    String table,
    List<String> columns,
    String where,
    String tenant,
    List<String> text,
    Map<String, String> vectors) {}
