/** The harness that all measurements of {@code vecraft bench} share. */
@NullMarked
package io.vecraft.bench;

import org.jspecify.annotations.NullMarked;
