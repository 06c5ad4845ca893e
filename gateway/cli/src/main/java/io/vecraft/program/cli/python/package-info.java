/** The Python that reads files for the command line. */
@NullMarked
package io.vecraft.program.cli.python;

import org.jspecify.annotations.NullMarked;
