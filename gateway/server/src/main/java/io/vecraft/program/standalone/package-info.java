/** Everything in one process, and the command line. */
@NullMarked
package io.vecraft.program.standalone;

import org.jspecify.annotations.NullMarked;
