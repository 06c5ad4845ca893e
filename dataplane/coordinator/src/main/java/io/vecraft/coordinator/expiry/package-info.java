/** Deletes the records whose time has passed. */
@NullMarked
package io.vecraft.coordinator.expiry;

import org.jspecify.annotations.NullMarked;
