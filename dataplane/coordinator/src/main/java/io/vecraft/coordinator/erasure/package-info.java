/** Erases records from every moment and file. */
@NullMarked
package io.vecraft.coordinator.erasure;

import org.jspecify.annotations.NullMarked;
