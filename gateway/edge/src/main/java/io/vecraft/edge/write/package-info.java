/** Writes of records, and the plan for the vectors of their texts. */
@NullMarked
package io.vecraft.edge.write;

import org.jspecify.annotations.NullMarked;
