/** Where the values of options come from, and how they are read. */
@NullMarked
package io.vecraft.program.cli.arguments;

import org.jspecify.annotations.NullMarked;
