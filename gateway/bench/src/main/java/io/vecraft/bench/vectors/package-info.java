/** Measurements of vector search, in the library and through a server. */
@NullMarked
package io.vecraft.bench.vectors;

import org.jspecify.annotations.NullMarked;
