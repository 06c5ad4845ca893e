/** Reads of records, and the way of every read to the engine. */
@NullMarked
package io.vecraft.edge.read;

import org.jspecify.annotations.NullMarked;
