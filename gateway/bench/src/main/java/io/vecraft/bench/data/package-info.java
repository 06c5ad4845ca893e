/** The vectors and texts that measurements use. */
@NullMarked
package io.vecraft.bench.data;

import org.jspecify.annotations.NullMarked;
