/** Measurements of the journal, alone and replicated. */
@NullMarked
package io.vecraft.bench.journal;

import org.jspecify.annotations.NullMarked;
