/** The text index compared with plain Lucene. */
@NullMarked
package io.vecraft.bench.text;

import org.jspecify.annotations.NullMarked;
