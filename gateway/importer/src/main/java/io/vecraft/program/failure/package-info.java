/** Failures of imports and commands that the command line reports in a form of their own. */
@NullMarked
package io.vecraft.program.failure;

import org.jspecify.annotations.NullMarked;
