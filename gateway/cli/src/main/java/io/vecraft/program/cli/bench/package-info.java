/** The commands that measure. */
@NullMarked
package io.vecraft.program.cli.bench;

import org.jspecify.annotations.NullMarked;
