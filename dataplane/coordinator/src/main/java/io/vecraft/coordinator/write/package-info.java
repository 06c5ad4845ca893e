/** Writes: validation, routing to partitions, batches and transactions. */
@NullMarked
package io.vecraft.coordinator.write;

import org.jspecify.annotations.NullMarked;
