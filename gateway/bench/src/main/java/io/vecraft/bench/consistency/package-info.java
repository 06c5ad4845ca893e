/** Measurements of reads while replicas lag. */
@NullMarked
package io.vecraft.bench.consistency;

import org.jspecify.annotations.NullMarked;
