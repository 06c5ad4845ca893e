/** What a person or a script gets from a command: text, tables, progress and the exit code. */
@NullMarked
package io.vecraft.program.cli.output;

import org.jspecify.annotations.NullMarked;
