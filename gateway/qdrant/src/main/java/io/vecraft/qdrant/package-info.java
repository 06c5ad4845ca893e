/** Qdrant's API, translated into the call services of the edge. */
@NullMarked
package io.vecraft.qdrant;

import org.jspecify.annotations.NullMarked;
