/** Comparisons with other embedded databases, which run in Python. */
@NullMarked
package io.vecraft.bench.python;

import org.jspecify.annotations.NullMarked;
