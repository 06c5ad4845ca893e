/** Providers that turn text into vectors. */
@NullMarked
package io.vecraft.inference.embedding;

import org.jspecify.annotations.NullMarked;
