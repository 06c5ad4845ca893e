/** Measurements of {@code bench million}. */
@NullMarked
package io.vecraft.bench.large;

import org.jspecify.annotations.NullMarked;
