/** Reads from the journal who wrote what. */
@NullMarked
package io.vecraft.coordinator.lineage;

import org.jspecify.annotations.NullMarked;
