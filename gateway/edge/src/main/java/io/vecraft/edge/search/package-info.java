/** Turns searches and queries into trees, and evaluates them. */
@NullMarked
package io.vecraft.edge.search;

import org.jspecify.annotations.NullMarked;
