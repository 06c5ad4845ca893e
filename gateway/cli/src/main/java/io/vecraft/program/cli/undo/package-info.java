/** The undo of a request: finding its operations, planning, writing. */
@NullMarked
package io.vecraft.program.cli.undo;

import org.jspecify.annotations.NullMarked;
