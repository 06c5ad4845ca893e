/** Query trees: their checks, their rounds over the shards, fusion, groups, facets and pages. */
@NullMarked
package io.vecraft.coordinator.query;

import org.jspecify.annotations.NullMarked;
