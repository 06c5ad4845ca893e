/** Brings operations into the journal, within its feature level and the limits of the shards. */
@NullMarked
package io.vecraft.coordinator.append;

import org.jspecify.annotations.NullMarked;
